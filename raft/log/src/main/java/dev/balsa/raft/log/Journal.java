package dev.balsa.raft.log;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A shared write-ahead log for the small batches of several logs (group commit): one write and one fdatasync cover the
 * new entries of all of them.
 *
 * <p>Each batch is also written to its own log, but not synced there. The journal is therefore read only when a log is
 * opened, to restore the tail that a power failure has lost. When the journal grows long, the logs are synced and the
 * journal is truncated ({@link #checkpoint}).
 *
 * <p>The journal is itself a {@link SegmentLog}, with one record per write ({@link JournalRound}), and is created on
 * first use. An entry in it applies only to the log with the same id and epoch, because a log is synced before a
 * truncation changes its epoch.
 *
 * <p>One thread writes ({@link Part#add}, {@link #write}, {@link #due}). Everything else is thread-safe by the monitor.
 */
public final class Journal implements Closeable {
    static final SegmentLogConfig CONFIG =
            SegmentLogConfig.defaults().withSegmentBytes(8 << 20).withSpareSegmentsMax(3);

    private static final int ROUND_BYTES_MAX = 256 << 10;
    private static final long RETRY_NANOS = 10_000_000_000L;

    /** Access to the journal's own files and to the logs that it covers. */
    interface Logs {
        /** Opens the log of that name, which must not be open elsewhere; returns null if it no longer exists. */
        @Nullable
        SegmentLog open(String name) throws IOException;

        boolean haveJournal() throws IOException;

        SegmentLog openJournal() throws IOException;
    }

    private final Logs logs;
    private final long bytesMax;
    private final boolean isNew;
    private final Map<String, Part> parts = new HashMap<>();
    /** Logs that have entries from an earlier process in the journal, and that have not been opened yet. */
    private final Set<String> left = new HashSet<>();

    private final Set<String> opening = new HashSet<>();

    private final JournalRound round = new JournalRound(ROUND_BYTES_MAX);
    private final List<Part> writing = new ArrayList<>();
    private final AtomicLong bytes = new AtomicLong();
    private volatile @Nullable SegmentLog rounds;
    private volatile boolean settling;
    /** The time of the last failed checkpoint; 0 if the last one succeeded. */
    private volatile long failedNanos;

    private volatile long bytesDue;

    Journal(Logs logs, long bytesMax) throws IOException {
        this.logs = logs;
        this.bytesMax = bytesMax;
        isNew = !logs.haveJournal();
        if (!isNew) {
            SegmentLog journal = logs.openJournal();
            rounds = journal;
            forEach(journal, found -> left.add(found.name()));
        }
    }

    /**
     * Opens the journal of all logs {@code directory/NAME/log}.
     *
     * @param bytesMax the journal size at which the logs are synced
     * @throws LogDamagedException if synced data is corrupt
     */
    public static Journal open(Path directory, long bytesMax) throws IOException {
        return new Journal(new JournalFiles(directory), bytesMax);
    }

    private interface Entries {
        void found(JournalRound.Found entry) throws IOException;
    }

    private static void forEach(SegmentLog journal, Entries entries) throws IOException {
        for (long index = journal.firstIndex(); index < journal.nextIndex(); index++) {
            LogRecord record = journal.read(index);
            if (record != null) {
                for (JournalRound.Found found : JournalRound.read(record)) {
                    entries.found(found);
                }
            }
        }
    }

    /** Announces that a log is being opened; {@link #join} or {@link #fail} must follow. */
    public synchronized void opens(String name) {
        opening.add(name);
    }

    /** Reports that a log could not be opened. The journal keeps that log's entries. */
    public synchronized void fail(String name) {
        opening.remove(name);
        left.add(name);
    }

    /**
     * Replays the lost entries into a log that was just opened, and registers the log with the journal.
     *
     * @param listener receives the configurations among the replayed entries
     * @throws IOException if entries are missing; the log must then be closed
     */
    public synchronized Part join(String name, SegmentLog log, LogListener listener) throws IOException {
        SegmentLog journal = rounds;
        if (log.isJournalled()) {
            if (journal == null || isNew && !parts.containsKey(name)) {
                throw new IOException("the tail of the log of " + name + " may be in the sibling directory '"
                        + JournalFiles.NAME + "', which is missing");
            }
            log.sync(false);
            forEach(journal, found -> restore(found, log, listener));
            log.sync();
            log.sync(true);
            if (journal.broken() != null) {
                // The entries of its failed write may be readable after a restart, when others have their indexes.
                log.beginEpoch();
            }
            log.journalReplayed();
        }
        opening.remove(name);
        left.remove(name);
        var part = new Part(name, log);
        parts.put(name, part);
        return part;
    }

    private static void restore(JournalRound.Found found, SegmentLog log, LogListener listener) throws IOException {
        LogRecord entry = found.entry();
        long next = log.nextIndex();
        if (!found.isOf(log.id(), log.epoch()) || entry.index() < next) {
            return;
        }
        found.requireIndex(next);
        log.append(found);
        if (entry.type() == RecordType.CONFIGURATION) {
            listener.configuration(entry);
        }
    }

    /** A log that uses the journal. Owned by the thread that appends to it. */
    public final class Part {
        private final byte[] name;
        private final SegmentLog log;
        private long adding;
        private long last;

        private Part(String name, SegmentLog log) {
            this.name = name.getBytes(StandardCharsets.UTF_8);
            this.log = log;
        }

        /**
         * Adds the log's next entries to the next {@link #write}. Returns false if they must be synced in the log
         * itself, because the journal has no space, or the preceding entries are neither in the journal nor synced.
         */
        public boolean add(EntryBatch batch) {
            if (batch.index(0) - 1 > Math.max(Math.max(last, adding), log.syncedIndex()) || !isOpen()) {
                return false;
            }
            try {
                log.beginJournal();
            } catch (IOException e) {
                // The following append reports the error.
                return false;
            }
            if (!round.add(name, log, batch)) {
                return false;
            }
            adding = batch.index(batch.count() - 1);
            writing.add(this);
            return true;
        }

        /** Returns whether an entry that is being appended is in the journal, so that the log need not be synced. */
        public boolean has(long index) {
            return index <= last;
        }

        /** Called when the log is truncated, after which new entries may reuse indexes that are in the journal. */
        public void cut() {
            last = 0;
        }
    }

    /** Returns whether the journal accepts entries. Creates it on first use, before any log relies on it. */
    private boolean isOpen() {
        SegmentLog journal = rounds;
        try {
            if (journal == null) {
                journal = logs.openJournal();
                rounds = journal;
            }
            return journal.broken() == null && bytes.get() < 4 * bytesMax;
        } catch (IOException e) {
            return false;
        }
    }

    /** Writes and syncs all added entries. After an exception, none of them counts as written. */
    public void write() throws IOException {
        SegmentLog journal = rounds;
        try {
            if (journal != null && !round.isEmpty()) {
                EntryBatch record = round.at(journal.nextIndex());
                ByteBuffer payload = record.payload(0);
                journal.append(record);
                bytes.addAndGet(payload.remaining());
                writing.forEach(part -> part.last = part.adding);
            }
        } finally {
            writing.forEach(part -> part.adding = 0);
            writing.clear();
            round.clear();
        }
    }

    /**
     * Checks whether a {@link #checkpoint} is due. Called by the writing thread once all entries that it wrote to the
     * journal have been appended to the logs.
     *
     * @return the index up to which the journal can be truncated once the logs are synced, or 0 if none is due
     */
    public long due() {
        SegmentLog journal = rounds;
        long length = bytes.get();
        if (journal == null
                || settling
                || length < bytesMax
                || failedNanos != 0 && System.nanoTime() - failedNanos < RETRY_NANOS) {
            return 0;
        }
        bytesDue = length;
        settling = true;
        return journal.nextIndex();
    }

    /**
     * Syncs all logs and drops the records before {@code index}. This is slow; writes continue meanwhile.
     *
     * @throws IOException if a log cannot be synced; the journal then keeps its records
     */
    public synchronized void checkpoint(long index) throws IOException {
        failedNanos = System.nanoTime();
        try {
            SegmentLog journal = rounds;
            if (journal == null || !opening.isEmpty()) {
                return;
            }
            syncLogs();
            journal.truncatePrefix(index);
            bytes.addAndGet(-bytesDue);
            failedNanos = 0;
        } finally {
            settling = false;
        }
    }

    /** Syncs all logs and deletes all records, with their files. Called by the writing thread, as {@link #due} is. */
    public synchronized void erase() throws IOException {
        SegmentLog journal = rounds;
        if (journal == null) {
            return;
        }
        if (!opening.isEmpty()) {
            throw new IOException("the journal is needed to open the logs of " + opening);
        }
        syncLogs();
        journal.truncatePrefix(journal.startAfresh());
        bytes.set(0);
        bytesDue = 0;
    }

    private void syncLogs() throws IOException {
        for (Part part : parts.values()) {
            part.log.sync();
        }
        for (String name : List.copyOf(left)) {
            try (SegmentLog log = logs.open(name)) {
                if (log != null) {
                    join(name, log, LogListener.NONE);
                }
            }
            left.remove(name);
        }
    }

    /** Must be called after the logs are closed. If all of them were synced, the journal is left empty. */
    @Override
    public synchronized void close() throws IOException {
        try (SegmentLog journal = rounds) {
            if (journal != null && journal.broken() == null) {
                checkpoint(journal.nextIndex());
            }
        }
    }
}
