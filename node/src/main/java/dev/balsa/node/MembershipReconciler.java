package dev.balsa.node;

import dev.balsa.node.cluster.LeaderTable;
import dev.balsa.node.cluster.StartMap;
import dev.balsa.node.replica.HostedGroup;
import dev.balsa.node.state.metadata.SharedMap;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.cluster.ClusterMapCodec;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespReply;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the cluster's map, which the first group keeps: who leads a group brings its members in line with it. A node
 * that is not in the map any more hands over what it leads, and ends when the groups go on without it. One that has
 * moved says so there.
 *
 * <p>{@link #reconcile} is called by one thread; the map comes on the first group's loop.
 */
final class MembershipReconciler {
    private static final Logger LOG = LoggerFactory.getLogger(MembershipReconciler.class);
    /** Longer than any election: who hears of no leader for so many looks may have been removed while it was away. */
    private static final int LOOKS_ALONE = 10;

    private final NodeView.Identity identity;
    private final ClusterMap.Node self;
    private final List<HostedGroup> groups;
    private final HostedGroup mapKeeper;
    private final Path directory;
    private final Executor background;
    private final Others others;
    private CompletableFuture<?> step = CompletableFuture.completedFuture(null);
    private volatile @Nullable ClusterMap shared;
    private int alone;
    private String told = "";

    /**
     * What lies outside.
     *
     * @param ask sends a command to a cluster address
     * @param left called when this node is needed no longer
     */
    record Others(BiFunction<String, Args, CompletableFuture<byte[]>> ask, Runnable left) {}

    /**
     * Begins to follow.
     *
     * @param directory keeps the map for the next start
     */
    MembershipReconciler(NodeView.Identity identity, List<HostedGroup> groups, Path directory, Executor background,
            Others others) {
        this.identity = identity;
        this.self = Objects.requireNonNull(identity.map().node(identity.nodeId()));
        this.groups = groups;
        this.mapKeeper = groups.stream().filter(group -> group.spec().id() == 0).findFirst().orElseThrow();
        this.directory = directory;
        this.background = background;
        this.others = others;
        if (identity.map().epoch() > 1) {
            setDesiredMembers(identity.map());
        }
        mapKeeper.onMap(this::take);
    }

    private void take(SharedMap changed) {
        ClusterMap map = ClusterMapCodec.decode(changed.bytes());
        shared = map;
        take(map);
    }

    private void take(ClusterMap map) {
        LeaderTable leaders = identity.leaders();
        // While the log is replayed, older ones come by.
        if (map.epoch() > leaders.map().epoch()) {
            LOG.info("cluster map {}: {} nodes", map.epoch(), map.nodes().size());
            leaders.take(map);
            setDesiredMembers(map);
            background.execute(() -> keep(map));
        }
    }

    private void setDesiredMembers(ClusterMap map) {
        for (HostedGroup group : groups) {
            group.raft().setDesiredMembers(desired(map, group));
        }
    }

    /** Ids by address. */
    private static Map<String, String> desired(ClusterMap map, HostedGroup group) {
        ClusterMap.Group row = map.group(group.spec().id());
        return row == null ? Map.of() : map.nodes().stream()
                .filter(node -> row.members().contains(node.id()))
                .collect(Collectors.toMap(ClusterMap.Node::raftAddress, ClusterMap.Node::id, (id, _) -> id));
    }

    private void keep(ClusterMap map) {
        try {
            StartMap.keep(directory, map);
        } catch (IOException e) {
            LOG.warn("the map cannot be written to {}: {}", directory, e.getMessage());
        }
    }

    /** Takes the next step, if there is one. Called about once a second. */
    void reconcile() {
        ClusterMap map = identity.map();
        // One that this node is to leave may have done so, and tells it nothing any more.
        boolean led = groups.stream().allMatch(group -> group.raft().leadership().leader() != null
                || map.node(identity.nodeId()) != null && !desired(map, group).containsValue(identity.nodeId()));
        alone = led ? 0 : alone + 1;
        if (!step.isDone()) {
            return;
        }
        if (map.node(identity.nodeId()) == null) {
            leave(map);
        } else if (alone > LOOKS_ALONE) {
            step = askAround(map);
        } else if (map.epoch() > 1) {
            publishOwnAddress();
            followMap(map);
        }
    }

    private void followMap(ClusterMap map) {
        // Those that have been opened since do not know it yet.
        setDesiredMembers(map);
        for (HostedGroup group : groups) {
            if (group.raft().leadership().isLeader() && !group.raft().hasDesiredMembers()) {
                // The replica of the first group here may be behind, and the map an old one.
                step = mapKeeper.newestMap()
                        .thenCompose(newest -> newest.epoch() > map.epoch()
                                ? CompletableFuture.completedFuture(null) : group.raft().changeMembers())
                        .whenComplete((_, failure) -> report(group, failure));
                return;
            }
        }
    }

    private synchronized void report(HostedGroup group, @Nullable Throwable failure) {
        String what = failure == null ? "" : String.valueOf(failure.getMessage());
        if (!what.equals(told) && !what.isEmpty()) {
            LOG.warn("group {}: its members are not yet as the map has them, and it is tried again: {}",
                    group.slots().name(), what);
        }
        told = what;
    }

    /** This node has other ports, or another address, than the map says. */
    private void publishOwnAddress() {
        ClusterMap map = shared;
        ClusterMap.Node line = map == null ? null : map.node(self.id());
        ClusterMap.Node leader = identity.leaders().leader(mapKeeper.spec().id());
        if (map != null && line != null && !line.equals(self) && leader != null) {
            step = enter(map, leader);
        }
    }

    /** Has this node's line written into the map, unless somebody else changes it now; only a leader does it. */
    private CompletableFuture<byte[]> enter(ClusterMap map, ClusterMap.Node leader) {
        return others.ask.apply(leader.clusterAddress(), Args.of(
                bytes("BALSA"), bytes("GROUP"), bytes("0"), bytes("BALSA"), bytes("SETMAP"),
                ClusterMapCodec.encode(map.with(self).next())));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    /**
     * It may have been removed, or all others have moved, while it was away: somebody has a newer map. Or it wanted to
     * found a cluster with others, who have one already that does not know it.
     */
    private CompletableFuture<?> askAround(ClusterMap map) {
        List<ClusterMap.Node> nodes = map.nodes().stream().filter(node -> !node.id().equals(self.id())).toList();
        if (nodes.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        ClusterMap.Node asked = nodes.get(alone % nodes.size());
        return others.ask.apply(asked.clusterAddress(), Args.of("BALSA", "MAP")).thenCompose(reply -> {
            ClusterMap heard = RespReply.parse(reply) instanceof RespReply.Bulk bulk
                    ? ClusterMapCodec.decode(bulk.bytes()) : ClusterMap.EMPTY;
            // Another cluster may be there by now.
            boolean known = heard.node(asked.id()) != null;
            if (known && heard.node(self.id()) == null && isNew()) {
                return enter(heard, asked);
            }
            if (known) {
                take(heard);
            }
            return CompletableFuture.completedFuture(reply);
        });
    }

    /** Whether no replica here was ever a member. */
    private boolean isNew() {
        return groups.stream().allMatch(group -> group.raft().status().role().equals("waiting"));
    }

    private void leave(ClusterMap map) {
        boolean needed = false;
        for (HostedGroup group : groups) {
            needed |= group.raft().peers().contains(self.raftAddress()) && alone < LOOKS_ALONE;
            Map<String, String> desired = desired(map, group);
            String next = group.raft().leadership().isLeader() ? group.successor(desired::containsKey) : null;
            if (next != null) {
                step = group.transferLeadership(next);
            } else if (group.raft().leadership().isLeader()) {
                // Nobody who could take over is a member yet.
                followMap(map);
            }
        }
        if (!needed) {
            LOG.info("this node has left its cluster and stops; what is in {} is not needed any more", directory);
            others.left.run();
        }
    }
}
