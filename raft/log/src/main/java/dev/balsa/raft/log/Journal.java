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
 * A log for the small batches of several logs: one write and one fdatasync for what has arrived in all of them.
 *
 * <p>Each batch is written to its own log as well, but not synced there. So the journal is read only when a log is
 * opened: what a power failure has taken from the log's end is appended to it again. When the journal has become long,
 * the logs are synced, and it begins anew ({@link #checkpoint}).
 *
 * <p>It is a {@link SegmentLog} itself, with one record for each write ({@link JournalRound}), and made when it is
 * first needed. An entry in it belongs to the log with that id and epoch: what was cut off since had been synced
 * before.
 *
 * <p>One thread writes ({@link Part#add}, {@link #write}, {@link #due}). All else is thread-safe by the monitor.
 */
public final class Journal implements Closeable {
    static final SegmentLogConfig CONFIG =
            SegmentLogConfig.defaults().withSegmentBytes(8 << 20).withSpareSegmentsMax(3);

    private static final int ROUND_BYTES_MAX = 256 << 10;
    private static final long RETRY_NANOS = 10_000_000_000L;

    /** Where the logs are that stand in a journal, and where it is itself. */
    interface Logs {
        /** Opens the log of that name, which nobody else has open; null if it is gone. */
        @Nullable SegmentLog open(String name) throws IOException;

        boolean haveJournal() throws IOException;

        SegmentLog openJournal() throws IOException;
    }

    private final Logs logs;
    private final long bytesMax;
    private final boolean isNew;
    private final Map<String, Part> parts = new HashMap<>();
    /** Logs that an earlier process has left in the journal, and that nobody has opened yet. */
    private final Set<String> left = new HashSet<>();
    private final Set<String> opening = new HashSet<>();

    private final JournalRound round = new JournalRound(ROUND_BYTES_MAX);
    private final List<Part> writing = new ArrayList<>();
    private final AtomicLong bytes = new AtomicLong();
    private volatile @Nullable SegmentLog rounds;
    private volatile boolean settling;
    /** When the logs could last not be synced, 0 = they could. */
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
     * The journal of all logs {@code directory/NAME/log}.
     *
     * @param bytesMax how long it may become until the logs are synced
     * @throws LogDamagedException if something that was synced is not intact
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

    /** A log is going to be opened, and to {@link #join} or to {@link #fail}. */
    public synchronized void opens(String name) {
        opening.add(name);
    }

    /** A log could not be opened: the journal keeps what it has of it. */
    public synchronized void fail(String name) {
        opening.remove(name);
        left.add(name);
    }

    /**
     * Brings back to a log that was just opened what it has lost, and lets it take part.
     *
     * @param listener hears of configurations among it
     * @throws IOException if something is missing; the log must be closed
     */
    public synchronized Part join(String name, SegmentLog log, LogListener listener) throws IOException {
        SegmentLog journal = rounds;
        if (log.isJournalled()) {
            if (journal == null || isNew && !parts.containsKey(name)) {
                throw new IOException("the end of the log of " + name + " may stand in the directory '"
                        + JournalFiles.NAME + "' beside it, which is missing");
            }
            log.sync(false);
            forEach(journal, found -> restore(found, log, listener));
            log.sync();
            log.sync(true);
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

    /** A log that takes part. Owned by the thread that appends to it. */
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
         * Adds the entries that the log gets next to what {@link #write} writes. False if they must be synced in the
         * log itself: there is no room here, or those before them are neither here nor on the disk.
         */
        public boolean add(EntryBatch batch) {
            if (batch.index(0) - 1 > Math.max(Math.max(last, adding), log.syncedIndex()) || !isOpen()) {
                return false;
            }
            try {
                log.beginJournal();
            } catch (IOException e) {
                // The append that follows says what the matter is.
                return false;
            }
            if (!round.add(name, log, batch)) {
                return false;
            }
            adding = batch.index(batch.count() - 1);
            writing.add(this);
            return true;
        }

        /** Whether an entry that is appended now stands in the journal, so that the log need not be synced for it. */
        public boolean has(long index) {
            return index <= last;
        }

        /** The log is cut: the next entries may have indexes that stand here. */
        public void cut() {
            last = 0;
        }
    }

    /** Whether the journal takes more. It is made with the first entry, before a log relies on it. */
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

    /** On return all that was added is on the disk. After an exception nothing of it counts. */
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
     * Whether it is time to {@link #checkpoint}. Asked by the thread that writes, when all that it has written here has
     * been appended to the logs.
     *
     * @return how far the journal can be dropped once the logs are synced, 0 = it is not time
     */
    public long due() {
        SegmentLog journal = rounds;
        long length = bytes.get();
        if (journal == null || settling || length < bytesMax
                || failedNanos != 0 && System.nanoTime() - failedNanos < RETRY_NANOS) {
            return 0;
        }
        bytesDue = length;
        settling = true;
        return journal.nextIndex();
    }

    /**
     * Syncs all logs and drops what stands before {@code index}. Takes a while; writes go on meanwhile.
     *
     * @throws IOException if a log cannot be synced; the journal keeps what it has
     */
    public synchronized void checkpoint(long index) throws IOException {
        failedNanos = System.nanoTime();
        try {
            SegmentLog journal = rounds;
            if (journal == null || !opening.isEmpty()) {
                return;
            }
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
            journal.truncatePrefix(index);
            bytes.addAndGet(-bytesDue);
            failedNanos = 0;
        } finally {
            settling = false;
        }
    }

    /** Comes after the logs were closed. If all of them were synced, nothing stays in the journal. */
    @Override
    public synchronized void close() throws IOException {
        try (SegmentLog journal = rounds) {
            if (journal != null && journal.broken() == null) {
                checkpoint(journal.nextIndex());
            }
        }
    }
}
