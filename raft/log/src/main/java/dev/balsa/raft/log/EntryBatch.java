package dev.balsa.raft.log;

import java.nio.ByteBuffer;

/**
 * A view of the entries to append, as one object so that nothing is allocated per entry. Read only by the appending
 * thread, during {@link SegmentLog#append}. {@code i} counts from 0; indexes are contiguous.
 */
public interface EntryBatch {
    int count();

    long index(int i);

    long term(int i);

    RecordType type(int i);

    /** The bytes between position and limit. The log changes neither. Repeated calls must return the same bytes. */
    ByteBuffer payload(int i);

    /** Returns whether {@link #mark} is valid. */
    boolean hasMark(int i);

    /** An opaque number that is stored and returned with the entry, such as the caller's own checksum. */
    long mark(int i);
}
