package dev.balsa.node.controller;

import dev.balsa.node.cluster.Placement;
import dev.balsa.node.state.metadata.ClusterMetadata;
import dev.balsa.node.state.metadata.PlacementPolicy;
import dev.balsa.node.status.NodeStatus;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.raft.GroupStatus;
import dev.balsa.raft.RaftGroup;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Assigns replicas to nodes as {@link Placement} computes, when nodes join, leave or stay unreachable. The controller
 * is needed only if some nodes lack some groups. It runs on the leader of the metadata group, of which all nodes are
 * members; the leaders of the other groups follow the map.
 */
public final class PlacementController implements Controller {
    private static final Logger LOG = LoggerFactory.getLogger(PlacementController.class);
    private static final int ROUNDS_BETWEEN = 3;

    private final MetadataStore metadata;
    private final ClusterClient cluster;
    private final NodeStatusClient nodes;
    private final LongSupplier timeoutSeconds;
    /** The time since which a node has not answered the leader of the metadata group, by node id. */
    private final Map<String, Long> unreachableSince = new ConcurrentHashMap<>();

    private volatile String reportedFull = "";
    private int rounds;

    /** @param timeoutSeconds the time after which an unreachable node's replicas are reassigned; 0: never */
    public PlacementController(MetadataStore metadata, NodeStatusClient nodes, LongSupplier timeoutSeconds) {
        this.metadata = metadata;
        this.cluster = metadata.cluster();
        this.nodes = nodes;
        this.timeoutSeconds = timeoutSeconds;
    }

    @Override
    public List<Step> reconcile(long nowMillis) {
        if (metadata.cached().groups().policy().spread().isAll() || !metadata.isLeader()) {
            unreachableSince.clear();
            return List.of();
        }
        noteUnreachable(metadata.replica().raft(), nowMillis);
        return rounds++ % ROUNDS_BETWEEN != 0
                ? List.of()
                : List.of(cluster.scheduler().step("replica placement", () -> step(metadata.read(), nowMillis)));
    }

    private void noteUnreachable(RaftGroup log, long nowMillis) {
        List<String> alive = log.status().followers().stream()
                .filter(GroupStatus.Follower::alive)
                .map(GroupStatus.Follower::peer)
                .toList();
        for (ClusterMap.Node node : cluster.leaders().map().nodes()) {
            if (alive.contains(node.raftAddress())
                    || node.raftAddress().equals(log.leadership().leader())) {
                unreachableSince.remove(node.id());
            } else {
                unreachableSince.putIfAbsent(node.id(), nowMillis);
            }
        }
    }

    private void step(ClusterMetadata state, long nowMillis) throws IOException, InterruptedException {
        PlacementPolicy.Spread desired = state.groups().policy().spread();
        boolean off = state.groups().policy().balance() == PlacementPolicy.Balance.OFF;
        if (desired.isAll() || off || !state.groups().isDone()) {
            return;
        }
        ClusterMap map = metadata.map(state);
        Map<String, String> zones = nodes.zones(map);
        Map<String, String> able = Placement.zones(map, zones, node -> !isLost(node, nowMillis));
        if (able.size() < desired.replicas()) {
            // Too few live nodes remain to replace the unreachable ones.
            able = Placement.zones(map, zones);
        }
        List<ClusterMap.Group> placed = Placement.of(map, desired, able);
        if (!placed.equals(map.groups()) && fits(map, placed) && metadata.compareAndSetMap(map.withGroups(placed))) {
            placed.stream()
                    .filter(group -> !map.groups().contains(group))
                    .forEach(group ->
                            LOG.info("group {}: replicas reassigned to {}", group.id(), map.names(group.members())));
        }
    }

    /** Returns the first node that lacks the memory for its new replicas, or an empty string. */
    public static String lacksMemory(ClusterMap map, List<ClusterMap.Group> placed, Map<String, NodeStatus> statuses) {
        Map<Integer, Long> bytes = new HashMap<>();
        Map<String, Long> free = new HashMap<>();
        statuses.forEach((node, status) -> {
            free.put(node, status.freeBytes());
            status.groups().forEach(group -> bytes.merge(group.id(), group.usedBytes(), Math::max));
        });
        return Placement.full(map.groups(), placed, bytes, free);
    }

    private boolean fits(ClusterMap map, List<ClusterMap.Group> placed) throws InterruptedException {
        String full = lacksMemory(map, placed, nodes.status(map.nodes()));
        if (!full.equals(reportedFull) && !full.isEmpty()) {
            LOG.warn(
                    "replica placement unchanged: {} has too little free memory for its new replicas. Give it more"
                            + " memory or a higher maxmemory, or add a node",
                    map.name(full));
        }
        reportedFull = full;
        return full.isEmpty();
    }

    private boolean isLost(String node, long nowMillis) {
        Long since = unreachableSince.get(node);
        long timeout = timeoutSeconds.getAsLong();
        return since != null && timeout > 0 && nowMillis - since > TimeUnit.SECONDS.toMillis(timeout);
    }
}
