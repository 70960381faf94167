package dev.balsa.node.engine;

/**
 * The memory of the keys and values of one database. FLUSHDB replaces the instance, so that values which are freed
 * later are subtracted from the old one. Owned by the engine thread.
 */
final class ByteCount {
    long bytes;
}
