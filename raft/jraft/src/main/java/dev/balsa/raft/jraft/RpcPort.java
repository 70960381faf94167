package dev.balsa.raft.jraft;

import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.option.RpcOptions;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.RpcClient;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.Message;
import dev.balsa.raft.RaftStartException;
import dev.balsa.raft.jraft.rpc.Acknowledgements;
import dev.balsa.raft.jraft.rpc.LeaseEndpoint;
import dev.balsa.raft.jraft.rpc.RaftNodeOptions;
import dev.balsa.raft.jraft.rpc.RaftRpc;
import dev.balsa.raft.jraft.rpc.RequestGate;
import dev.balsa.raft.jraft.rpc.RpcConfig;
import dev.balsa.raft.jraft.rpc.TermSource;
import io.netty.channel.EventLoopGroup;
import java.io.UncheckedIOException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The port on which a process serves other replicas, and its client for requests to them. JRaft's CLI service is not
 * registered, because it would let any host on the network change the membership.
 *
 * <p>Thread-safe.
 */
final class RpcPort implements AutoCloseable {
    private final RaftRpc rpc;
    private final @Nullable RaftRpc ownReadRpc;
    private final RpcClient client;

    private RpcPort(RaftRpc rpc, @Nullable RaftRpc ownReadRpc, RpcClient client) {
        this.rpc = rpc;
        this.ownReadRpc = ownReadRpc;
        this.client = client;
    }

    /** @throws RaftStartException if the address cannot be bound */
    static RpcPort open(
            Endpoint listen,
            RpcConfig config,
            @Nullable EventLoopGroup readLoops,
            RequestGate gate,
            RpcProcessor<?>... more) {
        RaftRpc rpc = null;
        try {
            rpc = RaftRpc.open(config);
            rpc.gate(gate);
            RpcServer server = rpc.server(listen);
            for (RpcProcessor<?> processor : more) {
                server.registerProcessor(processor);
            }
            server.init(null);
            RpcClient client = rpc.client();
            client.init(new RpcOptions());
            return new RpcPort(rpc, readLoops == null ? null : RaftRpc.open(config, readLoops), client);
        } catch (UncheckedIOException | IllegalArgumentException e) {
            if (rpc != null) {
                rpc.close();
            }
            throw new RaftStartException(String.valueOf(e.getMessage()), e);
        }
    }

    /** Returns the transport for ReadIndex requests: the one on the readers' event loops, if there is one. */
    RaftRpc readRpc() {
        RaftRpc own = ownReadRpc;
        return own == null ? rpc : own;
    }

    /** Sets the source of member addresses; see {@link AddressBook}. */
    void addresses(AddressBook book) {
        rpc.memberLocator(book);
        if (ownReadRpc != null) {
            ownReadRpc.memberLocator(book);
        }
    }

    /** Reports that a member's address has changed. */
    void found(Endpoint name) {
        rpc.found(name);
    }

    /** Returns whether a request of this process has ever reached the process itself. */
    boolean hasMetItself() {
        return rpc.hasMetItself();
    }

    /** Closes the connection to an endpoint, if there is one. */
    void leave(Endpoint endpoint) {
        client.closeConnection(endpoint);
    }

    /** Sets the source of terms for the ReadIndex requests of other processes. */
    void termSource(TermSource recorder) {
        rpc.termSource(recorder);
    }

    void leases(LeaseEndpoint endpoint) {
        rpc.leases(endpoint);
    }

    /** Returns the transport of the log, whose threads never run commands. */
    RaftRpc rpc() {
        return rpc;
    }

    /** Sends a request whose loss does no harm, and ignores the response. */
    void hint(Endpoint endpoint, Message request, int timeoutMillis) {
        askAsync(endpoint, request, timeoutMillis, (_, _) -> {});
    }

    /** Sends a request. The callback runs once, on an event loop or, if the request is refused, at once. */
    void askAsync(Endpoint endpoint, Message request, int timeoutMillis, InvokeCallback callback) {
        try {
            client.invokeAsync(endpoint, request, callback, timeoutMillis);
        } catch (RemotingException e) {
            callback.complete(null, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            callback.complete(null, e);
        }
    }

    /** Returns whether a request has failed because the peer's release predates it. */
    static boolean isUnknownRequest(Throwable error) {
        return String.valueOf(error.getMessage()).contains("no processor");
    }

    /** Returns empty options for a node that communicates through this port. */
    RaftNodeOptions nodeOptions(Acknowledgements acknowledgements, BooleanSupplier behind) {
        return rpc.nodeOptions(acknowledgements, behind);
    }

    /** Sends a request to another process and blocks until the response arrives. */
    Object ask(Endpoint endpoint, Message request, int timeoutMillis) throws RemotingException, InterruptedException {
        return client.invokeSync(endpoint, request, timeoutMillis);
    }

    @Override
    public void close() {
        client.shutdown();
        if (ownReadRpc != null) {
            ownReadRpc.close();
        }
        rpc.close();
    }
}
