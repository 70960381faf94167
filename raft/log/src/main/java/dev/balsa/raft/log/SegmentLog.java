package dev.balsa.raft.log;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A Raft log in segment files: append at the end, read anywhere, truncate a prefix or a suffix.
 *
 * <p>A batch takes one write and one fdatasync. The files are
 *
 * <pre>
 * 00000000000000000001.log   a segment: 4 KiB with its header, then records ({@link RecordFormat}), then zeros
 *                            or leftovers from an earlier generation of the file
 * meta                       first index and any pending truncation, replaced atomically ({@link LogMeta})
 * watermark                  the last synced index ({@link Watermark})
 * spare-7                    a dropped segment, kept for reuse
 * lock                       held while the log is open
 * </pre>
 *
 * <p><b>Crash recovery.</b> Every entry for which {@link #append} has returned is present, or opening fails with a
 * {@link LogDamagedException}. A prefix of a batch in progress may be present. In detail:
 *
 * <ul>
 *   <li><i>Process killed.</i> The page cache has everything, and the watermark is exact. An invalid record at or below
 *       the watermark is corruption. One above it belongs to the batch in progress and is truncated.
 *   <li><i>Power failure.</i> The watermark may be stale. Records prove that earlier ones were synced
 *       ({@link RecordFormat}), so a hole followed by a later batch is corruption. Only the last batch has no such
 *       proof: if it suffers bit rot and the watermark is also lost, it is treated as a torn write. No log can
 *       distinguish the two cases without a second device.
 *   <li><i>Segment roll.</i> A sealed segment is synced before the next one is created, and a batch never spans
 *       segments.
 *   <li><i>Truncation.</i> The intent is first made durable in the metadata. The dead bytes are then durably erased,
 *       and finally the intent is cleared. After a crash in between, opening the log completes the truncation, so no
 *       dead record can follow new ones.
 *   <li><i>A failed batch</i> is zeroed before the next one is written. If that also fails, or an fdatasync fails
 *       (which leaves the disk's content unknown), the log accepts no more writes: {@link #append} throws until it is
 *       reopened.
 * </ul>
 *
 * <p>Thread-safe: a lock serializes changes; reads run concurrently with appends and wait only for truncations.
 */
public final class SegmentLog implements Closeable {
    private static final int READ_WINDOW_BYTES = 64 << 10;
    private static final ThreadLocal<RecordWindow> READ_WINDOW =
            ThreadLocal.withInitial(() -> new RecordWindow(READ_WINDOW_BYTES));

    private final LogFiles files;
    private final SegmentShelf shelf;
    private final Watermark watermark;
    private final BatchWriter writer;

    /** Serializes changes. Acquired before {@link #content}. */
    private final ReentrantLock changing = new ReentrantLock();

    /** Shared by readers; a truncation holds it exclusively, so that no file is removed during a read. */
    private final ReentrantReadWriteLock content = new ReentrantReadWriteLock();

    private volatile Segment[] segments;
    private volatile LogMeta meta;
    private volatile long firstIndex;
    private volatile long nextIndex;
    private volatile long syncedIndex;
    private volatile @Nullable IOException broken;
    private volatile boolean sync = true;
    private volatile boolean closed;
    /** The log's tail may still exist only in the journal, so closing must not mark the log as complete. */
    private volatile boolean awaitsJournal;

    private volatile LongConsumer onSync = nanos -> {};

    private SegmentLog(LogFiles files, LogRecovery.Opened opened) {
        this.files = files;
        this.shelf = opened.shelf();
        this.watermark = opened.watermark();
        this.writer = opened.writer();
        this.segments = opened.segments().toArray(Segment[]::new);
        this.meta = opened.meta();
        this.firstIndex = meta.firstIndex();
        this.nextIndex = segments.length == 0 ? firstIndex : segments[segments.length - 1].lastIndex() + 1;
        this.syncedIndex = nextIndex - 1;
        this.awaitsJournal = meta.journalled();
    }

    /**
     * Opens the log in a directory, or creates one there. Verifies every record.
     *
     * @throws LogDamagedException if synced data is corrupt; the files are unchanged
     * @throws IOException if the log is open elsewhere, or the disk fails
     */
    public static SegmentLog open(Path directory, SegmentLogConfig config, LogListener listener) throws IOException {
        LogFiles files = DiskFiles.lock(directory);
        try {
            return open(files, config, listener, new SecureRandom()::nextLong);
        } catch (IOException | RuntimeException e) {
            files.close();
            throw e;
        }
    }

    static SegmentLog open(LogFiles files, SegmentLogConfig config, LogListener listener, LongSupplier salts)
            throws IOException {
        return new SegmentLog(files, new LogRecovery(files, config, listener, salts).open());
    }

    /** The index of the first live entry, or of the next entry if the log is empty. */
    public long firstIndex() {
        return firstIndex;
    }

    /** The index of the next entry: the last index plus one. */
    public long nextIndex() {
        return nextIndex;
    }

    /** A random id that is constant for the lifetime of the log. */
    long id() {
        return meta.logId();
    }

    /** Increases with each truncation. Within one epoch, an index identifies one entry. */
    long epoch() {
        return meta.epoch();
    }

    /** Returns whether a crash may have left this log's tail only in a {@link Journal}. */
    public boolean isJournalled() {
        return meta.journalled();
    }

    void journalReplayed() {
        awaitsJournal = false;
    }

    /** Marks the log as journalled until it is closed. Must precede relying on a journal for its durability. */
    void beginJournal() throws IOException {
        changing.lock();
        try {
            requireUsable();
            if (!meta.journalled()) {
                beginEpoch();
            }
        } finally {
            changing.unlock();
        }
    }

    /** Syncs the log and marks it as journalled. The entries that a journal holds so far no longer apply to it. */
    void beginEpoch() throws IOException {
        changing.lock();
        try {
            syncAllSegments();
            change(meta.withJournal(true, syncedIndex), () -> {});
        } finally {
            changing.unlock();
        }
    }

    public boolean isEmpty() {
        return nextIndex == firstIndex;
    }

    /** All entries up to this index are on disk. */
    public long syncedIndex() {
        return syncedIndex;
    }

    /** The bytes written to the segment files that hold live entries. The files are longer, being preallocated. */
    public long writtenBytes() {
        return Arrays.stream(segments).mapToLong(Segment::end).sum();
    }

    /**
     * Appends entries with indexes from {@link #nextIndex} on; a log that never had an entry may begin with any index.
     * With {@code sync}, they are on disk when the method returns.
     *
     * @throws LogFullException if there is no space; the log is unchanged, and the batch may be retried
     * @throws IOException if the disk fails; the log is unchanged or accepts no more writes, see {@link #broken}
     * @throws IllegalArgumentException if the indexes are not consecutive
     */
    public void append(EntryBatch batch) throws IOException {
        changing.lock();
        try {
            requireUsable();
            int count = batch.count();
            if (count == 0) {
                return;
            }
            long bytes = BatchWriter.measure(batch);
            if (batch.index(0) != nextIndex) {
                beginAt(batch.index(0));
            }
            Segment segment = segmentFor(bytes);
            long end = write(segment, batch);
            long last = nextIndex + count - 1;
            if (sync) {
                force(segment);
                mark(last);
            }
            segment.publish(end);
            nextIndex = last + 1;
        } finally {
            changing.unlock();
        }
    }

    /**
     * Sets whether {@link #append} syncs, which it need not for entries that a {@link Journal} has synced. The first
     * append that syncs also covers all earlier entries.
     */
    public void sync(boolean eachBatch) {
        sync = eachBatch;
    }

    /** @param listener receives the duration of each sync in nanoseconds, on the thread that requested it */
    public void onSync(LongConsumer listener) {
        onSync = listener;
    }

    private void beginAt(long index) throws IOException {
        boolean pristine = segments.length == 0 && meta.epoch() == 0;
        if (!pristine || index < 1) {
            throw new IllegalArgumentException("entry " + index + " cannot follow entry " + (nextIndex - 1));
        }
        reset(index);
    }

    private Segment segmentFor(long bytes) throws IOException {
        Segment[] current = segments;
        return current.length > 0 && current[current.length - 1].hasCapacityFor(bytes)
                ? current[current.length - 1]
                : roll(bytes);
    }

    /**
     * Continues the log in a new file, and reuses none of the present ones. Once the prefix before the returned index
     * is truncated, no file has any bytes of the entries so far.
     *
     * @throws LogFullException if there is no space; the log stays usable
     */
    public long startAfresh() throws IOException {
        changing.lock();
        try {
            requireUsable();
            shelf.stopReuseBefore(nextIndex);
            if (segments.length > 0) {
                roll(0);
            }
            return nextIndex;
        } finally {
            changing.unlock();
        }
    }

    /** Starts a segment with space for {@code bytes} of records. */
    private Segment roll(long bytes) throws IOException {
        Segment[] current = segments;
        @Nullable Segment active = current.length == 0 ? null : current[current.length - 1];
        if (active != null) {
            syncAll(active);
        }
        Segment next;
        try {
            next = shelf.create(meta.logId(), nextIndex, bytes);
        } catch (IOException e) {
            if (LogFullException.isFull(e)) {
                throw new LogFullException("no free space for a segment in " + files.path(""), e);
            }
            throw breaking(e);
        }
        int kept = current.length;
        if (active != null && active.firstIndex() == nextIndex) {
            // The active segment was empty; the new one has the same name and has replaced it.
            kept--;
            closeReplaced(active);
        } else if (active != null) {
            active.seal();
        }
        Segment[] more = Arrays.copyOf(current, kept + 1);
        more[kept] = next;
        segments = more;
        return next;
    }

    private void closeReplaced(Segment empty) throws IOException {
        try {
            empty.close();
        } catch (IOException e) {
            throw breaking(e);
        }
    }

    private long write(Segment segment, EntryBatch batch) throws IOException {
        try {
            return writer.write(segment, batch, syncedIndex);
        } catch (IOException e) {
            segment.unstage();
            try {
                segment.zero(segment.end(), writer.writtenEnd(), writer.zeros());
            } catch (IOException second) {
                e.addSuppressed(second);
                throw breaking(e);
            }
            throw LogFullException.isFull(e) ? new LogFullException("no free space in " + segment.path(), e) : e;
        } catch (RuntimeException e) {
            segment.unstage();
            throw breaking(new IOException("cannot encode a batch", e));
        }
    }

    private void force(Segment segment) throws IOException {
        try {
            timedForce(segment);
        } catch (IOException e) {
            segment.unstage();
            throw breaking(e);
        }
    }

    private void timedForce(Segment segment) throws IOException {
        long began = System.nanoTime();
        segment.file().force();
        onSync.accept(System.nanoTime() - began);
    }

    private void mark(long index) throws IOException {
        try {
            watermark.write(meta.epoch(), index);
        } catch (IOException e) {
            throw breaking(e);
        }
        syncedIndex = index;
    }

    private void syncAll(Segment active) throws IOException {
        long last = nextIndex - 1;
        if (syncedIndex < last) {
            force(active);
            mark(last);
        }
    }

    /**
     * Syncs all appended entries to disk. Does nothing with {@code sync} set, or after a successful close. Appends
     * continue meanwhile.
     */
    public void sync() throws IOException {
        Segment active;
        long last;
        long epoch;
        changing.lock();
        try {
            last = nextIndex - 1;
            epoch = meta.epoch();
            if (segments.length == 0 || syncedIndex >= last) {
                return;
            }
            requireUsable();
            active = segments[segments.length - 1];
            content.readLock().lock();
        } finally {
            changing.unlock();
        }
        try {
            timedForce(active);
        } catch (IOException e) {
            throw breaking(e);
        } finally {
            content.readLock().unlock();
        }
        changing.lock();
        try {
            if (!closed && meta.epoch() == epoch && syncedIndex < last) {
                mark(last);
            }
        } finally {
            changing.unlock();
        }
    }

    /**
     * Returns the entry with that index, or null if the log does not have it.
     *
     * @throws LogDamagedException if its bytes are corrupt
     */
    public @Nullable LogRecord read(long index) throws IOException {
        content.readLock().lock();
        try {
            if (closed) {
                throw new IOException("the log in " + files.path("") + " is closed");
            }
            if (index < firstIndex || index >= nextIndex) {
                return null;
            }
            return read(segmentOf(index), index);
        } finally {
            content.readLock().unlock();
        }
    }

    private Segment segmentOf(long index) {
        Segment[] current = segments;
        int i = current.length - 1;
        while (current[i].firstIndex() > index) {
            i--;
        }
        return current[i];
    }

    private static LogRecord read(Segment segment, long index) throws IOException {
        RecordWindow window = READ_WINDOW.get();
        int offset = segment.offsetOf(index);
        window.attach(segment.file(), segment.header().salt(), segment.offsetOf(index + 1));
        try {
            boolean intact = window.probe(offset);
            if (!intact || window.index() != index) {
                String found = intact ? "found entry " + window.index() : window.fault();
                throw new LogDamagedException(segment.path(), offset, index, "expected a synced record, " + found);
            }
            return window.record(segment.path());
        } finally {
            window.detach();
        }
    }

    /**
     * Discards the entries before {@code index}. Beyond the end, this is a {@link #reset}; before the first entry, it
     * does nothing.
     */
    public void truncatePrefix(long index) throws IOException {
        changing.lock();
        try {
            requireUsable();
            if (index <= firstIndex) {
                return;
            }
            if (index > nextIndex) {
                reset(index);
                return;
            }
            syncAllSegments();
            change(meta.withFirstIndex(index, syncedIndex), () -> cutPrefix(index));
        } finally {
            changing.unlock();
        }
    }

    private void cutPrefix(long index) throws IOException {
        firstIndex = index;
        Segment[] current = segments;
        int dropped = 0;
        while (dropped + 1 < current.length && current[dropped + 1].firstIndex() <= index) {
            dropped++;
        }
        segments = Arrays.copyOfRange(current, dropped, current.length);
        retire(Arrays.asList(current).subList(0, dropped));
    }

    /**
     * Discards the entries after {@code lastIndexKept}.
     *
     * @throws IllegalArgumentException if that index is before the beginning of the log
     */
    public void truncateSuffix(long lastIndexKept) throws IOException {
        changing.lock();
        try {
            requireUsable();
            if (lastIndexKept >= nextIndex - 1) {
                return;
            }
            if (lastIndexKept < firstIndex - 1) {
                throw new IllegalArgumentException(
                        "cannot truncate after entry " + lastIndexKept + ", the log begins with " + firstIndex);
            }
            syncAllSegments();
            change(meta.cuttingSuffix(lastIndexKept, syncedIndex), () -> cutSuffix(lastIndexKept));
        } finally {
            changing.unlock();
        }
    }

    private void cutSuffix(long lastIndexKept) throws IOException {
        Segment[] current = segments;
        int kept = current.length;
        while (kept > 0 && current[kept - 1].firstIndex() > lastIndexKept) {
            kept--;
        }
        nextIndex = lastIndexKept + 1;
        syncedIndex = lastIndexKept;
        segments = Arrays.copyOf(current, kept);
        retire(Arrays.asList(current).subList(kept, current.length));
        if (kept > 0) {
            Segment last = current[kept - 1];
            long oldEnd = last.end();
            last.forgetAfter(lastIndexKept);
            last.zero(last.end(), oldEnd, writer.zeros());
            last.file().force();
        }
    }

    /** Discards all entries; the next one has index {@code index}. */
    public void reset(long index) throws IOException {
        if (index < 1) {
            throw new IllegalArgumentException("invalid index " + index);
        }
        changing.lock();
        try {
            requireUsable();
            change(meta.cuttingAll(index), () -> cutAll(index));
        } finally {
            changing.unlock();
        }
    }

    private void cutAll(long index) throws IOException {
        List<Segment> dropped = List.of(segments);
        segments = new Segment[0];
        firstIndex = index;
        nextIndex = index;
        syncedIndex = index - 1;
        retire(dropped);
    }

    private interface FileStep {
        void run() throws IOException;
    }

    /** Persists the intent, performs the step, and clears the intent. A failure before the rename is harmless. */
    private void change(LogMeta decision, FileStep step) throws IOException {
        try {
            decision.writeAside(files);
        } catch (IOException e) {
            throw LogFullException.isFull(e) ? new LogFullException("no free space in " + files.path(""), e) : e;
        }
        try {
            LogMeta.takeOver(files);
            meta = decision;
            content.writeLock().lock();
            try {
                step.run();
            } finally {
                content.writeLock().unlock();
            }
            if (decision.pending() != LogMeta.Pending.NONE) {
                LogMeta done = decision.cut();
                done.write(files);
                meta = done;
            }
        } catch (IOException e) {
            throw breaking(e);
        }
    }

    private void retire(List<Segment> dropped) throws IOException {
        if (dropped.isEmpty()) {
            return;
        }
        for (Segment segment : dropped) {
            segment.close();
            shelf.retire(segment.firstIndex());
        }
        files.syncDirectory();
    }

    private void syncAllSegments() throws IOException {
        if (segments.length > 0) {
            syncAll(segments[segments.length - 1]);
        }
    }

    /** The failure that makes the log reject changes until it is reopened; null if it is usable. */
    public @Nullable IOException broken() {
        return broken;
    }

    private IOException breaking(IOException cause) {
        if (broken == null) {
            broken = cause;
        }
        return cause;
    }

    private void requireUsable() throws IOException {
        @Nullable IOException cause = broken;
        if (cause != null) {
            throw new IOException("the log in " + files.path("") + " has failed and must be reopened", cause);
        }
        if (closed) {
            throw new IOException("the log in " + files.path("") + " is closed");
        }
    }

    /** Syncs the log and unlocks its directory. Idempotent. */
    @Override
    public void close() throws IOException {
        changing.lock();
        try {
            if (closed) {
                return;
            }
            List<Closeable> open = new ArrayList<>(List.of(segments));
            open.add(watermark);
            open.add(files);
            @Nullable IOException failure = null;
            try {
                if (broken == null) {
                    syncAllSegments();
                    if (meta.journalled() && !awaitsJournal) {
                        meta.withJournal(false, syncedIndex).write(files);
                    }
                }
            } catch (IOException e) {
                failure = e;
            }
            content.writeLock().lock();
            try {
                closed = true;
                for (Closeable part : open) {
                    part.close();
                }
            } finally {
                content.writeLock().unlock();
            }
            if (failure != null) {
                throw failure;
            }
        } finally {
            changing.unlock();
        }
    }
}
