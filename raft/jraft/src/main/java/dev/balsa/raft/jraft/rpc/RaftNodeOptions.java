package dev.balsa.raft.jraft.rpc;

import com.alipay.sofa.jraft.option.NodeOptions;
import java.util.function.BooleanSupplier;

/** Raft node options with the process's transport, from {@link RaftRpc}. Not thread-safe, like JRaft's own. */
final class RaftNodeOptions extends NodeOptions {
    private final RaftRpc rpc;
    private final Acknowledgements acknowledgements;
    private final BooleanSupplier behind;

    RaftNodeOptions(RaftRpc rpc, Acknowledgements acknowledgements, BooleanSupplier behind) {
        this.rpc = rpc;
        this.acknowledgements = acknowledgements;
        this.behind = behind;
    }

    Acknowledgements acknowledgements() {
        return acknowledgements;
    }

    Candidacy candidacy() {
        return new Candidacy(
                behind, Math.max(getElectionTimeoutMs(), getRaftOptions().getMaxElectionDelayMs()));
    }

    RaftRpc rpc() {
        return rpc;
    }
}
