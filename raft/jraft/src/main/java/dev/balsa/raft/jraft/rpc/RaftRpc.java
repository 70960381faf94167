package dev.balsa.raft.jraft.rpc;

import com.alipay.sofa.jraft.error.ConnectionFailureException;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.RpcClient;
import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.rpc.impl.PingRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.GetFileRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.ReadIndexRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.RequestVoteRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.TimeoutNowRequestProcessor;
import com.alipay.sofa.jraft.util.Endpoint;
import dev.balsa.raft.Slowness;
import dev.balsa.raft.jraft.lease.LeaseMessage;
import dev.balsa.raft.jraft.timing.HostDelays;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The process-wide part of the Raft transport: event loops, timers, lanes for blocking work, and one connection to each
 * endpoint, shared by all groups. Thread-safe through concurrent collections; the state of a connection is owned by its
 * loop.
 */
public final class RaftRpc implements AutoCloseable {
    private static final AtomicInteger COUNT = new AtomicInteger();

    private final RpcConfig config;
    private final EventLoopGroup loops;
    private final boolean ownLoops;
    private final Lanes lanes;
    private final Connector connector;
    private final byte[] processId = Handshake.newProcessId();
    private final RpcStats stats = new RpcStats();
    private final HostDelays delays = new HostDelays();
    private final ReplyDelays replyDelays = new ReplyDelays(delays);
    private final Map<EventLoop, TimeoutWheel> wheels = new ConcurrentHashMap<>();
    private final Map<Endpoint, RpcPeer> peers = new ConcurrentHashMap<>();
    private final List<NettyRpcClient> clients = new CopyOnWriteArrayList<>();
    private final List<NettyRpcServer> servers = new CopyOnWriteArrayList<>();
    private volatile TermSource termSource = (group, term) -> false;
    private volatile LeaseEndpoint leases = LeaseEndpoint.NONE;
    private volatile RequestGate gate = RequestGate.OPEN;
    private volatile MemberLocator memberLocator = MemberLocator.UNMOVED;
    private volatile Consumer<Endpoint> endListener = _ -> {};
    private volatile boolean metItself;
    private volatile boolean closed;

    private RaftRpc(RpcConfig config, EventLoopGroup loops, boolean ownLoops, String name) {
        this.config = config;
        this.loops = loops;
        this.ownLoops = ownLoops;
        this.lanes = new Lanes(name, config.limits().installsMax());
        this.connector = new Connector(this);
    }

    /** Opens a transport with its own event loops. */
    public static RaftRpc open(RpcConfig config) {
        String name = "raft-rpc-" + COUNT.incrementAndGet();
        return new RaftRpc(config, Transports.newLoops(name, config.loopThreads()), true, name);
    }

    /**
     * Opens a transport on existing event loops, which the caller closes. The state machine's thread must never wait
     * for these loops; see {@link MessageType}. If Raft's sockets cannot run on them (io_uring), the transport creates
     * its own.
     */
    public static RaftRpc open(RpcConfig config, EventLoopGroup loops) {
        return Transports.areUsable(loops)
                ? new RaftRpc(config, loops, false, "raft-rpc-" + COUNT.incrementAndGet())
                : open(config);
    }

    /**
     * Creates a server with the processors of a replica. JRaft's administrative RPCs are not included, because the
     * leader's process changes the membership.
     *
     * @param bind the only address to listen on; the server starts with {@code init(null)}
     */
    public RpcServer server(Endpoint bind) {
        NettyRpcServer server = new NettyRpcServer(bind);
        server.use(this);
        server.registerProcessor(new AppendEntriesProcessor(this));
        server.registerProcessor(new RequestVoteRequestProcessor(null));
        server.registerProcessor(new TimeoutNowRequestProcessor(null));
        server.registerProcessor(new ReadIndexRequestProcessor(null));
        server.registerProcessor(new InstallSnapshotProcessor());
        server.registerProcessor(new GetFileRequestProcessor(null));
        server.registerProcessor(new PingRequestProcessor(null));
        return server;
    }

    /** Creates a client that belongs to no node. */
    public RpcClient client() {
        NettyRpcClient client = new NettyRpcClient();
        client.use(this);
        return client;
    }

    /** Returns options for a Raft node of this process, with JRaft's defaults otherwise. */
    public NodeOptions nodeOptions() {
        return nodeOptions(Acknowledgements.DIRECT, () -> false);
    }

    /** @param behind whether the node is still applying its log; see {@link Candidacy} */
    public RaftNodeOptions nodeOptions(Acknowledgements acknowledgements, BooleanSupplier behind) {
        return new RaftNodeOptions(this, acknowledgements, behind);
    }

    /** Sets the source of terms for the confirmation requests of remote leaders. */
    public void termSource(TermSource source) {
        termSource = source;
    }

    /** Sets the listener for addresses whose process has ended: the connection is lost, and the port is closed. */
    public void onEnded(Consumer<Endpoint> listener) {
        endListener = listener;
    }

    void ended(Endpoint address) {
        lanes.runControl(() -> endListener.accept(address));
    }

    public void leases(LeaseEndpoint endpoint) {
        leases = endpoint;
    }

    LeaseEndpoint leases() {
        return leases;
    }

    public void gate(RequestGate requests) {
        gate = requests;
    }

    RequestGate gate() {
        return gate;
    }

    public void memberLocator(MemberLocator locator) {
        memberLocator = locator;
    }

    /** Reports that the member with this name has a new address, to which a connection may already exist. */
    public void found(Endpoint named) {
        lanes.runControl(() -> clients.forEach(client -> client.onConnected(named)));
    }

    /** Returns whether this process has ever connected to one of its own servers. */
    public boolean hasMetItself() {
        return metItself;
    }

    void greetedBy(byte[] process) {
        if (Arrays.equals(process, processId)) {
            metItself = true;
        }
    }

    TermSource termSource() {
        return termSource;
    }

    /**
     * Asks an endpoint whether its replica of a group is in that term at some point after this call. The callback gets
     * a Boolean or an error, on a loop; {@link TermSource} explains what a confirmation proves.
     *
     * @param question created by {@link #question}
     * @throws RemotingException if there is no connection or too many requests are outstanding; the callback does not
     *     run then
     */
    public void confirm(Endpoint endpoint, byte[] question, InvokeCallback callback, int timeoutMillis)
            throws RemotingException {
        call(endpoint, Frames.CONFIRM, question, callback, timeoutMillis);
    }

    /** Like {@link #confirm}, for a lease request, whose callback gets a {@link LeaseMessage}. */
    public void lease(Endpoint endpoint, LeaseMessage request, InvokeCallback callback, int timeoutMillis)
            throws RemotingException {
        call(endpoint, Frames.LEASE, request.toBytes(), callback, timeoutMillis);
    }

    /** Returns the shortest recent round-trip time to an endpoint, or 0 if it is unknown. */
    public long roundTripNanos(Endpoint endpoint) {
        RpcPeer peer = peers.get(memberLocator.locate(endpoint));
        return peer == null || !peer.isReady() ? 0 : peer.roundTripNanos();
    }

    private void call(Endpoint endpoint, byte kind, byte[] body, InvokeCallback callback, int timeoutMillis)
            throws RemotingException {
        RpcPeer peer = peer(endpoint);
        if (!peer.isReady()) {
            var _ = peer.ask();
            throw new ConnectionFailureException("no connection to " + endpoint);
        }
        RpcCall call = new RpcCall(
                peer,
                kind == Frames.LEASE ? "LEASE" : "CONFIRM",
                true,
                callback,
                System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis));
        call.overtakes = true;
        call.carryBytes(kind, body);
        peer.send(call);
    }

    /** Encodes the request for {@link #confirm}. It can be sent repeatedly and to several endpoints. */
    public static byte[] question(String group, long term) {
        byte[] name = group.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(Long.BYTES + name.length)
                .putLong(term)
                .put(name)
                .array();
    }

    /** A loop of this transport, for timers. */
    public EventLoop timer() {
        return loops.next();
    }

    /** Starts connecting to an endpoint, so that its first request finds a connection. Does not block. */
    public void warm(Endpoint endpoint) {
        for (NettyRpcServer server : servers) {
            if (server.isAt(memberLocator.locate(endpoint))) {
                return;
            }
        }
        var _ = peer(endpoint).ask();
    }

    public HostDelays delays() {
        return delays;
    }

    public Slowness slowness() {
        long roundTripNanos =
                peers.keySet().stream().mapToLong(this::roundTripNanos).max().orElse(0);
        return delays.slowness(TimeUnit.NANOSECONDS.toMillis(roundTripNanos), System.nanoTime());
    }

    ReplyDelays replyDelays() {
        return replyDelays;
    }

    /** Returns a timeout of connections, extended by the lasting delays of this process and its peers. */
    int extended(int millis) {
        return (int) Math.min(millis + 2 * delays.contactMillis(System.nanoTime()), Integer.MAX_VALUE);
    }

    public RpcStats stats() {
        return stats;
    }

    /** Closes servers and connections, fails pending calls, and stops every thread that this transport created. */
    @Override
    public synchronized void close() {
        if (closed) {
            return;
        }
        closed = true;
        servers.forEach(NettyRpcServer::shutdown);
        peers.values().forEach(RpcPeer::shutdown);
        if (ownLoops) {
            // The calls that were just failed may submit their callbacks to the lanes, so the lanes close last.
            var _ = loops.shutdownGracefully(0, 2, TimeUnit.SECONDS).awaitUninterruptibly(5, TimeUnit.SECONDS);
        }
        lanes.close();
    }

    /**
     * Returns the peer for a name. There is one per address, whatever the name, because a server keeps only one
     * connection from each process.
     *
     * @throws IllegalStateException if the transport is closed
     */
    RpcPeer peer(Endpoint named) {
        Endpoint endpoint = memberLocator.locate(named);
        RpcPeer known = peers.get(endpoint);
        if (known != null) {
            return known;
        }
        if (closed) {
            throw new IllegalStateException("the Raft transport is closed");
        }
        // JRaft's endpoints are mutable in theory; the key must not change.
        Endpoint copy = endpoint.copy();
        return peers.computeIfAbsent(copy, key -> new RpcPeer(this, key, loops.next()));
    }

    /** On the loop: notifies the nodes of this process that an endpoint has become reachable. */
    void connected(Endpoint endpoint) {
        lanes.runControl(() ->
                memberLocator.namesAt(endpoint).forEach(named -> clients.forEach(client -> client.onConnected(named))));
    }

    void add(NettyRpcClient client) {
        clients.add(client);
    }

    void remove(NettyRpcClient client) {
        clients.remove(client);
    }

    void add(NettyRpcServer server) {
        servers.add(server);
    }

    RpcConfig config() {
        return config;
    }

    EventLoopGroup loops() {
        return loops;
    }

    Lanes lanes() {
        return lanes;
    }

    Connector connector() {
        return connector;
    }

    byte[] processId() {
        return processId;
    }

    TimeoutWheel wheelOf(EventLoop loop) {
        return wheels.computeIfAbsent(loop, TimeoutWheel::new);
    }
}
