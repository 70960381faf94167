package dev.balsa.raft.jraft.rpc;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.core.State;
import com.alipay.sofa.jraft.option.NodeOptions;
import dev.balsa.raft.jraft.timing.ElectionTiming;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Raft node options with the process's transport, from {@link RaftRpc}. JRaft reads the election timeout whenever it
 * decides something, so these options give it the current one of {@link ElectionTiming}. Setters are not thread-safe,
 * like JRaft's own.
 */
public final class RaftNodeOptions extends NodeOptions {
    private static final int PERCENT = 100;

    private final RaftRpc rpc;
    private final Acknowledgements acknowledgements;
    private final BooleanSupplier behind;
    private final ElectionTiming timing;
    private final VoteGate gate;
    private volatile @Nullable Node adapted;

    RaftNodeOptions(RaftRpc rpc, Acknowledgements acknowledgements, BooleanSupplier behind) {
        this.rpc = rpc;
        this.acknowledgements = acknowledgements;
        this.behind = behind;
        this.timing = new ElectionTiming(rpc.delays(), super::getElectionTimeoutMs);
        this.gate = new VoteGate(timing, rpc.lanes().of(MessageType.Lane.VOTES));
    }

    /** Returns the timeouts of a node whose options are of this class. */
    public static ElectionTiming timingOf(Node node) {
        return ((RaftNodeOptions) node.getOptions()).timing;
    }

    /** Lets the timeout adapt. Call it after the node's start, which derives the intervals of its timers from it. */
    public void adaptTo(Node started) {
        adapted = started;
    }

    @Override
    public int getElectionTimeoutMs() {
        Node node = adapted;
        if (node == null) {
            return super.getElectionTimeoutMs();
        }
        State state = node.getNodeState();
        return state == State.STATE_LEADER || state == State.STATE_TRANSFERRING
                ? timing.leaderMillis(System.nanoTime())
                : timing.followerMillis(System.nanoTime());
    }

    /** The time without replies of a quorum after which a leader steps down. JRaft's lease reads are off. */
    @Override
    public int getLeaderLeaseTimeoutMs() {
        return (int) ((long) getElectionTimeoutMs() * getLeaderLeaseTimeRatio() / PERCENT);
    }

    public ElectionTiming timing() {
        return timing;
    }

    VoteGate gate() {
        return gate;
    }

    Acknowledgements acknowledgements() {
        return acknowledgements;
    }

    Candidacy candidacy() {
        return new Candidacy(
                behind,
                Math.max(timing.configuredMillis(), getRaftOptions().getMaxElectionDelayMs()),
                () -> timing.electionMillis(System.nanoTime()));
    }

    RaftRpc rpc() {
        return rpc;
    }
}
