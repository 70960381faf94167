package dev.balsa.raft.jraft.transfer;

import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.FileService;
import com.alipay.sofa.jraft.storage.SnapshotThrottle;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotMetaTable;
import com.alipay.sofa.jraft.storage.snapshot.local.SnapshotFileReader;
import com.alipay.sofa.jraft.util.ByteBufferCollector;
import com.alipay.sofa.jraft.util.Endpoint;
import com.alipay.sofa.jraft.util.Utils;
import com.google.protobuf.Message;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A snapshot whose files followers can download. JRaft's own file reader grows its buffer in steps of 1 KiB, which
 * takes quadratic time in the size of a request; this one serves a request with a single read. Thread-safe.
 */
public final class ServedSnapshot extends SnapshotReader {
    private static final Logger LOG = LoggerFactory.getLogger(ServedSnapshot.class);

    private final SnapshotReader local;
    private final Endpoint address;
    private final @Nullable SnapshotThrottle throttle;
    private final RaftOptions options;
    /** The id under which the files are served; 0 until a follower needs them. */
    private long readerId;

    public ServedSnapshot(
            SnapshotReader local, Endpoint address, @Nullable SnapshotThrottle throttle, RaftOptions options) {
        this.local = local;
        this.address = address;
        this.throttle = throttle;
        this.options = options;
    }

    @Override
    @SuppressWarnings("NullAway") // JRaft expects null after a failure.
    public synchronized String generateURIForCopy() {
        if (readerId == 0) {
            var table = new LocalSnapshotMetaTable(options);
            try {
                if (!table.loadFromFile(
                        Path.of(getPath(), JRAFT_SNAPSHOT_META_FILE).toString())) {
                    throw new IOException("its metadata is missing");
                }
            } catch (IOException e) {
                LOG.error("cannot send the snapshot in {}", getPath(), e);
                return null;
            }
            var files = new ChunkReader(getPath(), throttle);
            files.setMetaTable(table);
            readerId = FileService.getInstance().addReader(files);
        }
        return REMOTE_SNAPSHOT_URI_SCHEME + address + "/" + readerId;
    }

    @Override
    public synchronized void close() throws IOException {
        if (readerId != 0) {
            FileService.getInstance().removeReader(readerId);
            readerId = 0;
        }
        local.close();
    }

    @Override
    public boolean init(Void nothing) {
        return true;
    }

    @Override
    public void shutdown() {
        Utils.closeQuietly(this);
    }

    @Override
    public SnapshotMeta load() {
        return local.load();
    }

    @Override
    public String getPath() {
        return local.getPath();
    }

    @Override
    public Set<String> listFiles() {
        return local.listFiles();
    }

    @Override
    public Message getFileMeta(String fileName) {
        return local.getFileMeta(fileName);
    }

    /** The superclass checks the name against the snapshot's files, and applies the rate limit. */
    private static final class ChunkReader extends SnapshotFileReader {
        ChunkReader(String path, @Nullable SnapshotThrottle throttle) {
            super(path, throttle);
        }

        @Override
        protected int readFileWithMeta(ByteBufferCollector into, String name, Message meta, long offset, long count)
                throws IOException {
            try (var file = new RandomAccessFile(Path.of(getPath(), name).toFile(), "r")) {
                long left = file.length() - offset;
                byte[] bytes = new byte[Math.clamp(Math.min(left, count), 0, RemoteFile.CHUNK_BYTES)];
                file.seek(offset);
                file.readFully(bytes);
                into.setBuffer(ByteBuffer.wrap(bytes).position(bytes.length));
                return bytes.length >= left ? EOF : bytes.length;
            }
        }
    }
}
