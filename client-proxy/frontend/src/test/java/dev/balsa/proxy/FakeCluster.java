package dev.balsa.proxy;

import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proto.slot.SlotRange;
import dev.balsa.proto.slot.Slots;
import dev.balsa.proxy.backend.Backend;
import dev.balsa.proxy.backend.ClusterView;
import dev.balsa.proxy.backend.Mode;
import dev.balsa.proxy.backend.Request;
import dev.balsa.proxy.backend.SlotMap;
import dev.balsa.proxy.connection.RespServer;
import dev.balsa.proxy.frontend.Frontend;
import dev.balsa.proxy.frontend.FrontendSettings;
import dev.balsa.proxy.pubsub.Broker;
import dev.balsa.proxy.tls.Tls;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A frontend backed by fake groups: a non-cluster port, a cluster port, and an admin handler that echoes its requests.
 */
public final class FakeCluster implements ClusterView, AutoCloseable {
    public final FrontendSettings settings = new FrontendSettings();
    public final List<FakeGroup> groups = new ArrayList<>();
    public final Frontend frontend;
    public final List<String> leaders = new ArrayList<>();
    /** If not null, all slots have moved, and this backend leads to their leaders. */
    public volatile @Nullable FakeGroup onward;
    /** Runs before each lookup of a backend. */
    public volatile Runnable beforeLookup = () -> {};

    private final EventLoopGroup loops = RespServer.newLoops(1);
    private volatile ClusterMap map;
    private volatile SlotMap slots;
    private final List<RespServer> servers = new ArrayList<>();

    public FakeCluster(int groupCount, @Nullable Random random) {
        this(groupCount, random, new Broker());
    }

    public FakeCluster(int groupCount, @Nullable Random random, Broker broker) {
        List<ClusterMap.Group> members = new ArrayList<>();
        int width = Slots.COUNT / groupCount;
        for (int i = 0; i < groupCount; i++) {
            int last = i == groupCount - 1 ? Slots.COUNT - 1 : (i + 1) * width - 1;
            members.add(new ClusterMap.Group(i + 1, List.of(new SlotRange(i * width, last)), List.of()));
            groups.add(new FakeGroup(random));
            leaders.add("here");
        }
        map = new ClusterMap(1, List.of(), members);
        slots = new SlotMap(map);
        frontend = new Frontend(settings, TestCommands.specs(), this, FakeCluster::admin, broker);
    }

    private static void admin(Request request, Args args) {
        RespWriter out = new RespWriter(64).protocol(request.protocol());
        out.simple("admin " + args);
        request.reply(out.array(), 0, out.length());
    }

    public int listen(Mode mode) throws IOException {
        return listen(mode, null);
    }

    public int listen(Mode mode, @Nullable Tls tls) throws IOException {
        RespServer server = RespServer.listen(
                frontend,
                mode,
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                loops,
                tls == null ? null : tls.accepting(mode == Mode.CLUSTER ? Tls.Port.CLUSTER : Tls.Port.CLIENTS));
        servers.add(server);
        return server.port();
    }

    public void assignAllSlots(int group) {
        slots = new SlotMap(_ -> group);
    }

    /** Moves all keys to the first group and removes the others, as soon as one of those gets a request. */
    public void shrinkAtNextRequest() {
        List<FakeGroup> others = groups.subList(1, groups.size());
        for (FakeGroup asked : others) {
            asked.refuse = (request, args) -> {
                others.forEach(other -> other.moveKeysTo(groups.getFirst()));
                SlotRange all = new SlotRange(0, Slots.COUNT - 1);
                map = new ClusterMap(2, List.of(), List.of(new ClusterMap.Group(1, List.of(all), List.of())));
                slots = new SlotMap(map);
                request.notExecuted(new Request.Refusal.NotLeader(""), args);
                return true;
            };
        }
    }

    public void assignSlots(SlotMap assignment) {
        slots = assignment;
    }

    public EventLoopGroup loops() {
        return loops;
    }

    @Override
    public ClusterMap map() {
        return map;
    }

    @Override
    public SlotMap slots() {
        return slots;
    }

    @Override
    public @Nullable Backend backend(int group) {
        beforeLookup.run();
        FakeGroup way = onward;
        return way == null ? groups.get(group - 1) : way;
    }

    @Override
    public boolean passesOn(int slot) {
        return onward != null;
    }

    @Override
    public @Nullable Backend local(int group) {
        FakeGroup replica = groups.get(group - 1);
        return leadsHere(group) || replica.lacksLeader ? replica : null;
    }

    @Override
    public boolean leadsHere(int group) {
        return leaders.get(group - 1).equals("here");
    }

    @Override
    public boolean isHere(String address) {
        return address.equals("here");
    }

    @Override
    public String leaderAddress(int group) {
        return leaders.get(group - 1);
    }

    @Override
    public void close() {
        servers.forEach(RespServer::close);
        frontend.clients().closeAll();
        loops.shutdownGracefully(0, 2, TimeUnit.SECONDS).awaitUninterruptibly(5, TimeUnit.SECONDS);
    }
}
