package dev.balsa.raft.jraft;

import com.alipay.sofa.jraft.JRaftServiceFactory;
import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.conf.ConfigurationManager;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.codec.LogEntryCodecFactory;
import com.alipay.sofa.jraft.entity.codec.v2.LogEntryV2CodecFactory;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.LogStorage;
import com.alipay.sofa.jraft.storage.RaftMetaStorage;
import com.alipay.sofa.jraft.storage.SnapshotStorage;
import com.alipay.sofa.jraft.storage.impl.RocksDBLogStorage;
import com.alipay.sofa.jraft.util.StorageOptionsFactory;
import dev.balsa.raft.GroupStatus;
import dev.balsa.raft.RaftConfig;
import dev.balsa.raft.RaftStartException;
import dev.balsa.raft.jraft.log.SegmentLogStorage;
import dev.balsa.raft.jraft.timing.HostDelays;
import dev.balsa.raft.log.Journal;
import dev.balsa.raft.log.SegmentLogConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.rocksdb.DBOptions;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.RocksDB;
import org.rocksdb.WALRecoveryMode;

/** Creates the storages of one replica: log, votes and snapshots. Owned by the starting group. */
final class Storages implements JRaftServiceFactory {
    /** The name of the snapshot directory within the replica's directory. */
    static final String SNAPSHOTS = "snapshots";

    static final String LOG = "log";
    static final String VOTES = "votes";

    private static final int SEGMENT_BYTES = 32 << 20;

    /** The log grows by this many segments between two snapshots by default, so it needs their space again anyway. */
    private static final int SPARE_SEGMENTS_MAX = 8;

    private final RaftConfig config;
    private final @Nullable Journal journal;
    private final HostDelays delays;
    private final Consumer<Exception> unreadable;
    private final AdmittedCandidate candidate;
    private volatile @Nullable LogStorage log;
    private volatile @Nullable VoteStorage votes;
    private volatile @Nullable DurableSnapshots snapshots;

    /**
     * @param journal the journal shared by all groups of the process, or null
     * @param unreadable called immediately, on any thread, when an entry in the log cannot be read
     */
    Storages(
            RaftConfig config,
            AdmittedCandidate candidate,
            @Nullable Journal journal,
            HostDelays delays,
            Consumer<Exception> unreadable) {
        this.delays = delays;
        this.candidate = candidate;
        this.config = config;
        this.journal = journal;
        this.unreadable = unreadable;
    }

    static Path logDirectory(RaftConfig config) {
        return config.directory().resolve(LOG);
    }

    static Path votesDirectory(RaftConfig config) {
        return config.directory().resolve(VOTES);
    }

    static Path snapshotDirectory(RaftConfig config) {
        return config.directory().resolve(SNAPSHOTS);
    }

    /** First index that the log still holds, 0 while it is not open. */
    long firstLogIndex() {
        LogStorage storage = log;
        try {
            return storage == null ? 0 : storage.getFirstLogIndex();
        } catch (RuntimeException e) {
            // The log is being opened or closed.
            return 0;
        }
    }

    /** The last index of the log, or of the snapshot if the log is empty; 0 while it is not open. */
    long lastLogIndex() {
        LogStorage storage = log;
        try {
            return storage == null ? 0 : Math.max(storage.getLastLogIndex(), storage.getFirstLogIndex() - 1);
        } catch (RuntimeException e) {
            // The log is being closed.
            return 0;
        }
    }

    /** Returns the index from which the log continues in a new file, or 0 if RocksDB manages its files. */
    long startLogAfresh() throws IOException {
        return log instanceof SegmentLogStorage segments ? segments.startAfresh() : 0;
    }

    /** The size of the log on disk, in bytes; 0 while it is not open. */
    long logBytes() {
        LogStorage storage = log;
        try {
            return switch (storage) {
                case null -> 0;
                case SegmentLogStorage segments -> segments.writtenBytes();
                default -> lengthOfFiles(logDirectory(config));
            };
        } catch (IllegalStateException | UncheckedIOException e) {
            // The log is being opened or closed, or one of its files was just removed.
            return 0;
        }
    }

    private static long lengthOfFiles(Path directory) {
        try (Stream<Path> files = Files.list(directory)) {
            return files.mapToLong(file -> file.toFile().length()).sum();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The term that this replica persisted last; 0 until it has been read. */
    long term() {
        VoteStorage storage = votes;
        return storage == null ? 0 : storage.getTerm();
    }

    /**
     * The members of the newest configuration in the log; null if it is a joint configuration, which needs two
     * majorities. Call it only while no membership change is in progress.
     */
    @Nullable
    List<PeerId> steadyMembers() {
        ConfigurationEntry last = lastConfiguration();
        return last == null || !last.isStable() || last.getConf().isEmpty()
                ? null
                : last.getConf().listPeers();
    }

    /** The index of the newest configuration in the log; 0 if there is none. */
    long lastConfigurationIndex() {
        ConfigurationEntry last = lastConfiguration();
        return last == null ? 0 : last.getId().getIndex();
    }

    private @Nullable ConfigurationEntry lastConfiguration() {
        ConfigurationManager known = switch (log) {
            case VerifiedLog verified -> verified.configurations();
            case SegmentLogStorage segments -> segments.configurations();
            case null, default -> null;
        };
        return known == null ? null : known.getLastConfiguration();
    }

    /** Describes the snapshot transfer to this replica; null if there is none. */
    GroupStatus.@Nullable Download transfer() {
        DurableSnapshots storage = snapshots;
        return storage == null ? null : storage.transfer();
    }

    /** JRaft leaves the log open if a start fails at the vote file, which it reads before the snapshots. */
    void closeAfterFailedStart() {
        LogStorage storage = log;
        if (storage != null && votes != null && snapshots == null) {
            storage.shutdown();
        }
    }

    /** The problem that was detected while the log was opened, or null. */
    @Nullable
    String logProblem() {
        return switch (log) {
            case VerifiedLog verified -> verified.problem();
            case SegmentLogStorage segments when segments.failure() != null -> String.valueOf(segments.failure());
            case null, default -> null;
        };
    }

    @Override
    public LogStorage createLogStorage(String uri, RaftOptions options) {
        LogStorage storage = switch (config.log().store()) {
            case "rocksdb" -> new VerifiedLog(Rocks.open(uri, options), uri, unreadable);
            case "segments" -> new SegmentLogStorage(Path.of(uri), segments(), journal, this::onSynced, unreadable);
            default ->
                throw new RaftStartException(
                        "unknown log store '" + config.log().store() + "': use 'segments' or 'rocksdb'");
        };
        log = storage;
        return storage;
    }

    @Override
    public RaftMetaStorage createRaftMetaStorage(String uri, RaftOptions options) {
        VoteStorage storage = new VoteStorage(Path.of(uri), candidate);
        votes = storage;
        return storage;
    }

    @Override
    public SnapshotStorage createSnapshotStorage(NodeOptions options) {
        DurableSnapshots storage = new DurableSnapshots(options.getSnapshotUri(), options.getRaftOptions());
        snapshots = storage;
        return storage;
    }

    @Override
    public LogEntryCodecFactory createLogEntryCodecFactory() {
        return LogEntryV2CodecFactory.getInstance();
    }

    private void onSynced(long nanos) {
        delays.onSynced(nanos);
        config.times().synced(nanos);
    }

    private SegmentLogConfig segments() {
        return SegmentLogConfig.defaults().withSegmentBytes(SEGMENT_BYTES).withSpareSegmentsMax(SPARE_SEGMENTS_MAX);
    }

    /** Loads the native library only where it is used. */
    private static final class Rocks {
        static {
            RocksDB.loadLibrary();
            StorageOptionsFactory.registerRocksDBOptions(RocksDBLogStorage.class, options());
        }

        static LogStorage open(String uri, RaftOptions options) {
            return new RocksDBLogStorage(uri, options);
        }

        private static DBOptions options() {
            return StorageOptionsFactory.getDefaultRocksDBOptions()
                    // By default RocksDB silently stops at the first corrupt record and drops all later ones. This mode
                    // tolerates only an incomplete last record: its fsync had not returned, so it was never
                    // acknowledged.
                    .setWalRecoveryMode(WALRecoveryMode.TolerateCorruptedTailRecords)
                    .setParanoidChecks(true)
                    .setMaxTotalWalSize(256L << 20)
                    .setKeepLogFileNum(4)
                    .setInfoLogLevel(InfoLogLevel.WARN_LEVEL);
        }
    }
}
