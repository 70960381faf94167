package dev.balsa.raft.jraft;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.Message;
import dev.balsa.raft.RaftStartException;
import dev.balsa.raft.jraft.rpc.RaftRpc;
import dev.balsa.raft.jraft.rpc.RequestGate;
import dev.balsa.raft.jraft.rpc.RpcConfig;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Finds out whether a group counts on a member at an address. Its leader then sends heartbeats there, and its
 * candidates ask for a vote. Thread-safe.
 */
public final class Callers implements RequestGate {
    private final CompletableFuture<Optional<String>> first = new CompletableFuture<>();

    private Callers() {}

    /**
     * Listens at an address without a replica, and returns the address of the first member that calls.
     *
     * @throws RaftStartException if the address cannot be bound
     */
    public static Optional<String> await(JRaftHost.Listen listen, RpcConfig config, long millis) {
        JRaftOptions.setProperties();
        var callers = new Callers();
        try (RaftRpc rpc = RaftRpc.open(config)) {
            rpc.gate(callers);
            rpc.server(new Endpoint(listen.host(), listen.port())).init(null);
            return callers.first
                    .completeOnTimeout(Optional.empty(), millis, TimeUnit.MILLISECONDS)
                    .join();
        } catch (UncheckedIOException e) {
            throw new RaftStartException(String.valueOf(e.getMessage()), e);
        }
    }

    @Override
    public String refusalToHandle(Message request) {
        if (request instanceof AppendEntriesRequest append) {
            first.complete(Optional.of(append.getServerId()));
        } else if (request instanceof RequestVoteRequest vote) {
            first.complete(Optional.of(vote.getServerId()));
        }
        return "this process has no replica";
    }

    /** A cluster changes its name in a recovery. */
    @Override
    public void onOtherCluster(String remoteAddress) {
        first.complete(Optional.of(remoteAddress));
    }
}
