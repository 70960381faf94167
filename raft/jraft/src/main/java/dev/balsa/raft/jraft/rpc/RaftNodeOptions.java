package dev.balsa.raft.jraft.rpc;

import com.alipay.sofa.jraft.option.NodeOptions;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/** Raft node options with the process's transport, from {@link RaftRpc}. Not thread-safe, like JRaft's own. */
final class RaftNodeOptions extends NodeOptions {
    private final RaftRpc rpc;
    private final LongSupplier committed;
    private final BooleanSupplier behind;

    RaftNodeOptions(RaftRpc rpc, LongSupplier committed, BooleanSupplier behind) {
        this.rpc = rpc;
        this.committed = committed;
        this.behind = behind;
    }

    LongSupplier committed() {
        return committed;
    }

    Candidacy candidacy() {
        return new Candidacy(behind, Math.max(getElectionTimeoutMs(), getRaftOptions().getMaxElectionDelayMs()));
    }

    RaftRpc rpc() {
        return rpc;
    }
}
