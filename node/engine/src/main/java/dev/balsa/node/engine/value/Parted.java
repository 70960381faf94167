package dev.balsa.node.engine.value;

/**
 * A large value whose inner parts can move to the disk tier one by one. A position is 0 or an earlier result, and the
 * value may have changed since. The methods that move parts need a root that may be changed.
 */
public sealed interface Parted permits QuickList, Stream {
    /** The position after the last part. */
    long END = -1;

    /** The number of parts, in memory and on disk. */
    long parts();

    long coldParts();

    /** Moves parts other than the first and the last to disk, within a budget; returns the next position. */
    long spill(long position, int budgetBytes);

    /** Moves parts back to memory, within a budget; returns the next position. */
    long recall(long position, int budgetBytes);
}
