package dev.balsa.node.replica;

/**
 * Reads that share one barrier. They are answered once, by whichever comes first: a ReadIndex round that started after
 * they arrived, the read index that they already have, or the commit of an entry that was proposed after they arrived,
 * which equally proves that this replica was still the leader. The last case preserves a connection's order: a write
 * never overtakes an earlier read. Owned by the group's loop.
 */
final class ReadRound {
    static final long NO_INDEX = Long.MAX_VALUE;
    static final long NO_ENTRY = Long.MAX_VALUE;

    final Batch reads;
    /** The time of the first entry that was proposed after the reads had arrived. */
    long entryMillis = NO_ENTRY;
    /** The position in the order of arrival. */
    long number;
    /** The read index, if a lease or a forwarding follower has provided it without a round. */
    long index = NO_INDEX;
    /** True if the last read is costly. It then ends a task, so that the loop can serve its sockets. */
    boolean costly;

    boolean answered;

    ReadRound(Batch reads) {
        this.reads = reads;
    }
}
