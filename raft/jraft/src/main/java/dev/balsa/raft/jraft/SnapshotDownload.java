package dev.balsa.raft.jraft;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.option.SnapshotCopierOptions;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileResponse;
import com.alipay.sofa.jraft.rpc.RpcResponseClosureAdapter;
import com.alipay.sofa.jraft.storage.snapshot.Snapshot;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotCopier;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotMetaTable;
import com.alipay.sofa.jraft.util.Endpoint;
import dev.balsa.raft.GroupStatus;
import dev.balsa.raft.jraft.transfer.RemoteFile;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies the leader's snapshot, in place of JRaft's stop-and-wait copier. The messages are JRaft's own, so leaders of
 * every release serve it. After a failure the bytes stay in the temporary directory; the next attempt resumes there if
 * the manifest, which holds the checksums, is the same.
 *
 * <p>Runs on its own thread. JRaft reads the outcome after {@link #join}.
 */
final class SnapshotDownload extends SnapshotCopier {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotDownload.class);
    private static final Duration STALL_MAX = Duration.ofMinutes(1);

    private final DurableSnapshots storage;
    private final SnapshotCopierOptions options;
    private final Endpoint leader;
    private final long readerId;
    private final CountDownLatch done = new CountDownLatch(1);
    private volatile boolean cancelled;
    private volatile long totalBytes;
    private final AtomicLong receivedBytes = new AtomicLong();
    private volatile @Nullable SnapshotReader reader;

    /** @param uri {@code remote://host:port/reader} */
    SnapshotDownload(DurableSnapshots storage, String uri, SnapshotCopierOptions options) {
        this.storage = storage;
        this.options = options;
        int slash = uri.lastIndexOf('/');
        this.leader = Endpoints.parse(uri.substring(Snapshot.REMOTE_SNAPSHOT_URI_SCHEME.length(), slash));
        this.readerId = Long.parseLong(uri.substring(slash + 1));
    }

    /** Returns null once the transfer has ended. */
    GroupStatus.@Nullable Download progress() {
        return done.getCount() == 0 ? null : new GroupStatus.Download(receivedBytes.get(), totalBytes);
    }

    @Override
    public void start() {
        Thread.ofPlatform()
                .daemon()
                .name("raft-" + options.getGroupId() + "-download")
                .start(() -> {
                    try {
                        download();
                    } catch (RemoteFile.TransferException | InterruptedException e) {
                        fail(RaftError.ECANCELED, e);
                    } catch (IOException e) {
                        // JRaft closes the replica after EIO, and JRaftReplica reopens it when the disk has free space.
                        fail(RaftError.EIO, e);
                    } catch (RuntimeException | Error e) {
                        fail(RaftError.EINTERNAL, e);
                        throw e;
                    } finally {
                        done.countDown();
                    }
                });
    }

    private void fail(RaftError error, Throwable cause) {
        LOG.warn(
                "group {}: snapshot transfer from {} stopped at {} of {} bytes: {}",
                options.getGroupId(),
                leader,
                receivedBytes,
                totalBytes,
                cause.toString());
        setError(error, "%s", cause);
    }

    private void download() throws IOException, InterruptedException {
        RemoteFile remote = new RemoteFile(this::get, STALL_MAX, () -> cancelled);
        var table = new LocalSnapshotMetaTable(options.getRaftOptions());
        if (!table.loadFromIoBufferAsRemote(ByteBuffer.wrap(
                remote.readAll(Snapshot.JRAFT_SNAPSHOT_META_FILE).toByteArray()))) {
            throw new RemoteFile.TransferException("the snapshot's metadata is not valid");
        }
        SnapshotWriter writer = storage.resumeOrCreate(
                remote.readAll(SnapshotManifest.FILE_NAME).toByteArray());
        Map<Path, Long> files = lengths(Path.of(writer.getPath()));
        totalBytes = files.values().stream().mapToLong(Long::longValue).sum();
        receivedBytes.set(files.keySet().stream()
                .mapToLong(file -> file.toFile().length())
                .sum());
        LOG.info(
                "group {}: receiving snapshot {} from {}, starting at byte {} of {}",
                options.getGroupId(),
                table.getMeta().getLastIncludedIndex(),
                leader,
                receivedBytes,
                totalBytes);
        for (Map.Entry<Path, Long> file : files.entrySet()) {
            append(remote, file.getKey(), file.getValue());
        }
        writer.saveMeta(table.getMeta());
        table.listFiles().forEach(name -> writer.addFile(name, table.getFileMeta(name)));
        // Verifies the checksums, and deletes the files if one is wrong.
        try {
            writer.close();
        } catch (IOException e) {
            throw writer.isOk() ? e : new RemoteFile.TransferException(writer.getErrorMsg());
        }
        reader = storage.open();
    }

    private static Map<Path, Long> lengths(Path directory) throws RemoteFile.TransferException {
        try {
            return SnapshotManifest.lengths(directory);
        } catch (IOException e) {
            throw new RemoteFile.TransferException("the leader's manifest is not valid: " + e.getMessage());
        }
    }

    private void append(RemoteFile remote, Path file, long length) throws IOException, InterruptedException {
        try (FileOutputStream out = new FileOutputStream(file.toFile(), true)) {
            remote.read(file.getFileName().toString(), Files.size(file), length, bytes -> {
                out.write(bytes.toByteArray());
                receivedBytes.addAndGet(bytes.size());
            });
            out.getFD().sync();
        }
    }

    private CompletableFuture<GetFileResponse> get(String file, long offset, int count) {
        var response = new CompletableFuture<GetFileResponse>();
        GetFileRequest request = GetFileRequest.newBuilder()
                .setReaderId(readerId)
                .setFilename(file)
                .setOffset(offset)
                .setCount(count)
                .setReadPartly(true)
                .build();
        // Reconnects if the connection is broken; if that fails, so does the request.
        try {
            boolean _ = options.getRaftClientService().connect(leader);
        } catch (IllegalStateException _) {
            return CompletableFuture.failedFuture(new RemoteFile.TransferException("the replica is closing"));
        }
        var _ = options.getRaftClientService()
                .getFile(leader, request, (int) STALL_MAX.toMillis(), new RpcResponseClosureAdapter<>() {
                    @Override
                    public void run(Status status) {
                        if (status.isOk()) {
                            response.complete(getResponse());
                        } else {
                            response.completeExceptionally(new RemoteFile.TransferException(status));
                        }
                    }
                });
        return response;
    }

    @Override
    public void cancel() {
        cancelled = true;
    }

    @Override
    public void join() throws InterruptedException {
        done.await();
    }

    @Override
    @SuppressWarnings("NullAway") // JRaft expects null after a failure.
    public SnapshotReader getReader() {
        return reader;
    }

    @Override
    public void close() {
        cancel();
    }
}
