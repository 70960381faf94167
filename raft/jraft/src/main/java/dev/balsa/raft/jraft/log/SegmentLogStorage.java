package dev.balsa.raft.jraft.log;

import com.alipay.sofa.jraft.conf.ConfigurationManager;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.error.LogEntryCorruptedException;
import com.alipay.sofa.jraft.option.LogStorageOptions;
import com.alipay.sofa.jraft.storage.LogStorage;
import dev.balsa.raft.log.Journal;
import dev.balsa.raft.log.LogListener;
import dev.balsa.raft.log.LogRecord;
import dev.balsa.raft.log.SegmentLog;
import dev.balsa.raft.log.SegmentLogConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * JRaft's log storage on a {@link SegmentLog}. Created by a JRaftServiceFactory; JRaft calls {@link #init} and
 * {@link #shutdown}.
 *
 * <p>Differences from the stock RocksDB storage:
 *
 * <ul>
 *   <li>Entries must be contiguous. The stock storage accepts any index and overwrites existing entries. This one
 *       refuses, and JRaft stops the node, because that happens only when a Raft invariant is violated.
 *   <li>After {@link #reset} the log is empty. The stock storage leaves an entry of term 0 at the next index.
 *   <li>An unreadable entry throws {@link LogEntryCorruptedException} instead of appearing absent. JRaft treats an
 *       absent entry as term 0 and would truncate a corrupt log as if it conflicted with the leader's.
 * </ul>
 *
 * <p>Threads: appends and truncations come from JRaft's log thread, reads from any thread.
 */
public final class SegmentLogStorage implements LogStorage {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentLogStorage.class);
    /** The largest entry that is cached for term lookups. */
    private static final int NEWEST_MAX_BYTES = 1 << 20;

    private final Path directory;
    private final SegmentLogConfig config;
    private final LongConsumer synced;
    private final Consumer<Exception> unreadable;
    private final @Nullable Journal journal;
    private final LogEntryBatch batch = new LogEntryBatch();
    private volatile Journal.@Nullable Part part;
    private volatile @Nullable SegmentLog log;
    private volatile @Nullable Throwable failure;
    private volatile @Nullable ConfigurationManager configurations;
    /**
     * Caches the last entry. JRaft evicts an entry once it is applied, but needs its term again when the next entry is
     * sent (for each follower) or received. Each lookup would otherwise read the whole entry from its file.
     */
    private volatile @Nullable LogEntry newest;

    /** @param directory used only for this group's log */
    public SegmentLogStorage(Path directory, SegmentLogConfig config) {
        this(directory, config, null, nanos -> {}, e -> {});
    }

    /**
     * @param journal holds the tail of this log and of others; null if there is none
     * @param synced receives the duration of each sync in nanoseconds
     * @param unreadable called on the reading thread when an existing entry cannot be read, because JRaft's handling of
     *     the exception depends on the caller, and it often ignores it
     */
    public SegmentLogStorage(
            Path directory,
            SegmentLogConfig config,
            @Nullable Journal journal,
            LongConsumer synced,
            Consumer<Exception> unreadable) {
        this.directory = directory;
        this.config = config;
        this.journal = journal;
        this.synced = synced;
        this.unreadable = unreadable;
    }

    /** Returns false if the log cannot be opened; see {@link #failure}. */
    @Override
    public boolean init(LogStorageOptions options) {
        if (log != null) {
            return true;
        }
        ConfigurationManager table = options.getConfigurationManager();
        configurations = table;
        try {
            SegmentLog opened = open(new Findings(table));
            opened.onSync(synced);
            log = opened;
            failure = null;
            return true;
        } catch (IOException | RuntimeException e) {
            failed("opened", e);
            return false;
        }
    }

    private SegmentLog open(LogListener listener) throws IOException {
        Journal shared = journal;
        String name =
                String.valueOf(Objects.requireNonNull(directory.getParent()).getFileName());
        if (shared != null) {
            shared.opens(name);
        }
        SegmentLog opened = null;
        try {
            opened = SegmentLog.open(directory, config, listener);
            if (shared != null) {
                part = shared.join(name, opened, listener);
            } else if (opened.isJournalled()) {
                throw new IOException("the journal is missing, and it may hold the tail of the log");
            }
            return opened;
        } catch (IOException | RuntimeException e) {
            if (shared != null) {
                shared.fail(name);
            }
            if (opened != null) {
                opened.close();
            }
            throw e;
        }
    }

    private record Findings(@Nullable ConfigurationManager configurations) implements LogListener {
        @Override
        public void configuration(LogRecord entry) {
            if (configurations != null) {
                configurations.add(LogEntries.configuration(entry));
            }
        }

        @Override
        public void tornTail(String file, long offset, long nextIndex) {
            LOG.warn(
                    "{}: truncated a torn write at offset {}: the node stopped while writing entry {}",
                    file,
                    offset,
                    nextIndex);
        }
    }

    /** Syncs and closes the log and unlocks its directory; {@link #init} may follow. */
    @Override
    public void shutdown() {
        @Nullable SegmentLog open = log;
        log = null;
        newest = null;
        if (open != null) {
            try {
                open.close();
            } catch (IOException e) {
                failed("closed", e);
            }
        }
    }

    /** JRaft's table of the configurations in this log, null before it is opened. JRaft's log manager changes it. */
    public @Nullable ConfigurationManager configurations() {
        return configurations;
    }

    /** The last failure to open, modify or read the log; null if there was none since it was opened. */
    public @Nullable Throwable failure() {
        return failure;
    }

    @Override
    public long getFirstLogIndex() {
        return open().firstIndex();
    }

    long syncedIndex() {
        return open().syncedIndex();
    }

    public long writtenBytes() {
        return open().writtenBytes();
    }

    /** Returns 0 if the log is empty, whatever its next index: JRaft assumes that any other index has a term. */
    @Override
    public long getLastLogIndex() {
        SegmentLog current = open();
        long last = current.nextIndex() - 1;
        return last < current.firstIndex() ? 0 : last;
    }

    @Override
    public @Nullable LogEntry getEntry(long index) {
        try {
            SegmentLog current = open();
            @Nullable LogEntry last = newest;
            if (last != null && last.getId().getIndex() == index && index >= current.firstIndex()) {
                return last;
            }
            @Nullable LogRecord record = current.read(index);
            return record == null ? null : LogEntries.entry(record);
        } catch (IOException | RuntimeException e) {
            failed("read", e);
            if (log != null) {
                unreadable.accept(e);
            }
            throw new LogEntryCorruptedException(String.valueOf(e.getMessage()), e);
        }
    }

    /** @deprecated by JRaft, which does not call it */
    @Deprecated
    @Override
    public long getTerm(long index) {
        @Nullable LogEntry entry = getEntry(index);
        return entry == null ? 0 : entry.getId().getTerm();
    }

    @Override
    public boolean appendEntry(LogEntry entry) {
        return appendEntries(List.of(entry)) == 1;
    }

    /** Appends all entries or none. */
    @Override
    public int appendEntries(@Nullable List<LogEntry> entries) {
        if (entries == null || entries.isEmpty()) {
            return 0;
        }
        synchronized (batch) {
            batch.show(entries);
            try {
                SegmentLog current = open();
                LogEntry last = entries.getLast();
                Journal.Part shared = part;
                boolean safe = shared != null && shared.has(last.getId().getIndex());
                current.sync(!safe);
                current.append(batch);
                newest = last.getData() == null || last.getData().remaining() > NEWEST_MAX_BYTES ? null : last;
                return entries.size();
            } catch (IOException | RuntimeException e) {
                failed("written", e);
                return 0;
            } finally {
                batch.clear();
            }
        }
    }

    /**
     * Adds entries to the journal's next write, before they are appended here. Returns false if that is impossible or
     * unnecessary; the entries are then synced in the usual way.
     */
    public boolean addToJournal(List<LogEntry> entries) {
        Journal.Part shared = part;
        if (shared == null) {
            return false;
        }
        synchronized (batch) {
            batch.show(entries);
            try {
                return shared.add(batch);
            } finally {
                batch.clear();
            }
        }
    }

    /** Reports the duration of a journal sync that covered this log and others. */
    public void synced(long nanos) {
        synced.accept(nanos);
    }

    @Override
    public boolean truncatePrefix(long firstIndexKept) {
        return cut(() -> open().truncatePrefix(firstIndexKept));
    }

    @Override
    public boolean truncateSuffix(long lastIndexKept) {
        return cut(() -> open().truncateSuffix(lastIndexKept));
    }

    @Override
    public boolean reset(long nextLogIndex) {
        if (nextLogIndex <= 0) {
            throw new IllegalArgumentException("next index " + nextLogIndex);
        }
        return cut(() -> open().reset(nextLogIndex));
    }

    /** See {@link SegmentLog#startAfresh}. */
    public long startAfresh() throws IOException {
        return open().startAfresh();
    }

    private interface Cut {
        void run() throws IOException;
    }

    private boolean cut(Cut cut) {
        newest = null;
        Journal.Part shared = part;
        if (shared != null) {
            shared.cut();
        }
        try {
            cut.run();
            return true;
        } catch (IOException | RuntimeException e) {
            failed("truncated", e);
            return false;
        }
    }

    private SegmentLog open() {
        @Nullable SegmentLog current = log;
        if (current == null) {
            throw new IllegalStateException("the log in " + directory + " is not open");
        }
        return current;
    }

    private void failed(String what, Exception e) {
        failure = e;
        if (e instanceof IOException) {
            // The message describes the disk error; a stack trace would add nothing.
            LOG.error("the log in {} could not be {}: {}", directory, what, e.toString());
        } else {
            LOG.error("the log in {} could not be {}", directory, what, e);
        }
    }
}
