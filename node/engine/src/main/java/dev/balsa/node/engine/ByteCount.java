package dev.balsa.node.engine;

/**
 * The memory of the keys and values of one database. FLUSHDB replaces the instance, so that values which are freed
 * later are subtracted from the old one. Owned by the engine thread.
 */
final class ByteCount {
    /** What the keys would take if all values were resident. */
    long bytes;

    /** The part of {@link #bytes} that is in the disk tier. */
    long coldBytes;
}
