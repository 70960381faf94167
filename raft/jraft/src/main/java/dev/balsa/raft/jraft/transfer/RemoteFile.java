package dev.balsa.raft.jraft.transfer;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileResponse;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;

/**
 * Reads a file of the leader's snapshot with a sliding window of JRaft's GetFile requests, so that throughput does not
 * depend on the round-trip time. A failed request is retried; only a lack of progress ends the transfer. Used by one
 * thread.
 */
public final class RemoteFile {
    static final int CHUNK_BYTES = 256 << 10;
    /** 8 MiB in flight carry 400 MB/s at a round-trip time of 20 ms. */
    static final int WINDOW = 32;

    private static final int RETRY_MILLIS = 20;
    private static final int POLL_MILLIS = 100;

    private final Source source;
    private final Duration stallMax;
    private final BooleanSupplier cancelled;

    /** The leader. A future fails with {@link TransferException}. */
    public interface Source {
        CompletableFuture<GetFileResponse> get(String file, long offset, int count);
    }

    /** Receives the bytes in order. */
    public interface Sink {
        void write(ByteString bytes) throws IOException;
    }

    /** A failure of the leader or the network, as opposed to one of the local disk. */
    public static final class TransferException extends IOException {
        private final boolean permanent;

        public TransferException(String message) {
            super(message);
            permanent = true;
        }

        public TransferException(Status status) {
            super(status.toString());
            // The leader has closed this snapshot, or cannot read it.
            permanent = status.getRaftError() == RaftError.ENOENT || status.getRaftError() == RaftError.EIO;
        }
    }

    private record Chunk(long offset, int count, CompletableFuture<GetFileResponse> response) {}

    public RemoteFile(Source source, Duration stallMax, BooleanSupplier cancelled) {
        this.source = source;
        this.stallMax = stallMax;
        this.cancelled = cancelled;
    }

    /** Reads a small file. */
    public ByteString readAll(String file) throws IOException, InterruptedException {
        ByteString.Output all = ByteString.newOutput();
        read(file, 0, Long.MAX_VALUE, 1, bytes -> bytes.writeTo(all));
        return all.toByteString();
    }

    /** Reads the bytes from {@code from} to {@code length}. */
    public void read(String file, long from, long length, Sink sink) throws IOException, InterruptedException {
        read(file, from, length, WINDOW, sink);
    }

    private void read(String file, long from, long length, int window, Sink sink)
            throws IOException, InterruptedException {
        ArrayDeque<Chunk> inFlight = new ArrayDeque<>();
        long requested = from;
        while (requested < length || !inFlight.isEmpty()) {
            while (inFlight.size() < window && requested < length) {
                inFlight.add(request(file, requested, (int) Math.min(CHUNK_BYTES, length - requested)));
                requested += inFlight.getLast().count();
            }
            Chunk chunk = inFlight.removeFirst();
            GetFileResponse response = await(file, chunk);
            int count = response.getData().size();
            sink.write(response.getData());
            if (response.getEof()) {
                return;
            }
            if (count < chunk.count()) {
                // The leader's rate limit has shortened the chunk.
                inFlight.addFirst(request(file, chunk.offset() + count, chunk.count() - count));
            }
        }
    }

    private Chunk request(String file, long offset, int count) {
        return new Chunk(offset, count, source.get(file, offset, count));
    }

    private GetFileResponse await(String file, Chunk first) throws TransferException, InterruptedException {
        long since = System.nanoTime();
        String reason = "no reply";
        for (Chunk chunk = first; System.nanoTime() - since < stallMax.toNanos(); ) {
            if (cancelled.getAsBoolean()) {
                throw new TransferException("cancelled");
            }
            try {
                return chunk.response().get(POLL_MILLIS, TimeUnit.MILLISECONDS);
            } catch (TimeoutException pending) {
                // Check for cancellation again.
            } catch (ExecutionException e) {
                if (e.getCause() instanceof TransferException failure && failure.permanent) {
                    throw failure;
                }
                reason = String.valueOf(e.getCause());
                Thread.sleep(RETRY_MILLIS);
                chunk = request(file, chunk.offset(), chunk.count());
            }
        }
        throw new TransferException("no progress for " + stallMax.toSeconds() + " s: " + reason);
    }
}
