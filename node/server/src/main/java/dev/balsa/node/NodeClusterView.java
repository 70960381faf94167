package dev.balsa.node;

import dev.balsa.node.bootstrap.LocalMember;
import dev.balsa.node.cluster.LeaderTable;
import dev.balsa.node.command.Commands;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.command.CommandIndex;
import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.backend.Backend;
import dev.balsa.proxy.backend.ClusterView;
import dev.balsa.proxy.backend.ExtraWait;
import dev.balsa.proxy.backend.InternalRequest;
import dev.balsa.proxy.backend.LeaderSource;
import dev.balsa.proxy.backend.ReadQuorum;
import dev.balsa.proxy.backend.Request;
import dev.balsa.proxy.backend.Response;
import dev.balsa.proxy.backend.SlotMap;
import dev.balsa.proxy.config.Settings;
import dev.balsa.proxy.upstream.AtNodes;
import dev.balsa.proxy.upstream.UpstreamSettings;
import dev.balsa.proxy.upstream.Upstreams;
import io.netty.channel.EventLoop;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The cluster as a node's frontend sees it: local replicas are preferred, and other nodes are reached through their
 * cluster ports. Thread-safe.
 */
final class NodeClusterView implements ClusterView, LeaderSource {
    private final String nodeId;
    private final LeaderTable leaders;
    private final IntFunction<@Nullable Backend> local;
    private final EventLoop loop;
    private final Upstreams upstreams;
    private final AtNodes atNodes;
    private final RemoteGroups elsewhere;
    private final Map<Integer, Backend> remote = new ConcurrentHashMap<>();

    /**
     * @param local returns the local replica of a group
     * @param loop any event loop, for requests that this process originates
     */
    NodeClusterView(
            LocalMember identity,
            IntFunction<@Nullable Backend> local,
            UpstreamSettings links,
            Settings settings,
            EventLoop loop) {
        this.nodeId = identity.nodeId();
        this.leaders = identity.leaders();
        this.local = local;
        this.loop = loop;
        this.upstreams = new Upstreams(links, this);
        upstreams.follow(settings);
        this.atNodes = new AtNodes(upstreams);
        this.elsewhere = new RemoteGroups(nodeId, leaders, (address, question) -> ask(loop, address, question), loop);
    }

    @Override
    public ExtraWait extraWait() {
        return upstreams.extraWait();
    }

    @Override
    public ClusterMap map() {
        return leaders.map();
    }

    @Override
    public SlotMap slots() {
        return leaders.owners().actual();
    }

    @Override
    public boolean passesOn(int slot) {
        SlotMap published = leaders.owners().published();
        SlotMap actual = leaders.owners().actual();
        return published != actual
                && published.groupOf(slot) != actual.groupOf(slot)
                && leadsHere(published.groupOf(slot));
    }

    @Override
    public @Nullable Backend backend(int group) {
        Backend here = local.apply(group);
        boolean leads = leaders.map().nodes().size() == 1 || leadsHere(group) && !upstreams.holds(group);
        if (here != null && leads) {
            return here;
        }
        Backend known = remote.get(group);
        return known != null || leaders.map().group(group) == null
                ? known
                : remote.computeIfAbsent(group, upstreams::group);
    }

    @Override
    public @Nullable Backend local(int group) {
        return local.apply(group);
    }

    @Override
    public boolean leadsHere(int group) {
        ClusterMap.Node leader = leaders.leader(group);
        return leader != null && leader.id().equals(nodeId);
    }

    @Override
    public boolean isHere(String address) {
        ClusterMap.Node own = leaders.lastKnown(nodeId);
        return own != null && own.clusterAddress().equals(address);
    }

    @Override
    public String leaderAddress(int group) {
        ClusterMap.Node leader = leaders.leader(group);
        return leader == null ? "" : leader.clusterAddress();
    }

    @Override
    public ReadQuorum.Witness witness(int group) {
        Backend here = local.apply(group);
        return here == null ? ReadQuorum.Witness.NONE : here.readQuorum().witness();
    }

    /** Returns the tracker for groups without a local replica. Local replicas learn their leaders from Raft. */
    RemoteGroups elsewhere() {
        return elsewhere;
    }

    @Override
    public void moved(int group, String address) {
        elsewhere.wanted(group, "");
    }

    @Override
    public void slotsDiffer(String address) {
        elsewhere.slotsDiffer(address);
    }

    @Override
    public void suspect(int group, String address) {
        elsewhere.wanted(group, address);
    }

    /** Sends a query to another node; see {@link Upstreams#ask}. */
    CompletableFuture<byte[]> ask(EventLoop loop, String address, Args question) {
        return upstreams.ask(loop, address, question);
    }

    /** Like {@link #ask}, without backoff. */
    CompletableFuture<byte[]> askNow(EventLoop loop, String address, Args question) {
        return upstreams.askNow(loop, address, question);
    }

    /** Like {@link #ask}, for a command that may be slow. */
    CompletableFuture<byte[]> command(EventLoop loop, String address, Args command) {
        return upstreams.command(loop, address, command, 2);
    }

    /** Sends a controller's command to the leader of a group. */
    void send(int group, Args command, Consumer<Response> then) {
        Backend backend = backend(group);
        if (backend == null) {
            then.accept(new Response.Refused(new Request.Refusal.Unavailable("there is no group " + group), command));
        } else {
            CommandSpec spec =
                    Objects.requireNonNull(Commands.TABLE.find(command)).spec();
            loop.execute(() -> backend.submit(new InternalRequest(spec, loop, then), command));
        }
    }

    /** Answers BALSA AT. */
    void at(Request request, Args args, CommandIndex commands) {
        atNodes.answer(request, args, map(), commands);
    }

    /** Returns the cluster addresses of the other nodes. */
    List<String> others() {
        return leaders.map().nodes().stream()
                .filter(node -> !node.id().equals(nodeId) && node.clusterPort() != 0)
                .map(ClusterMap.Node::clusterAddress)
                .toList();
    }

    void close() {
        upstreams.close();
    }
}
