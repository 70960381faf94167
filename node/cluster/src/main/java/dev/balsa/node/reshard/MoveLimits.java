package dev.balsa.node.reshard;

/**
 * In which portions slots move.
 *
 * @param stepBytes handed over at once, about
 * @param pieceBytes read and written in one go: a millisecond or two of a group's time
 * @param wholeBytes a larger value goes in pieces
 */
public record MoveLimits(long bytesPerSecond, long stepBytes, int pieceBytes, int wholeBytes) {
    /** Those of a node. */
    public static MoveLimits at(long bytesPerSecond) {
        return new MoveLimits(bytesPerSecond, 64L << 20, 256 << 10, 1 << 20);
    }
}
