package dev.balsa.node.membership;

import dev.balsa.node.bootstrap.LocalMember;
import dev.balsa.node.bootstrap.StartMap;
import dev.balsa.node.client.ThreadScheduler;
import dev.balsa.node.cluster.LeaderTable;
import dev.balsa.node.cluster.MetadataMessages;
import dev.balsa.node.controller.Controller;
import dev.balsa.node.controller.MetadataStore;
import dev.balsa.node.controller.NodeStatusClient;
import dev.balsa.node.replica.Replica;
import dev.balsa.node.replica.ReplicaRegistry;
import dev.balsa.node.state.metadata.ClusterMetadata;
import dev.balsa.node.state.metadata.SharedMap;
import dev.balsa.node.status.ReplicaStatus;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.cluster.ClusterMapCodec;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespReply;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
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
 * Reconciles Raft membership with the cluster map in the groups that this node leads. A node that has been removed from
 * the map transfers its leaderships and stops, and a node whose address has changed updates the map.
 */
public final class MembershipReconciler implements Controller {
    private static final Logger LOG = LoggerFactory.getLogger(MembershipReconciler.class);
    /** Longer than any election. A node that has no leader for this long may have been removed while it was down. */
    private static final int ROUNDS_WITHOUT_LEADER = 10;

    /** A new node enters the map before it opens its ports, so adding it fails at first. */
    private static final long STARTUP_MILLIS = 30_000;

    private static final CompletableFuture<Void> DONE = CompletableFuture.allOf();

    private final LocalMember identity;
    private final ClusterMap.Node self;
    private final ReplicaRegistry groups;
    private final MetadataStore metadata;
    private final Path directory;
    private final Executor background;
    private final Others others;
    private volatile @Nullable ClusterMap shared;
    private int alone;
    private long seenEpoch;
    private long seenMillis;
    /**
     * The callbacks into the rest of the node.
     *
     * @param ask sends a command to a cluster address
     * @param left called when this node has left the cluster
     */
    public record Others(
            BiFunction<String, Args, CompletableFuture<byte[]>> ask, NodeStatusClient nodes, Runnable left) {}

    /**
     * Starts watching the cluster map.
     *
     * @param directory the directory in which the map is saved for the next start
     */
    public MembershipReconciler(
            LocalMember identity,
            ReplicaRegistry groups,
            MetadataStore metadata,
            Path directory,
            Executor background,
            Others others) {
        this.identity = identity;
        this.self = Objects.requireNonNull(identity.map().node(identity.nodeId()));
        this.groups = groups;
        this.metadata = metadata;
        this.directory = directory;
        this.background = background;
        this.others = others;
        if (identity.map().epoch() > 1) {
            setDesiredMembers(identity.map());
        }
        metadata.watch(ClusterMetadata::map, SharedMap::epoch, this::take);
    }

    private void take(SharedMap changed) {
        ClusterMap map = ClusterMapCodec.decode(changed.bytes());
        shared = map;
        take(map);
    }

    private void take(ClusterMap map) {
        LeaderTable leaders = identity.leaders();
        // A log replay also delivers older maps.
        if (map.epoch() > leaders.map().epoch()) {
            LOG.info("cluster map {}: {} nodes", map.epoch(), map.nodes().size());
            leaders.take(map);
            setDesiredMembers(map);
            // A node whose saved map lacks it refuses to start, so such a map is saved only on release.
            boolean listsThisNode = map.node(self.id()) != null;
            if (listsThisNode) {
                background.execute(() -> keep(map));
            }
        }
    }

    private void setDesiredMembers(ClusterMap map) {
        for (Replica group : groups) {
            group.raft().setDesiredMembers(desired(map, group));
        }
    }

    /** Returns the desired members of a group, as node IDs by Raft address. */
    private static Map<String, String> desired(ClusterMap map, Replica group) {
        ClusterMap.Group row = map.group(group.id());
        return row == null
                ? Map.of()
                : map.nodes().stream()
                        .filter(node -> row.members().contains(node.id()))
                        .collect(Collectors.toMap(ClusterMap.Node::raftAddress, ClusterMap.Node::id, (id, _) -> id));
    }

    private void keep(ClusterMap map) {
        try {
            StartMap.keep(directory, map);
        } catch (IOException e) {
            LOG.warn("cannot save the cluster map in {}: {}", directory, e.getMessage());
        }
    }

    @Override
    public List<Step> reconcile(long nowMillis) {
        ClusterMap map = identity.map();
        // A group that this node is leaving may have stopped replicating to it.
        boolean led = groups.stream()
                .allMatch(group -> group.raft().leadership().leader() != null
                        || map.node(identity.nodeId()) != null
                                && !desired(map, group).containsValue(identity.nodeId()));
        alone = led ? 0 : alone + 1;
        if (map.epoch() != seenEpoch) {
            seenEpoch = map.epoch();
            seenMillis = nowMillis;
        }
        boolean recent = nowMillis - seenMillis < STARTUP_MILLIS;
        return List.of(new Step(
                "membership change",
                () -> !recent
                        ? step(map)
                        : step(map).handle((_, failure) -> {
                            if (failure != null) {
                                LOG.debug("membership change failed, will retry: {}", failure.toString());
                            }
                            return true;
                        })));
    }

    private CompletableFuture<?> step(ClusterMap map) {
        if (map.node(identity.nodeId()) == null) {
            return leave(map);
        }
        if (alone > ROUNDS_WITHOUT_LEADER) {
            return askAround(map).handle((_, _) -> true); // The other nodes may simply be down.
        }
        return map.epoch() > 1 ? CompletableFuture.allOf(publishOwnAddress(), followMap(map)) : DONE;
    }

    private CompletableFuture<?> followMap(ClusterMap map) {
        setDesiredMembers(map); // For the replicas that have been opened since the map arrived.
        for (Replica group : groups) {
            if (group.isLeader() && !group.raft().hasDesiredMembers()) {
                // The local metadata may be stale.
                return metadata.replica()
                        .newest(state -> state.cluster().map().epoch())
                        .thenCompose(epoch ->
                                epoch > map.epoch() ? DONE : group.raft().changeMembers());
            }
        }
        return DONE;
    }

    /** Updates the map if it lists a different address or different ports for this node. */
    private CompletableFuture<?> publishOwnAddress() {
        ClusterMap map = shared;
        ClusterMap.Node line = map == null ? null : map.node(self.id());
        ClusterMap.Node leader = identity.leaders().leader(ReplicaRegistry.METADATA_GROUP);
        return map != null && line != null && !line.equals(self) && leader != null ? enter(map, leader) : DONE;
    }

    /** Writes this node's entry into the map, unless the map has changed (compare-and-set). */
    private CompletableFuture<byte[]> enter(ClusterMap map, ClusterMap.Node leader) {
        return others.ask.apply(
                leader.clusterAddress(), InternalCommand.GROUP.args(0, MetadataMessages.setMap(map.with(self))));
    }

    /**
     * Asks another node for a newer map. This node may have been removed, or the others may have moved, while it was
     * down. It may also have been meant to bootstrap a cluster that the others have formed without it.
     */
    private CompletableFuture<?> askAround(ClusterMap map) {
        List<ClusterMap.Node> nodes = map.nodes().stream()
                .filter(node -> !node.id().equals(self.id()))
                .toList();
        if (nodes.isEmpty()) {
            return DONE;
        }
        ClusterMap.Node asked = nodes.get(alone % nodes.size());
        return others.ask
                .apply(asked.clusterAddress(), InternalCommand.MAP.args())
                .thenCompose(reply -> {
                    ClusterMap reported = RespReply.parse(reply) instanceof RespReply.Bulk bulk
                            ? ClusterMapCodec.decode(bulk.bytes())
                            : ClusterMap.EMPTY;
                    // The address may belong to a different cluster by now.
                    boolean known = reported.node(asked.id()) != null;
                    if (known && reported.node(self.id()) == null && isNew()) {
                        return enter(reported, asked);
                    }
                    if (known) {
                        take(reported);
                    }
                    return CompletableFuture.completedFuture(reply);
                });
    }

    /** Returns whether no local replica has ever been a member of its group. */
    private boolean isNew() {
        return groups.stream().allMatch(group -> group.raft().status().role().equals("waiting"));
    }

    /** The metadata group may have removed this node already, so the map can be stale, and cannot be checked. */
    private CompletableFuture<?> leave(ClusterMap map) {
        setDesiredMembers(map);
        CompletableFuture<?> step = DONE;
        boolean needed = false;
        for (Replica group : groups) {
            needed |= group.raft().peers().contains(self.raftAddress())
                    && (alone < ROUNDS_WITHOUT_LEADER
                            || group.raft().leadership().leader() != null);
            if (group.isLeader()) {
                String next = group.successor(desired(map, group)::containsKey);
                step = next != null
                        ? group.transferLeadership(next)
                        : DONE.thenCompose(_ -> group.raft().changeMembers());
            }
        }
        if (!needed) {
            step = CompletableFuture.allOf(step, ThreadScheduler.VIRTUAL.start(() -> stopIfReleased(map)));
        }
        return alone > ROUNDS_WITHOUT_LEADER && !isNew() ? CompletableFuture.allOf(step, askAround(map)) : step;
    }

    /** A removal may commit only with this node's vote. Only the leader knows when it has committed. */
    private void stopIfReleased(ClusterMap map) throws IOException, InterruptedException {
        for (Replica group : groups) {
            if (map.group(group.id()) != null
                    && needsThisVote(group, map)
                    && others.nodes.status(map.nodes()).values().stream()
                            .flatMap(status -> status.replica(group.id()).stream())
                            .noneMatch(this::leadsWithoutThisNode)) {
                throw new IOException(
                        "this node was removed, but no leader of group " + group.id() + " confirms that yet");
            }
        }
        CompletableFuture.runAsync(() -> keep(map), background).join();
        LOG.info("this node has left its cluster and is stopping; the data in {} is no longer needed", directory);
        others.left.run();
    }

    /** Returns whether the members that stay in the cluster are no quorum, because the others stop as this one does. */
    private boolean needsThisVote(Replica group, ClusterMap map) {
        var members = new HashSet<>(group.raft().peers());
        if (members.isEmpty()) {
            return false;
        }
        members.add(self.raftAddress()); // The members omit this node once its removal begins.
        long staying = map.nodes().stream()
                .filter(node -> members.contains(node.raftAddress()))
                .count();
        return staying <= members.size() / 2;
    }

    private boolean leadsWithoutThisNode(ReplicaStatus replica) {
        return replica.isLeader()
                && !replica.members().contains(self.id())
                && !replica.members().contains(self.raftAddress())
                && replica.follower(self.id()).isEmpty()
                && replica.follower(self.raftAddress()).isEmpty();
    }
}
