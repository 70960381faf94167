package dev.balsa.node.reshard;

/**
 * The rate and batch sizes of a slot migration.
 *
 * @param stepBytes the approximate size of the batch of slots whose ownership is transferred together
 * @param pieceBytes the amount read and written in one operation: a millisecond or two of a group's time
 * @param wholeBytes a larger value is sent in pieces
 */
public record MoveLimits(long bytesPerSecond, long stepBytes, int pieceBytes, int wholeBytes) {
    /** The limits that a node uses. */
    public static MoveLimits at(long bytesPerSecond) {
        return new MoveLimits(bytesPerSecond, 64L << 20, 256 << 10, 1 << 20);
    }
}
