package dev.balsa.raft.log;

import java.io.IOException;

/**
 * Iterates over the records of one segment and determines where they end. Changes nothing. Owned by one thread.
 *
 * <p>If no intact record with the expected index is found, these rules apply in order:
 *
 * <ol>
 *   <li>the next segment or the watermark shows that the entry was synced: corruption;
 *   <li>a later intact record proves that the entry was synced before that record was written: corruption;
 *   <li>otherwise the log ends here. Any later data of this segment's generation is the remainder of one unfinished
 *       write: a torn tail.
 * </ol>
 */
final class SegmentWalk {
    /**
     * The facts known from outside the segment.
     *
     * @param lastIndex records after it are ignored, because the next segment begins or a truncation is pending
     * @param sealed whether the next segment begins after {@code lastIndex}, so all entries up to it must be present
     * @param syncedIndex all entries up to it must be present
     */
    record Bounds(long lastIndex, boolean sealed, long syncedIndex) {}

    private final RecordWindow window;
    private final String path;
    private final Bounds bounds;
    private long expected;
    private long next = SegmentHeader.DATA_START;
    private long tornEnd = -1;

    SegmentWalk(RecordWindow window, LogFile file, String path, SegmentHeader header, Bounds bounds)
            throws IOException {
        this.window = window;
        this.path = path;
        this.bounds = bounds;
        this.expected = header.firstIndex();
        window.attach(file, header.salt(), file.size());
    }

    /** For a pending truncation: finds the leftover records after the last one that is kept. */
    void findRemains() throws IOException {
        long candidate = window.nextCandidate(next);
        while (candidate >= 0) {
            tornEnd = candidate + RecordFormat.HEADER_BYTES;
            candidate = window.nextCandidate(candidate + RecordFormat.ALIGNMENT_BYTES);
        }
    }

    /** Moves to the next record; false at the end. Throws {@link LogDamagedException}. */
    boolean advance() throws IOException {
        if (expected > bounds.lastIndex) {
            return false;
        }
        if (!window.probe(next)) {
            judgeEnd();
            return false;
        }
        if (window.index() != expected) {
            throw damage("found entry " + window.index() + " instead");
        }
        expected++;
        next = window.end();
        return true;
    }

    private void judgeEnd() throws IOException {
        String fault = window.fault();
        if (bounds.sealed || expected <= bounds.syncedIndex) {
            throw damage("expected a synced record, " + fault);
        }
        long candidate = window.nextCandidate(next);
        while (candidate >= 0) {
            if (window.probe(candidate) && window.syncedBefore() >= expected) {
                throw damage("expected a record that was synced before entry " + window.index() + " at offset "
                        + candidate + " was written, " + fault);
            }
            tornEnd = candidate + RecordFormat.HEADER_BYTES;
            candidate = window.nextCandidate(candidate + RecordFormat.ALIGNMENT_BYTES);
        }
    }

    private LogDamagedException damage(String what) {
        return new LogDamagedException(path, next, expected, what);
    }

    long offset() {
        return window.offset();
    }

    long index() {
        return expected - 1;
    }

    RecordType type() {
        return window.type();
    }

    LogRecord record() throws IOException {
        return window.record(path);
    }

    /** After the walk: the index of the next entry to append. */
    long nextIndex() {
        return expected;
    }

    /** After the walk: the offset for that entry. */
    long end() {
        return next;
    }

    /** After the walk: the end offset of any dead record headers beyond {@link #end}; -1 if there are none. */
    long tornEnd() {
        return tornEnd;
    }
}
