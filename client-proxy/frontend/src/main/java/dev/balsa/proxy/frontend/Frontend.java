package dev.balsa.proxy.frontend;

import dev.balsa.proto.acl.Denial;
import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.command.CommandIndex;
import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.proxy.acl.Account;
import dev.balsa.proxy.acl.AclLog;
import dev.balsa.proxy.acl.Definition;
import dev.balsa.proxy.acl.Users;
import dev.balsa.proxy.backend.Backend;
import dev.balsa.proxy.backend.ClusterView;
import dev.balsa.proxy.backend.Mode;
import dev.balsa.proxy.buffer.ReplyMemory;
import dev.balsa.proxy.buffer.RequestMemory;
import dev.balsa.proxy.crossgroup.CrossGroupRouter;
import dev.balsa.proxy.pubsub.Channels;
import dev.balsa.proxy.route.Router;
import dev.balsa.proxy.tracking.Invalidations;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import java.net.SocketAddress;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** What all listeners of a process share: settings, commands, clients, statistics, routing. Thread-safe. */
public final class Frontend {
    private final FrontendSettings settings;
    private final ClusterView view;
    private final Backend admin;
    private final ClientRegistry clients = new ClientRegistry();
    private final FrontendStats stats = new FrontendStats(this);
    private final Channels channels = new Channels();
    private final Invalidations invalidations = new Invalidations();
    private final Users users;
    private final AclLog aclLog = new AclLog();
    private final Pause pause = new Pause();
    private final Monitors monitors = new Monitors();
    private final ClientMemory clientMemory;
    private final RequestMemory plainRequests = new RequestMemory();
    private final RequestMemory clusterRequests = new RequestMemory();
    private final ReplyMemory replyMemory = new ReplyMemory();
    private final ConcurrentHashMap<EventLoop, LoopState> loops = new ConcurrentHashMap<>();
    private final AtomicInteger scriptFlushes = new AtomicInteger();
    private volatile Predicate<SocketAddress> members = _ -> false;
    private volatile CommandIndex commands;
    private volatile CommandClock clock = CommandClock.NONE;

    /** @param admin serves commands that have neither keys nor to do with the session */
    public Frontend(FrontendSettings settings, List<CommandSpec> commands, ClusterView view, Backend admin) {
        this.settings = settings;
        this.clientMemory = new ClientMemory(settings);
        this.commands = new CommandIndex(commands);
        this.view = view;
        this.admin = admin;
        this.users = new Users(this.commands);
        settings.onRequirepass(users::requirepass);
        settings.onTrackedKeys(invalidations::keysMax);
        users.onChange((account, before) -> clients.select(client -> client.session().account() == account)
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

    /** Who listens to which channels. */
    public Channels channels() {
        return channels;
    }

    /** Which clients keep copies of values. */
    public Invalidations invalidations() {
        return invalidations;
    }

    /** Whether messages are published in another process, which sends them back if someone listens here. */
    public boolean publishesElsewhere() {
        return !view.isNode();
    }

    /** Who may do what. */
    public Users users() {
        return users;
    }

    /** @param addresses recognizes the other nodes of the cluster by their addresses */
    public void members(Predicate<SocketAddress> addresses) {
        members = addresses;
    }

    /** Whether protected mode refuses anonymous clients on this connection. */
    public boolean keepsOut(Channel client) {
        return settings.protectedMode() && !ClientIdentity.isLocal(client)
                && users.defaultAccount().user().noPassword();
    }

    /** Returns the account of a node or proxy, or null if the proof is not accepted from this peer. */
    public @Nullable Account authenticateLink(ClientIdentity peer, byte[] proof) {
        return peer.mayBeLink() ? users.links().authenticate(proof,
                () -> members.test(peer.channel().remoteAddress()), keepsOut(peer.channel())) : null;
    }

    /** Takes over what a node replies to BALSA USERS, if it is news. */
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

    /** What was denied lately. */
    public AclLog aclLog() {
        return aclLog;
    }

    /** A script of a client has called a command here: it is counted, and shown to monitors. Any thread. */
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

    /** A script was refused a command. */
    public void refusedToScript(Args args) {
        CommandEntry entry = commands.find(args);
        if (entry != null) {
            stats.refusedToScript(entry.index());
        }
    }

    /** Notes in ACL LOG what a script of a client was denied; the client may be gone. */
    public void denied(Denial.Reason reason, String object, String user, long clientId) {
        Client client = clients.find(clientId);
        denied(reason, "lua", object, user, client == null ? "" : client.info().strip());
    }

    /** Notes in ACL LOG, and counts, what somebody was denied. */
    public void denied(Denial.Reason reason, String context, String object, String user, String client) {
        stats.denied(reason);
        aclLog.add(reason, context, object, user, client);
    }

    public ClusterView view() {
        return view;
    }

    /** The commands known. */
    public CommandIndex commandIndex() {
        return commands;
    }

    /** How often a client of this process has had the scripts forgotten. */
    int scriptFlushes() {
        return scriptFlushes.get();
    }

    public void scriptsFlushed() {
        scriptFlushes.incrementAndGet();
    }

    public CommandIndex commands() {
        return commands;
    }

    /** Takes another command table, if it is another one; then commandstats begins anew. */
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
        return new CrossGroupRouter(new Router(mode, view, this::commands, settings), admin);
    }

    public ClientMemory clientMemory() {
        return clientMemory;
    }

    /** For the long requests of all ports that are of this kind. */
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

    /** Who hears how long commands took that are carried out here. */
    public CommandClock clock() {
        return clock;
    }

    public void clock(CommandClock hears) {
        clock = hears;
    }
}
