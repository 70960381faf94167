package dev.balsa.proxy.frontend;

import dev.balsa.proto.acl.Denial;
import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.command.CommandIndex;
import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.proxy.acl.Account;
import dev.balsa.proxy.acl.AclLog;
import dev.balsa.proxy.acl.Definition;
import dev.balsa.proxy.acl.Users;
import dev.balsa.proxy.backend.Backend;
import dev.balsa.proxy.backend.ClusterView;
import dev.balsa.proxy.backend.Mode;
import dev.balsa.proxy.buffer.ClientHeap;
import dev.balsa.proxy.buffer.ReplyMemory;
import dev.balsa.proxy.buffer.RequestMemory;
import dev.balsa.proxy.crossgroup.CrossGroupRouter;
import dev.balsa.proxy.pubsub.Broker;
import dev.balsa.proxy.pubsub.Channels;
import dev.balsa.proxy.route.Router;
import dev.balsa.proxy.tracking.Invalidations;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import java.net.SocketAddress;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The state shared by all ports of a process: settings, commands, clients, statistics and routing. Thread-safe. */
public final class Frontend {
    /** The Redis version that every process reports. Clients select features by it. */
    public static final String REDIS_VERSION = "7.4.0";

    private final FrontendSettings settings;
    private final ClusterView view;
    private final Backend admin;
    private final ClientRegistry clients;
    private final Sentinel sentinel;
    private final FrontendStats stats = new FrontendStats(this);
    private final Broker broker;
    private final Cursors cursors;
    private final Invalidations invalidations;
    private final Users users;
    private final UserReads userReads = new UserReads(this);
    private final AclLog aclLog = new AclLog();
    private final Pause pause = new Pause();
    private final Monitors monitors = new Monitors(this);
    private final ClientMemory clientMemory;
    private final RequestMemory plainRequests = new RequestMemory();
    private final RequestMemory clusterRequests = new RequestMemory();
    private final ReplyMemory replyMemory = new ReplyMemory();
    private final ConcurrentHashMap<EventLoop, LoopState> loops = new ConcurrentHashMap<>();
    private final AtomicInteger scriptFlushes = new AtomicInteger();
    private volatile Predicate<SocketAddress> members = _ -> false;
    private volatile Backend plainAdmin;
    private volatile CommandIndex commands;
    private volatile CommandClock clock = CommandClock.NONE;

    /** @param admin serves commands that concern neither keys nor the session */
    public Frontend(FrontendSettings settings, List<CommandSpec> commands, ClusterView view, Backend admin) {
        this(settings, commands, view, admin, new Broker());
    }

    public Frontend(
            FrontendSettings settings, List<CommandSpec> commands, ClusterView view, Backend admin, Broker broker) {
        this.broker = broker;
        this.cursors = new Cursors(broker.heap().cursors);
        this.invalidations = new Invalidations(broker.heap().trackedKeys);
        this.settings = settings;
        this.clientMemory = new ClientMemory(settings);
        this.commands = new CommandIndex(commands);
        this.view = view;
        settings.extendWaitsBy(view.extraWait());
        this.admin = admin;
        this.plainAdmin = admin;
        this.clients = new ClientRegistry(isClustered());
        this.sentinel = new Sentinel(view, broker, settings);
        this.users = new Users(this.commands);
        settings.onRequirepass(users::requirepass);
        settings.onTrackedKeys(invalidations::keysMax);
        users.onChange(
                (account, before) -> clients.select(client -> client.session().account() == account)
                        .forEach(client -> client.userChanged(before)));
    }

    public FrontendSettings settings() {
        return settings;
    }

    public ClientRegistry clients() {
        return clients;
    }

    public FrontendStats stats() {
        return stats;
    }

    /** The Pub/Sub subscriptions. */
    public Channels channels() {
        return broker.channels();
    }

    public Cursors cursors() {
        return cursors;
    }

    public ClientHeap heap() {
        return broker.heap();
    }

    public Broker broker() {
        return broker;
    }

    /** Serves the commands that concern neither keys nor the session. */
    public Backend admin() {
        return admin;
    }

    /** Sets the backend that takes the place of {@link #admin} for non-cluster clients. Call it before ports open. */
    public void plainAdmin(Backend backend) {
        plainAdmin = backend;
    }

    public Sentinel sentinel() {
        return sentinel;
    }

    /** True for a proxy, and for a node that other processes can link to. */
    public boolean isClustered() {
        return !view.isNode() || broker.run() != null;
    }

    /**
     * Returns the replies of all other running processes to a command about their own state.
     *
     * @param awaited false if the command has no reply
     */
    public CompletableFuture<List<byte[]>> askOthers(int protocol, List<byte[]> command, boolean awaited) {
        Args query = RequestBytes.request(RequestBytes.words(protocol, command));
        return view.isNode()
                ? broker.queries().askPeers(query, awaited)
                : channels().source().ask(query, awaited);
    }

    /** The tracking state for client-side caching. */
    public Invalidations invalidations() {
        return invalidations;
    }

    /** True if messages are published through another process, which sends them back if there are local subscribers. */
    public boolean publishesElsewhere() {
        return !view.isNode();
    }

    public Users users() {
        return users;
    }

    public UserReads userReads() {
        return userReads;
    }

    /** @param addresses recognizes the other nodes of the cluster by their addresses */
    public void members(Predicate<SocketAddress> addresses) {
        members = addresses;
    }

    /** Returns whether protected mode refuses anonymous clients on this connection. */
    public boolean keepsOut(Channel client) {
        return settings.protectedMode()
                && !ClientIdentity.isLocal(client)
                && users.defaultAccount().user().noPassword();
    }

    /** Returns the account of a node or proxy, or null if the proof is not accepted from this peer. */
    public @Nullable Account authenticateLink(ClientIdentity peer, byte[] proof) {
        return peer.mayBeLink()
                ? users.links()
                        .authenticate(
                                proof, () -> members.test(peer.channel().remoteAddress()), keepsOut(peer.channel()))
                : null;
    }

    /** Adopts a node's reply to BALSA USERS, if it is newer than the local users. */
    public void takeUsers(RespReply reply) {
        if (reply instanceof RespReply.Array(List<RespReply> items) && items.size() > 1) {
            Definition users = Definition.of(items);
            if (users.version() > 0) {
                this.users.take(users);
            } else {
                this.users.takeConfigured(users);
            }
        }
    }

    public AclLog aclLog() {
        return aclLog;
    }

    /** Counts a command that a client's script called in this process, and publishes it to monitors. Any thread. */
    public void calledByScript(long clientId, int database, Args args, boolean failed) {
        CommandEntry entry = commands.find(args);
        if (entry != null) {
            stats.calledByScript(entry.index(), failed);
            Client reader = entry.spec().isReadOnly() && invalidations.clients() > 0 ? clients.find(clientId) : null;
            if (reader != null) {
                reader.readsByScript(entry, args);
            }
        }
        if (!monitors.none()) {
            monitors.publishScriptCommand(args, database);
        }
    }

    /** Counts a command of a script that was rejected. */
    public void refusedToScript(Args args) {
        CommandEntry entry = commands.find(args);
        if (entry != null) {
            stats.refusedToScript(entry.index());
        }
    }

    /** Records a script's denial in ACL LOG. The client may have disconnected. */
    public void denied(Denial.Reason reason, String object, String user, long clientId) {
        Client client = clients.find(clientId);
        denied(reason, "lua", object, user, client == null ? "" : client.info().strip());
    }

    /** Records a denial in ACL LOG and in the statistics. */
    public void denied(Denial.Reason reason, String context, String object, String user, String client) {
        stats.denied(reason);
        aclLog.add(reason, context, object, user, client);
    }

    public ClusterView view() {
        return view;
    }

    /** The number of script flushes by clients of this process. */
    int scriptFlushes() {
        return scriptFlushes.get();
    }

    public void scriptsFlushed() {
        scriptFlushes.incrementAndGet();
    }

    public CommandIndex commands() {
        return commands;
    }

    /** Replaces the command table if it differs, which resets the command statistics. */
    public void updateCommands(List<CommandSpec> specs) {
        if (!specs.equals(commands.specs())) {
            commands = new CommandIndex(specs);
            users.commands(commands);
            stats.reset();
        }
    }

    Collection<LoopState> loops() {
        return loops.values();
    }

    public LoopState loop(EventLoop loop) {
        LoopState state = loops.get(loop);
        return state != null ? state : loops.computeIfAbsent(loop, l -> new LoopState(l, this));
    }

    CrossGroupRouter newRouter(Mode mode) {
        return new CrossGroupRouter(
                new Router(mode, view, this::commands, settings), mode == Mode.PLAIN ? plainAdmin : admin);
    }

    public ClientMemory clientMemory() {
        return clientMemory;
    }

    /** The budget for large requests on all ports of this mode. */
    public RequestMemory requestMemory(Mode mode) {
        return mode == Mode.CLUSTER ? clusterRequests : plainRequests;
    }

    public ReplyMemory replyMemory() {
        return replyMemory;
    }

    public Monitors monitors() {
        return monitors;
    }

    public Pause pause() {
        return pause;
    }

    /** The listener for the duration of commands that the frontend executes itself. */
    public CommandClock clock() {
        return clock;
    }

    public void clock(CommandClock listener) {
        clock = listener;
    }
}
