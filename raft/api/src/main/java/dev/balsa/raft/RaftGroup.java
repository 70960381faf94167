package dev.balsa.raft;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** One replica of one Raft group, and the entry point to replication. Thread-safe. */
public interface RaftGroup extends AutoCloseable {
    /** Name of the group, the same on all its replicas. */
    String name();

    /**
     * Appends {@code entry} on the leader and replicates it. Never blocks. {@code proposal} is either passed to
     * {@link StateMachine#apply} or notified of its failure.
     *
     * @param entry must not be modified afterwards
     */
    void propose(ByteBuffer entry, Proposal proposal);

    /**
     * A linearizable read barrier: calls back when this replica has passed every entry that was committed before this
     * call to {@link StateMachine#apply}. Also works on followers, which ask the leader. Each call is one ReadIndex
     * round, so callers batch their reads.
     */
    void readIndex(ReadDone done);

    /** Returns whether this replica is the leader and only voter. */
    default boolean leadsAlone() {
        return false;
    }

    /**
     * Returns whether a read at this index needs no barrier: the replica {@link #leadsAlone}, and no former member can
     * have applied a later entry. Cheap; called for every read.
     */
    default boolean readsAlone(long appliedIndex) {
        return leadsAlone();
    }

    /**
     * Returns an index up to which all entries have passed the state machine, or 0 if it is unknown. The index of a read
     * barrier is none: it can leave out Raft's own entries, or include one that is just being passed.
     */
    default long handedIndex() {
        return 0;
    }

    default LocalReads localReads() {
        return LocalReads.NONE;
    }

    /** On the leader: returns the shortest recent round-trip time to a quorum, or 0 if it is unknown. Cheap. */
    default long roundTripNanos() {
        return 0;
    }

    /** The callback of a read barrier. Called once, on any thread; must not block or throw. */
    interface ReadDone {
        void ready(long index);

        void failed(RaftFailure failure);
    }

    Leadership leadership();

    /** Returns the status for operators and metrics. Cheap; may be slightly stale. */
    GroupStatus status();

    /** Returns the term of the last entry in the local log, or 0 if it is unknown. */
    default long lastTerm() {
        return 0;
    }

    /** Starts a snapshot, followed by log compaction. Completes exceptionally if one is in progress or it fails. */
    CompletableFuture<Void> snapshot();

    /** Like {@link #snapshot}, but also deletes every file that has entries from before the call. */
    CompletableFuture<Void> rewriteLog();

    /**
     * Transfers leadership to {@code peer}. Completes with true only when that peer (or another) has become leader, and
     * with false if leadership did not change in time.
     */
    CompletableFuture<Boolean> transferLeadership(String peer);

    /** Adds one replica; completes when the new configuration is committed. */
    CompletableFuture<Void> addPeer(String peer);

    /** Removes one replica other than the leader; completes when the new configuration is committed. */
    CompletableFuture<Void> removePeer(String peer);

    /**
     * Sets the desired members, as ids by address; an empty map leaves the membership unchanged. It is set on every
     * replica and reconciled by {@link #changeMembers}.
     */
    default void setDesiredMembers(Map<String, String> idsByAddress) {}

    /** Returns whether {@link #changeMembers} would have nothing to do. */
    default boolean hasDesiredMembers() {
        return true;
    }

    /**
     * On the leader: adds or removes one member if the membership differs from the desired one. Completes when the
     * change is done or none is needed; fails if it is not currently possible.
     */
    default CompletableFuture<Void> changeMembers() {
        return CompletableFuture.completedFuture(null);
    }

    /** Queries the entry formats that all members can read. A purely in-process log has no members to query. */
    default CompletableFuture<MemberFormats> memberFormats() {
        return CompletableFuture.completedFuture(new MemberFormats(Integer.MAX_VALUE, true));
    }

    /** Raft addresses {@code host:port} of all voting members, as this replica knows them. */
    List<String> peers();

    /** Stops this replica and waits until its threads and files are closed. */
    @Override
    void close();
}
