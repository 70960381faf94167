package dev.balsa.raft.jraft;

import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.option.SnapshotCopierOptions;
import com.alipay.sofa.jraft.storage.SnapshotThrottle;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotCopier;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotMetaTable;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotStorage;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotWriter;
import com.alipay.sofa.jraft.util.Endpoint;
import dev.balsa.raft.GroupStatus;
import dev.balsa.raft.jraft.transfer.ServedSnapshot;
import dev.balsa.raft.log.DiskSync;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * JRaft's snapshot storage, made durable. Before a snapshot (written locally or copied from the leader) replaces the
 * previous one, its content is verified against its manifest and its directory is fsynced, because JRaft deletes the
 * old snapshot at that point.
 *
 * <p>As thread-safe as JRaft's own implementation.
 */
final class DurableSnapshots extends LocalSnapshotStorage {
    private static final Logger LOG = LoggerFactory.getLogger(DurableSnapshots.class);

    private final Path directory;
    private final Path temporary;
    private final RaftOptions options;
    private volatile @Nullable SnapshotDownload download;
    private volatile @Nullable Endpoint address;
    private volatile @Nullable SnapshotThrottle throttle;

    DurableSnapshots(String path, RaftOptions options) {
        super(path, null, options);
        this.directory = Path.of(path);
        this.temporary = directory.resolve("temp");
        this.options = options;
    }

    /** Syncs the directory first: JRaft deletes all but the newest snapshot, whose name must be durable by then. */
    @Override
    public boolean init(Void nothing) {
        try {
            DiskSync.directory(DiskSync.createDirectories(directory));
        } catch (IOException e) {
            LOG.error("cannot sync the snapshot directory {}", directory, e);
            return false;
        }
        return super.init(null);
    }

    @Override
    public void setServerAddr(Endpoint newAddress) {
        super.setServerAddr(newAddress);
        address = newAddress;
    }

    @Override
    public void setSnapshotThrottle(SnapshotThrottle newThrottle) {
        throttle = newThrottle;
    }

    @Override
    @SuppressWarnings("NullAway") // JRaft expects null if there is no snapshot.
    public SnapshotReader open() {
        SnapshotReader local = super.open();
        Endpoint own = address;
        return local == null || own == null ? local : new ServedSnapshot(local, own, throttle, options);
    }

    @Override
    public SnapshotWriter create() {
        return create(true);
    }

    @Override
    @SuppressWarnings("NullAway") // JRaft expects null on failure, and reports the error.
    public SnapshotWriter create(boolean fromEmpty) {
        try {
            if (fromEmpty) {
                deleteTemporary();
            }
            var writer = new CheckedWriter();
            return writer.init(null) ? writer : null;
        } catch (IOException e) {
            LOG.error("cannot prepare the snapshot directory {}", temporary, e);
            return null;
        }
    }

    @Override
    public SnapshotCopier startToCopyFrom(String uri, SnapshotCopierOptions copierOptions) {
        SnapshotDownload started = new SnapshotDownload(this, uri, copierOptions);
        download = started;
        started.start();
        return started;
    }

    /** Describes the current transfer from the leader; null if there is none. */
    GroupStatus.@Nullable Download transfer() {
        SnapshotDownload latest = download;
        return latest == null ? null : latest.progress();
    }

    /** Returns a writer for the snapshot with this manifest. Data from an earlier transfer of it is kept. */
    SnapshotWriter resumeOrCreate(byte[] manifest) throws IOException {
        Path file = temporary.resolve(SnapshotManifest.FILE_NAME);
        boolean resumes = Files.exists(file) && Arrays.equals(Files.readAllBytes(file), manifest);
        SnapshotWriter writer = create(!resumes);
        if (writer == null) {
            throw new IOException("cannot prepare the snapshot directory " + temporary);
        }
        DiskSync.file(Files.write(file, manifest));
        return writer;
    }

    private void deleteTemporary() throws IOException {
        if (!Files.exists(temporary)) {
            return;
        }
        try (Stream<Path> files = Files.walk(temporary)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    /** Owned by the thread that saves or copies. */
    private final class CheckedWriter extends LocalSnapshotWriter {
        CheckedWriter() {
            super(temporary.toString(), DurableSnapshots.this, options);
        }

        @Override
        public void close() throws IOException {
            close(false);
        }

        /** JRaft ignores the writer's status here. Unless this method throws, it drops the log up to the snapshot. */
        @Override
        public void close(boolean keepDataOnError) throws IOException {
            boolean complete = isOk();
            if (complete) {
                try {
                    if (!sync()) {
                        throw new IOException("cannot write the snapshot's metadata in " + temporary);
                    }
                    SnapshotManifest.verify(temporary, meta());
                    DiskSync.directory(temporary);
                } catch (IOException e) {
                    LOG.error("discarding the new snapshot in {}: {}", temporary, e.getMessage(), e);
                    setError(RaftError.ECANCELED, "%s", e.getMessage());
                }
            }
            super.close(keepDataOnError);
            if (complete && getLastSnapshotIndex() != getSnapshotIndex()) {
                throw new IOException(isOk() ? "cannot store the snapshot in " + directory : getErrorMsg());
            }
        }

        private SnapshotMeta meta() throws IOException {
            var table = new LocalSnapshotMetaTable(options);
            if (!table.loadFromFile(temporary.resolve(JRAFT_SNAPSHOT_META_FILE).toString()) || !table.hasMeta()) {
                throw new IOException("the snapshot in " + temporary + " has no metadata");
            }
            return table.getMeta();
        }
    }
}
