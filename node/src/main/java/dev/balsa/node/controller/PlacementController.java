package dev.balsa.node.controller;

import dev.balsa.node.cluster.Placement;
import dev.balsa.node.replica.HostedGroup;
import dev.balsa.node.reshard.Groups;
import dev.balsa.node.reshard.NodeStatusClient;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.node.state.metadata.ClusterMetadata;
import dev.balsa.node.state.metadata.PlacementPolicy;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.raft.GroupStatus;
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
 * members; the leaders of the other groups follow the map. Called by one thread; a step runs on another.
 */
public final class PlacementController {
    private static final Logger LOG = LoggerFactory.getLogger(PlacementController.class);
    private static final int LOOKS_BETWEEN = 3;

    private final List<HostedGroup> hosted;
    private final Groups groups;
    private final NodeStatusClient nodes;
    private final LongSupplier timeoutSeconds;
    /** Since when members of the first group have not answered, by id. */
    private final Map<String, Long> silentSince = new ConcurrentHashMap<>();
    private volatile boolean busy;
    private volatile String told = "";
    private int looks;

    /**
     * @param hosted the groups that have a replica here; the first one keeps map and wishes
     * @param timeoutSeconds after so long a dead node's replicas go to others; 0: never
     */
    public PlacementController(List<HostedGroup> hosted, Groups groups, NodeStatusClient nodes,
            LongSupplier timeoutSeconds) {
        this.hosted = hosted;
        this.groups = groups;
        this.nodes = nodes;
        this.timeoutSeconds = timeoutSeconds;
    }

    /** Called about once a second. */
    public void reconcile() {
        HostedGroup first = hosted.getFirst();
        if (first.cluster().groups().policy().spread().isAll() || !first.raft().leadership().isLeader()) {
            silentSince.clear();
            return;
        }
        noteSilence(first);
        if (!busy && looks++ % LOOKS_BETWEEN == 0) {
            busy = true;
            Thread.ofVirtual().name("balsa-replicas").start(() -> {
                try {
                    step(Groups.get(first.newest(ReplicaState::cluster)));
                } catch (IOException | RuntimeException e) {
                    LOG.debug("where replicas belong is looked at again", e);
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                } finally {
                    busy = false;
                }
            });
        }
    }

    private void noteSilence(HostedGroup first) {
        List<String> alive = first.raft().status().followers().stream()
                .filter(GroupStatus.Follower::alive).map(GroupStatus.Follower::peer).toList();
        for (ClusterMap.Node node : groups.leaders().map().nodes()) {
            if (alive.contains(node.raftAddress()) || node.raftAddress().equals(first.raft().leadership().leader())) {
                silentSince.remove(node.id());
            } else {
                silentSince.putIfAbsent(node.id(), System.nanoTime());
            }
        }
    }

    private void step(ClusterMetadata state) throws IOException, InterruptedException {
        PlacementPolicy.Spread desired = state.groups().policy().spread();
        boolean off = state.groups().policy().balance() == PlacementPolicy.Balance.OFF;
        if (desired.isAll() || off || !state.groups().isDone()) {
            return;
        }
        ClusterMap map = groups.map(state);
        Map<String, String> zones = nodes.zones(map);
        Map<String, String> able = Placement.zones(map, zones, node -> !isLost(node));
        if (able.size() < desired.replicas()) {
            // Nobody else has room for what the dead ones had.
            able = Placement.zones(map, zones);
        }
        List<ClusterMap.Group> placed = Placement.of(map, desired, able);
        if (!placed.equals(map.groups()) && fits(map, placed)
                && groups.follow(new ClusterMap(map.epoch(), map.nodes(), placed))) {
            placed.stream().filter(group -> !map.groups().contains(group)).forEach(group -> LOG.info(
                    "group {} belongs on {} from now on", group.id(), group.members().stream()
                            .map(map::node).map(node -> node == null ? "?" : node.clusterAddress()).toList()));
        }
    }

    private boolean fits(ClusterMap map, List<ClusterMap.Group> placed) throws InterruptedException {
        Map<Integer, Long> bytes = new HashMap<>();
        Map<String, Long> room = new HashMap<>();
        nodes.status(map.nodes()).forEach((node, status) -> {
            room.put(node, status.number("room-bytes"));
            status.list("groups").forEach(group ->
                    bytes.merge((int) group.number("id"), group.number("used-bytes"), Math::max));
        });
        String full = Placement.full(map.groups(), placed, bytes, room);
        if (!full.equals(told) && !full.isEmpty()) {
            ClusterMap.Node node = map.node(full);
            LOG.warn("replicas stay where they are: {} has no room for what it would get. Give it more memory or a"
                    + " higher maxmemory, or add a node", node == null ? full : node.clusterAddress());
        }
        told = full;
        return full.isEmpty();
    }

    private boolean isLost(String node) {
        Long since = silentSince.get(node);
        long timeout = timeoutSeconds.getAsLong();
        return since != null && timeout > 0 && System.nanoTime() - since > TimeUnit.SECONDS.toNanos(timeout);
    }
}
