package dev.balsa.node.metrics;

import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.raft.GroupStatus;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The Raft state in terms of Redis replication, for INFO, ROLE and WAIT. An offset is the sum of the log indexes of the
 * groups that this node leads (on a pure follower: of all local replicas), so offsets differ by a number of entries.
 * Immutable.
 *
 * @param master whether this node leads a group or is standalone
 * @param offset the offset of this node
 * @param replicas on a master, the other members
 * @param leader on a replica, the leader of the metadata group; null if unknown
 */
public record ReplicationStats(boolean master, long offset, List<Replica> replicas, ClusterMap.@Nullable Node leader) {
    /** @param lag the number of entries that the replica is behind */
    public record Replica(ClusterMap.Node node, long offset, long lag, boolean alive) {}

    public static ReplicationStats of(NodeState state) {
        return of(state, state.groups());
    }

    public static ReplicationStats of(NodeState state, List<GroupState> groups) {
        Map<String, long[]> matched = new LinkedHashMap<>();
        Map<String, Boolean> alive = new LinkedHashMap<>();
        boolean leads = false;
        long led = 0;
        long applied = 0;
        for (GroupState group : groups) {
            GroupStatus raft = group.raft();
            applied += raft.appliedIndex();
            if (!group.leads()) {
                continue;
            }
            leads = true;
            led += raft.lastIndex();
            for (GroupStatus.Follower follower : raft.followers()) {
                matched.computeIfAbsent(follower.peer(), peer -> new long[1])[0] += follower.matchIndex();
                alive.merge(follower.peer(), follower.alive(), Boolean::logicalAnd);
            }
        }
        List<Replica> replicas = new ArrayList<>();
        for (Map.Entry<String, long[]> peer : matched.entrySet()) {
            ClusterMap.Node node = state.leaders().nodeAt(peer.getKey());
            if (node != null) {
                long offset = peer.getValue()[0];
                replicas.add(new Replica(node, offset, led - offset, alive.getOrDefault(peer.getKey(), false)));
            }
        }
        boolean alone = state.map().nodes().size() == 1;
        ClusterMap.Node first = state.map().groups().isEmpty()
                ? null
                : state.leaders().leader(state.map().groups().getFirst().id());
        return new ReplicationStats(leads || alone, leads ? led : applied, replicas, first);
    }

    /** Returns the replicas that respond. */
    public List<Replica> live() {
        return replicas.stream().filter(Replica::alive).toList();
    }

    /** Returns the port that identifies a node to users. */
    public static int shownPort(ClusterMap.Node node) {
        return node.port() != 0 ? node.port() : node.clusterPort();
    }
}
