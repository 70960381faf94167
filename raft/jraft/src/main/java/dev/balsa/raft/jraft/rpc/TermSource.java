package dev.balsa.raft.jraft.rpc;

/**
 * Reports the terms of this process's replicas to remote leaders. Thread-safe; called on event loops, so it must not
 * block.
 *
 * <p>A confirmation suffices for ReadIndex (Raft thesis, section 6.4). A replica persists a term before it votes in it,
 * and terms never decrease, so a replica in term T has not voted for a leader of a later term. If a majority, including
 * the leader of term T, confirms T after a read has arrived, then no later leader had been elected when the read
 * arrived, and no other leader had acknowledged a newer write. A heartbeat response proves the same, but takes JRaft's
 * full path through replicator, locks and threads.
 */
@FunctionalInterface
public interface TermSource {
    /** Returns whether the local replica of that group is open and in exactly this term. */
    boolean isTerm(String group, long term);
}
