package dev.balsa.raft.jraft;

import dev.balsa.raft.Leadership;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/** Keeps reads linearizable while a member leaves the group, which JRaft does not. Thread-safe. */
final class RemovalFence {
    private static final long UNKNOWN = Long.MAX_VALUE;

    /** The last entry that a removed member may have applied. Each membership change has its own instance. */
    private volatile AtomicLong sharedIndex = new AtomicLong();
    /** The last term in which this replica was elected during its own removal. */
    private volatile long leavingTerm;

    void onElectedAsNonVoter(long term) {
        leavingTerm = term;
    }

    /**
     * Returns whether the result of JRaft's ReadIndex is valid. For a single voter, JRaft does not wait until the leader
     * has committed an entry of its term. It also counts a leader that is no voter.
     *
     * @param seen the leadership when the read started
     */
    boolean permitsReadIndex(Leadership seen, long currentTerm) {
        return seen.leader() != null && seen.term() > leavingTerm && seen.term() == currentTerm;
    }

    /** Called at the leader. A leaving member gets entries until the final configuration is applied. */
    void onJointConfigurationCommitted() {
        sharedIndex = new AtomicLong(UNKNOWN);
    }

    /** Takes the commit index as the last shared one, once the other members have left. */
    void tick(BooleanSupplier othersHaveLeft, LongSupplier commitIndex) {
        AtomicLong shared = sharedIndex;
        if (shared.get() == UNKNOWN && othersHaveLeft.getAsBoolean()) {
            shared.set(commitIndex.getAsLong());
        }
    }

    /** Returns whether the last voter has applied all entries that a removed member may have shown to its readers. */
    boolean permitsLocalRead(long appliedIndex) {
        return appliedIndex >= sharedIndex.get();
    }
}
