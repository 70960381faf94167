package dev.balsa.raft.jraft.rpc;

import com.alipay.sofa.jraft.option.NodeOptions;
import java.util.function.LongSupplier;

/**
 * Options of a Raft node that remember the process's transport. Not thread-safe, as JRaft's own. Made by {@link
 * RaftRpc}.
 */
final class RaftNodeOptions extends NodeOptions {
    private final RaftRpc rpc;
    private final LongSupplier committed;

    RaftNodeOptions(RaftRpc rpc, LongSupplier committed) {
        this.rpc = rpc;
        this.committed = committed;
    }

    LongSupplier committed() {
        return committed;
    }

    RaftRpc rpc() {
        return rpc;
    }
}
