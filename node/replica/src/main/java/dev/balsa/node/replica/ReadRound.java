package dev.balsa.node.replica;

/**
 * Reads that share one barrier. They are answered once, by whichever comes first: their ReadIndex round, or the commit
 * of an entry that was proposed after they arrived, which equally proves that this replica was still the leader. The
 * second case preserves a connection's order: a write never overtakes an earlier read. Owned by the group's loop.
 */
final class ReadRound {
    final Batch reads;
    /** True if no ReadIndex round is pending for these reads, so that only an entry in flight can confirm them. */
    final boolean leftToEntry;

    boolean answered;

    ReadRound(Batch reads, boolean leftToEntry) {
        this.reads = reads;
        this.leftToEntry = leftToEntry;
    }
}
