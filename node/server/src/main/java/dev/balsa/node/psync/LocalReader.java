package dev.balsa.node.psync;

import dev.balsa.node.backup.Origin;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** The stream reader for this node's own backups. It polls the stream, so writers need not wake it. */
final class LocalReader implements StreamReader, Origin.Copy, Origin.Changes {
    private static final int PIECE_BYTES = 256 << 10;
    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    /**
     * The poll interval while changes arrive. It is short, so that they fit in memory and are still in the CPU cache.
     */
    private static final long BUSY_LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(25);

    private final ReplicationBacklog stream;
    private final boolean copies;
    private final Consumer<StreamReader> gone;
    private final CompletableFuture<String> begun = new CompletableFuture<>();
    private @Nullable FullCopy copy;
    /** The changes that precede this reader's offset in the stream. */
    private byte[] before = {};

    private int beforeRead;
    private volatile long from;
    private volatile long position;
    private volatile @Nullable String end;

    /**
     * @param copies true to read a full copy, false to read changes
     * @param gone called when the reader is closed
     */
    LocalReader(ReplicationBacklog stream, boolean copies, Consumer<StreamReader> gone) {
        this.stream = stream;
        this.copies = copies;
        this.gone = gone;
    }

    /** Blocks until the reader is being served. */
    LocalReader await() throws IOException {
        try {
            begun.get();
            return this;
        } catch (InterruptedException e) {
            close();
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        } catch (ExecutionException e) {
            close();
            throw e.getCause() instanceof IOException why ? why : new IOException(e);
        }
    }

    /** Starts the reader with these changes, followed by the stream from its offset. */
    LocalReader begin(String id, byte[] changes) {
        before = changes;
        begun.complete(id);
        return this;
    }

    // -- called by the PSYNC server -------------------------------------------------------------------------------

    @Override
    public long position() {
        return position;
    }

    @Override
    public void startsAt(long place) {
        from = place;
        position = place;
    }

    @Override
    public boolean needsSnapshotOnly() {
        return copies;
    }

    @Override
    public boolean takesChanges() {
        return !copies;
    }

    @Override
    public synchronized void begin(FullCopy of, String id) {
        if (end == null) {
            copy = of;
            begun.complete(id);
        } else {
            of.release();
        }
    }

    @Override
    public void resume(String id) {
        begun.complete(id);
    }

    @Override
    public void defer(String why) {
        begun.completeExceptionally(new IOException(why));
    }

    @Override
    public void cut(String why) {
        end = why;
        // A reader that is cut while it waits is never served.
        defer(why);
    }

    @Override
    public boolean isOpen() {
        return end == null;
    }

    @Override
    public boolean mayReturn() {
        return !copies;
    }

    @Override
    public boolean isTooFarBehind(long unread) {
        return false;
    }

    @Override
    public void wake() {}

    // -- called by the backup writer ------------------------------------------------------------------------------

    @Override
    public String stream() {
        return begun.join();
    }

    @Override
    public long from() {
        return from - before.length;
    }

    @Override
    public void data(OutputStream into, LongConsumer progress) throws IOException {
        long length = copied().length();
        for (long done = 0; done < length; progress.accept(done)) {
            done += write(done, (int) Math.min(PIECE_BYTES, length - done), into);
        }
    }

    private int write(long at, int most, OutputStream into) throws IOException {
        byte[] piece = new byte[most];
        int count = copied().read(at, Unpooled.wrappedBuffer(piece).clear(), most, true);
        into.write(piece, 0, count);
        return count;
    }

    private synchronized FullCopy copied() throws IOException {
        if (copy == null) {
            throw new IOException("the copy is closed");
        }
        return copy;
    }

    @Override
    public byte[] changes() throws IOException {
        return copied().changes();
    }

    @Override
    public int read(byte[] into) throws IOException {
        if (beforeRead < before.length) {
            int count = Math.min(into.length, before.length - beforeRead);
            System.arraycopy(before, beforeRead, into, 0, count);
            beforeRead += count;
            return count;
        }
        for (long pause = BUSY_LOOK_NANOS; ; pause = LOOK_NANOS) {
            ByteBuf buffer = Unpooled.wrappedBuffer(into).clear();
            long at = position;
            int count = stream.read(at, buffer, into.length);
            String why = end;
            if (why != null) {
                throw new IOException(why);
            }
            if (count > 0) {
                position = at + count;
                return count;
            }
            LockSupport.parkNanos(pause);
            if (Thread.currentThread().isInterrupted()) {
                throw new IOException("interrupted");
            }
        }
    }

    @Override
    public void acknowledge(long place) {}

    @Override
    public void close() {
        FullCopy left;
        synchronized (this) {
            end = end == null ? "the reader was closed" : end;
            left = copy;
            copy = null;
        }
        if (left != null) {
            left.release();
        }
        gone.accept(this);
    }

    @Override
    public String toString() {
        return "the local backup reader";
    }
}
