package dev.balsa.node.engine.tier;

/**
 * Identifies an immutable record. A store orders records by position and then by serial.
 *
 * @param position the place of the value's key in a snapshot, or {@link #PARTS}
 * @param serial unique within a keyspace
 * @param length the bytes of the record
 */
public record RecordId(long position, long serial, int length) {
    /** The position of all parts of lists and streams, which therefore are in the order in which they were written. */
    public static final long PARTS = Long.MAX_VALUE;
}
