package dev.balsa.raft;

import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The ways in which a replica can serve a linearizable read without a ReadIndex round: with a lease, or with the term
 * of the follower that has forwarded the read. The defaults offer neither. Thread-safe, and cheap enough for each read.
 */
public interface LocalReads {
    LocalReads NONE = new LocalReads() {};

    /** Returns the name under which the other members know this replica. */
    default String member() {
        return "";
    }

    /** Returns the term of the leader that this replica follows, or 0 if it may have voted in a later term. */
    default long followedTerm() {
        return 0;
    }

    /** Returns whether this replica is the leader of that term, and forms a quorum together with that member. */
    default boolean formsQuorumWith(String member, long term) {
        return false;
    }

    default LeasePolicy.Mode mode() {
        return LeasePolicy.Mode.QUORUM;
    }

    /**
     * Returns the term of this replica's lease, or 0 if it has no valid one. A read that has arrived before this call
     * misses no write if it sees the log up to {@link #commitIndex} on the leader, or up to {@link #lastIndex} on a
     * follower. Each call keeps the lease renewed for some seconds. All members must support leases.
     */
    default long leaseTerm(boolean asLeader) {
        return 0;
    }

    /** Like {@link #leaseTerm} for a follower, but does not read the clock, so the result is only a hint. */
    default boolean expectsReplicaLease() {
        return false;
    }

    /** Stops renewing the leases until {@link #resumeLeases}, and completes when they have expired. */
    default CompletableFuture<Void> suspendLeases() {
        return CompletableFuture.completedFuture(null);
    }

    default void resumeLeases() {}

    /** Returns an index that the state machine reaches when it has applied every committed entry. */
    default long commitIndex() {
        return Long.MAX_VALUE;
    }

    /** Returns the index of the last entry that was passed to the state machine. */
    default long deliveredIndex() {
        return 0;
    }

    /** Returns the index of the last entry in this replica's log. */
    default long lastIndex() {
        return 0;
    }

    /** Returns the data of an entry, an empty buffer for an entry of Raft's own, or null if the log lacks it. */
    default @Nullable ByteBuffer entry(long index) {
        return null;
    }
}
