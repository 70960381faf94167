package dev.balsa.proxy;

import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.cluster.ClusterMapCodec;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.proxy.backend.Backend;
import dev.balsa.proxy.backend.ClusterView;
import dev.balsa.proxy.backend.ExtraWait;
import dev.balsa.proxy.backend.LeaderSource;
import dev.balsa.proxy.backend.SlotMap;
import dev.balsa.proxy.task.BackgroundFailures;
import dev.balsa.proxy.upstream.UpstreamSettings;
import dev.balsa.proxy.upstream.Upstreams;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A proxy's view of the cluster: the cluster map, fetched with {@code BALSA MAP}, and the group leaders, learned from
 * MOVED and {@code CLUSTER SLOTS}.
 *
 * <p>Thread-safe: the view is replaced as a whole, and all queries run on one event loop.
 */
final class Topology implements ClusterView, LeaderSource {
    private static final Logger log = LoggerFactory.getLogger(Topology.class);
    private static final int REFRESH_MILLIS = 1_000;
    /** The polling interval while a leader is unknown. */
    private static final int REFRESH_DELAY_MILLIS = 25;

    private static final int PLACING_MILLIS = 2;
    private static final int ASK_TIMEOUT_MILLIS = 1_000;
    private static final int ASKED_MAX = 9;

    private final List<String> seeds;
    private final EventLoop loop;
    private final Upstreams upstreams;
    private final AtomicBoolean asking = new AtomicBoolean();
    private final AtomicBoolean placing = new AtomicBoolean();
    /** Whether the last request for the map was answered. */
    private final AtomicBoolean answered = new AtomicBoolean();

    private final ExtraWaitQuery extraWaitQuery = new ExtraWaitQuery(this);
    private final AtomicInteger refreshes = new AtomicInteger();
    private volatile @Nullable Future<?> refreshing;
    private volatile boolean stopped;
    private volatile Known known = new Known(ClusterMap.EMPTY);

    /** A cluster map and the leaders of its groups. Only the leaders and the slots are mutable. */
    private final class Known {
        final ClusterMap map;
        /** Newer than the map during a slot migration. */
        volatile SlotMap slots;

        ClusterMap placed;
        final AtomicReferenceArray<String> leaders;
        /** The leaders last logged. Avoids repeated log lines while nodes report a leader that is down. */
        final AtomicReferenceArray<String> logged;

        final @Nullable Backend[] backends;

        Known(ClusterMap map) {
            this.map = map;
            slots = new SlotMap(map);
            placed = map;
            int ids = 0;
            for (ClusterMap.Group group : map.groups()) {
                ids = Math.max(ids, group.id() + 1);
            }
            leaders = new AtomicReferenceArray<>(ids);
            logged = new AtomicReferenceArray<>(ids);
            backends = new @Nullable Backend[ids];
            for (ClusterMap.Group group : map.groups()) {
                leaders.set(group.id(), "");
                backends[group.id()] = upstreams.group(group.id());
            }
        }

        boolean has(int group) {
            return group >= 0 && group < backends.length && backends[group] != null;
        }
    }

    Topology(List<String> seeds, UpstreamSettings settings, EventLoop loop) {
        this.seeds = seeds;
        this.loop = loop;
        this.upstreams = new Upstreams(settings, this);
    }

    @Override
    public boolean isNode() {
        return false;
    }

    @Override
    public ExtraWait extraWait() {
        return upstreams.extraWait();
    }

    Upstreams upstreams() {
        return upstreams;
    }

    EventLoop loop() {
        return loop;
    }

    void start() {
        refreshing = loop.scheduleWithFixedDelay(
                BackgroundFailures.guarded("topology refresh", () -> {
                    var _ = refresh();
                    extraWaitQuery.run();
                }),
                0,
                REFRESH_MILLIS,
                TimeUnit.MILLISECONDS);
    }

    /** Stops refreshing and closes the links. */
    void stop() {
        Future<?> started = refreshing;
        if (started != null) {
            started.cancel(false);
        }
        stopped = true;
        upstreams.close();
    }

    /** The cluster addresses of the nodes, or the seeds until the map is known. */
    List<String> addresses() {
        List<String> all = known.map.nodes().stream()
                .map(ClusterMap.Node::clusterAddress)
                .distinct()
                .toList();
        return all.isEmpty() ? seeds : all;
    }

    /** Tries the nodes in turn until one replies without an error. */
    CompletableFuture<byte[]> askAny(Args args) {
        return askAny(addresses().getFirst(), args);
    }

    private CompletableFuture<byte[]> askAny(String first, Args args) {
        return askFrom(
                Stream.of(List.of(first), addresses(), seeds)
                        .flatMap(List::stream)
                        .distinct()
                        .toList(),
                0,
                args);
    }

    private CompletableFuture<byte[]> askFrom(List<String> nodes, int i, Args args) {
        if (i == nodes.size()) {
            return CompletableFuture.failedFuture(new IOException("none of " + nodes + " replied to " + args));
        }
        return ask(nodes.get(i), args)
                .thenCompose(bytes -> bytes[0] == '-'
                        ? CompletableFuture.<byte[]>failedFuture(new IOException(nodes.get(i) + " rejected " + args))
                        : CompletableFuture.completedFuture(bytes))
                .exceptionallyCompose(_ -> askFrom(nodes, i + 1, args));
    }

    CompletableFuture<byte[]> ask(String address, Args args) {
        return upstreams.ask(loop, address, args).orTimeout(ASK_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    }

    // -- refresh ------------------------------------------------------------------------------------------------

    /** Fetches the map, then the leaders. Always completes, even if the map is still unknown. */
    CompletableFuture<Void> refresh() {
        // Round robin, because a removed or partitioned node keeps replying with its outdated map.
        List<String> nodes = addresses();
        return refreshFrom(nodes.get(Math.floorMod(refreshes.getAndIncrement(), nodes.size())));
    }

    private CompletableFuture<Void> refreshFrom(String first) {
        return askAny(first, InternalCommand.MAP.args())
                .handle((bytes, failure) -> {
                    if (failure != null) {
                        logFailedRefresh(failure);
                    } else {
                        answered.set(true);
                        take(bytes);
                    }
                    return bytes;
                })
                .thenCompose(_ -> refreshLeaders());
    }

    private void logFailedRefresh(Throwable failure) {
        if (answered.getAndSet(false) && !stopped) {
            log.warn(
                    "none of the nodes {} returns the cluster map; if all of them were replaced, restart the proxy with"
                            + " current seeds",
                    addresses());
        } else {
            log.debug("cannot fetch the cluster map: {}", failure.getMessage());
        }
    }

    private void take(byte[] reply) {
        try {
            if (RespReply.parse(reply) instanceof RespReply.Bulk bulk) {
                ClusterMap map = ClusterMapCodec.decode(bulk.bytes());
                synchronized (this) {
                    if (map.epoch() > known.map.epoch()
                            || (known.map.groups().isEmpty() && !map.groups().isEmpty())) {
                        log.info(
                                "cluster map {}: {} nodes, {} groups",
                                map.epoch(),
                                map.nodes().size(),
                                map.groups().size());
                        Known before = known;
                        Known next = new Known(map);
                        map.groups().stream()
                                .map(ClusterMap.Group::id)
                                .filter(before::has)
                                .forEach(group -> next.leaders.set(group, before.leaders.get(group)));
                        known = next;
                    }
                }
            }
        } catch (IllegalArgumentException e) {
            log.warn("cannot parse the cluster map received from a node: {}", e.getMessage());
        }
    }

    /** Completes when a majority has replied or all requests have ended, so that a hung node causes no delay. */
    private CompletableFuture<Void> refreshLeaders() {
        List<String> all = addresses();
        List<String> nodes = all.subList(0, Math.min(all.size(), ASKED_MAX));
        LeaderVotes votes = new LeaderVotes();
        CompletableFuture<Void> enough = new CompletableFuture<>();
        AtomicInteger left = new AtomicInteger(nodes.size());
        for (String node : nodes) {
            var _ = ask(node, Args.of("CLUSTER", "SLOTS")).whenComplete((bytes, failure) -> {
                if (failure == null) {
                    votes.add(node, bytes);
                }
                boolean last = left.decrementAndGet() == 0;
                if (last || votes.voters() > nodes.size() / 2) {
                    elect(votes);
                    enough.complete(null);
                }
            });
        }
        return enough;
    }

    private void elect(LeaderVotes votes) {
        Known now = known;
        for (ClusterMap.Group group : now.map.groups()) {
            if (!group.slots().isEmpty()) {
                String leader = votes.leaderOf(group.slots().getFirst().first());
                if (!leader.isEmpty()) {
                    lead(now, group.id(), leader);
                }
            } else if (now.leaders.get(group.id()).isEmpty() && !group.members().isEmpty()) {
                // CLUSTER SLOTS omits a group that has no slots in the map yet; any member redirects to the leader.
                List<String> members = group.members();
                ClusterMap.Node any =
                        now.map.node(members.get(ThreadLocalRandom.current().nextInt(members.size())));
                now.leaders.set(group.id(), any == null ? "" : any.clusterAddress());
            }
        }
    }

    private static void lead(Known now, int group, String address) {
        now.leaders.set(group, address);
        if (!address.equals(now.logged.getAndSet(group, address))) {
            log.info("group {}: leader is {}", group, address);
        }
    }

    @Override
    public void slotsDiffer(String address) {
        if (!stopped && placing.compareAndSet(false, true)) {
            var _ = ask(address, InternalCommand.MAP.args("NOW"))
                    .thenCompose(reply -> place(address, reply))
                    .whenComplete((_, _) -> {
                        var _ = loop.schedule(() -> placing.set(false), PLACING_MILLIS, TimeUnit.MILLISECONDS);
                    });
        }
    }

    /** Adopts the slot ownership that a node reports. A node of an older release replies with an error. */
    private synchronized CompletableFuture<Void> place(String address, byte[] reply) {
        Known now = known;
        if (RespReply.parse(reply) instanceof RespReply.Bulk bulk) {
            ClusterMap placed = ClusterMapCodec.decode(bulk.bytes());
            if (placed.epoch() > now.map.epoch()) {
                return refreshFrom(address);
            }
            if (placed.epoch() == now.map.epoch() && !placed.groups().equals(now.placed.groups())) {
                now.placed = placed;
                now.slots = new SlotMap(placed);
            }
        }
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public void moved(int group, String address) {
        Known now = known;
        if (now.has(group)) {
            lead(now, group, address);
        }
    }

    @Override
    public void suspect(int group, String address) {
        Known now = known;
        if (now.has(group)) {
            String leader = now.leaders.get(group);
            if (!address.isEmpty() && leader.equals(address)) {
                // Do not overwrite a leader that another thread has learned in the meantime.
                now.leaders.compareAndSet(group, leader, "");
            }
            refreshSoon();
        }
    }

    private void refreshSoon() {
        if (!stopped && !loop.isShuttingDown() && asking.compareAndSet(false, true)) {
            var _ = loop.schedule(this::hurried, REFRESH_DELAY_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void hurried() {
        var _ = refreshLeaders().whenComplete((_, _) -> asking.set(false));
    }

    // -- ClusterView --------------------------------------------------------------------------------------------

    @Override
    public ClusterMap map() {
        return known.map;
    }

    @Override
    public SlotMap slots() {
        return known.slots;
    }

    @Override
    public @Nullable Backend backend(int group) {
        Known now = known;
        return now.has(group) ? now.backends[group] : null;
    }

    @Override
    public @Nullable Backend local(int group) {
        return null;
    }

    @Override
    public boolean leadsHere(int group) {
        return false;
    }

    @Override
    public String leaderAddress(int group) {
        Known now = known;
        return now.has(group) ? now.leaders.get(group) : "";
    }

    static String text(RespReply reply) {
        return switch (reply) {
            case RespReply.Bulk bulk -> new String(bulk.bytes(), StandardCharsets.UTF_8);
            case RespReply.Simple simple -> simple.text();
            default -> "";
        };
    }
}
