package dev.balsa.raft.jraft.rpc;

import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.ConnectionFailureException;
import com.alipay.sofa.jraft.error.InvokeTimeoutException;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RpcOptions;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.InvokeContext;
import com.alipay.sofa.jraft.rpc.RpcClient;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.PingRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.Message;
import dev.balsa.raft.jraft.timing.ElectionTiming;
import dev.balsa.raft.jraft.timing.RecentDelays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One Raft node's view of the process's connections. Thread-safe, as it only delegates to {@link RpcPeer}. Shutting it
 * down leaves the connections open for the process's other Raft nodes.
 */
public final class NettyRpcClient implements RpcClient {
    private static final Logger LOG = LoggerFactory.getLogger(NettyRpcClient.class);
    private static final ErrorResponse OK =
            ErrorResponse.newBuilder().setErrorCode(0).build();
    private static final ErrorResponse NOT_CONNECTED = ErrorResponse.newBuilder()
            .setErrorCode(RaftError.EHOSTDOWN.getNumber())
            .setErrorMsg("no connection")
            .build();
    /** The time that a synchronous call waits beyond its timeout for the timeout wheel to report it. */
    private static final int GRACE_MILLIS = 1000;
    /**
     * The send rate assumed when extending the timeout of entries behind a backlog. After a timeout, JRaft resends all
     * of them.
     */
    private static final int BACKLOG_BYTES_PER_MILLI = 4 << 10;

    private final SpareFollowers spares = new SpareFollowers();
    private volatile Acknowledgements acknowledgements = Acknowledgements.DIRECT;
    private volatile Candidacy candidacy = Candidacy.EAGER;
    private volatile @Nullable ElectionTiming timing;
    private volatile @Nullable RaftRpc rpc;
    private volatile @Nullable ReplicatorGroup replicators;
    private volatile boolean closed;

    NettyRpcClient() {}

    void use(RaftRpc owner) {
        rpc = owner;
    }

    private RaftRpc rpc() {
        RaftRpc owner = rpc;
        if (owner == null) {
            throw new IllegalStateException("this client has no configuration: give its node RaftRpc.nodeOptions()");
        }
        return owner;
    }

    /** Starts connecting to the peers of the node's initial configuration, so that an election finds connections. */
    @Override
    public boolean init(RpcOptions options) {
        rpc().add(this);
        if (options instanceof RaftNodeOptions own) {
            acknowledgements = own.acknowledgements();
            candidacy = own.candidacy();
            timing = own.timing();
        }
        if (options instanceof NodeOptions node && node.getInitialConf() != null) {
            node.getInitialConf().listPeers().forEach(peer -> rpc().warm(peer.getEndpoint()));
            node.getInitialConf().listLearners().forEach(peer -> rpc().warm(peer.getEndpoint()));
        }
        return true;
    }

    @Override
    public void shutdown() {
        closed = true;
        RaftRpc owner = rpc;
        if (owner != null) {
            owner.remove(this);
        }
    }

    @Override
    public boolean checkConnection(Endpoint endpoint) {
        return rpc().peer(endpoint).isReady();
    }

    /**
     * Returns whether a request is worth sending; see {@link RpcPeer#ask}. Also true during the first connection
     * attempt: JRaft calls this under NodeImpl's write lock, so it must not block, and false would cost an election
     * round.
     */
    @Override
    public boolean checkConnection(Endpoint endpoint, boolean createIfAbsent) {
        RpcPeer peer = rpc().peer(endpoint);
        return createIfAbsent ? peer.ask() : peer.isReady();
    }

    @Override
    public void closeConnection(Endpoint endpoint) {
        rpc().peer(endpoint).disconnect();
    }

    @Override
    public void registerConnectEventListener(ReplicatorGroup group) {
        replicators = group;
    }

    /** Called on a lane that may block when a connection is established, to start replicators that could not start. */
    void onConnected(Endpoint endpoint) {
        ReplicatorGroup group = replicators;
        if (group == null || closed) {
            return;
        }
        try {
            group.checkReplicator(new PeerId(endpoint, 0), true);
        } catch (RuntimeException e) {
            // A node that is still being set up has no replicators to check.
            LOG.debug("checking the replicator to {} failed", endpoint, e);
        }
    }

    private RpcPeer peerOf(Endpoint endpoint) throws RemotingException {
        try {
            return rpc().peer(endpoint);
        } catch (IllegalStateException transportClosed) {
            throw new RemotingException(transportClosed.getMessage(), transportClosed);
        }
    }

    /**
     * Sends a request and waits for the reply.
     *
     * <p>One caller must not block: JRaft's {@code connect}, which pings an unconnected peer while it holds NodeImpl's
     * write lock. It gets an immediate response, which is OK if a connection attempt is in progress.
     *
     * @throws RemotingException also if called on the peer's own loop, which would deadlock
     */
    @Override
    public Object invokeSync(Endpoint endpoint, Object request, @Nullable InvokeContext context, long timeoutMillis)
            throws InterruptedException, RemotingException {
        RpcPeer peer = peerOf(endpoint);
        if (request instanceof PingRequest && !peer.isReady()) {
            return peer.ask() ? OK : NOT_CONNECTED;
        }
        if (peer.loop().inEventLoop()) {
            throw new RemotingException("a synchronous call on the event loop would deadlock");
        }
        CompletableFuture<Object> result = new CompletableFuture<>();
        long extendedMillis = send(endpoint, request, new Waiting(result), timeoutMillis);
        try {
            return result.get(extendedMillis + GRACE_MILLIS, TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RemotingException remote ? remote : new RemotingException(e.getCause());
        } catch (TimeoutException e) {
            throw new InvokeTimeoutException("no reply from " + endpoint, e);
        }
    }

    /**
     * Sends a request. The callback runs exactly once and never on this call's stack; if this method throws, it does
     * not run.
     *
     * @param context unused: JRaft requests checksums in it, but log entries and snapshot files have their own
     * @throws RemotingException if the request was refused: the client is closed, the request is too large, or too many
     *     are outstanding
     */
    @Override
    public void invokeAsync(
            Endpoint endpoint,
            Object request,
            @Nullable InvokeContext context,
            InvokeCallback callback,
            long timeoutMillis)
            throws RemotingException {
        ElectionTiming candidate = timing;
        if (candidate == null || !(request instanceof RequestVoteRequest vote) || vote.getPreVote()) {
            var _ = send(endpoint, request, callback, timeoutMillis);
            return;
        }
        candidate.onVoteRequested();
        try {
            var _ = send(endpoint, request, new AwaitedVote(callback, candidate), timeoutMillis);
        } catch (RemotingException e) {
            candidate.onVoteAnswered(System.nanoTime());
            throw e;
        }
    }

    /** Returns the timeout with its extensions for a backlog and for slow replies. */
    private long send(Endpoint endpoint, Object request, InvokeCallback callback, long timeoutMillis)
            throws RemotingException {
        MessageType type = MessageType.of(request);
        if (type == null) {
            throw new RemotingException(
                    "no message type code for class " + request.getClass().getName());
        }
        if (closed) {
            throw new ConnectionFailureException("client is shut down");
        }
        RpcPeer peer = peerOf(endpoint);
        String refusal = rpc().gate().refusalToSend((Message) request);
        if (refusal != null) {
            throw new RemotingException(refusal);
        }
        long now = System.nanoTime();
        if (request instanceof RequestVoteRequest vote && vote.getPreVote() && !candidacy.mayCampaign(now)) {
            throw new RemotingException("election deferred: this member is still starting or applying its log");
        }
        InvokeCallback caller = request instanceof AppendEntriesRequest append
                ? CatchUp.offLoop(append, callback, peer.lanes())
                : callback;
        InvokeCallback answer = caller;
        long gatherNanos = 0;
        long backlogMillis = 0;
        if (request instanceof AppendEntriesRequest append && append.getEntriesCount() > 0) {
            long last = append.getPrevLogIndex() + append.getEntriesCount();
            backlogMillis = peer.backlogBytes() / BACKLOG_BYTES_PER_MILLI;
            gatherNanos = acknowledgements.isRequired(endpoint) ? 0 : spares.gatherNanos(peer, now);
            boolean gathered = gatherNanos > 0;
            answer = (reply, error) -> {
                spares.answered(peer, System.nanoTime() - now, gathered, acknowledgements.committed() < last);
                if (reply instanceof AppendEntriesResponse response && response.getSuccess()) {
                    acknowledgements.acknowledged(endpoint, append.getTerm(), last, () -> caller.complete(reply, null));
                } else {
                    caller.complete(reply, error);
                }
            };
        }
        ReplyDelays delays = rpc().replyDelays();
        RecentDelays replies = delays.of(type, request);
        long extendedMillis = timeoutMillis + backlogMillis + delays.extensionMillis(replies, now);
        RpcCall call = new RpcCall(
                peer, type, type.repliesOnLoop(), answer, now + TimeUnit.MILLISECONDS.toNanos(extendedMillis));
        call.replies = replies;
        call.startNanos = now;
        call.overtakes = request instanceof AppendEntriesRequest append && CatchUp.isHeartbeat(append);
        call.carry(Frames.REQUEST, type, (Message) request);
        peer.send(call, gatherNanos);
        return extendedMillis;
    }

    private record AwaitedVote(InvokeCallback callback, ElectionTiming timing) implements InvokeCallback {
        @Override
        public void complete(@Nullable Object reply, @Nullable Throwable error) {
            timing.onVoteAnswered(System.nanoTime());
            callback.complete(reply, error);
        }

        @Override
        public @Nullable Executor executor() {
            return callback.executor();
        }
    }

    /** Completes on the loop for every request type, because it only completes a future. */
    record Waiting(CompletableFuture<Object> result) implements InvokeCallback {
        @Override
        public void complete(@Nullable Object reply, @Nullable Throwable error) {
            if (error != null) {
                result.completeExceptionally(error);
            } else {
                result.complete(reply);
            }
        }
    }
}
