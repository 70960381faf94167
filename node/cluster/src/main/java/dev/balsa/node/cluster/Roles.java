package dev.balsa.node.cluster;

import dev.balsa.proto.cluster.ClusterMap;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Who is master and who replica, as Redis Cluster has it: a node is one of both, and a replica has one master. Clients
 * go by that. They take a node that stands anywhere as a replica for one everywhere, and then leave its keys out of
 * what they ask all masters, DBSIZE or FLUSHALL say. So only nodes that lead nothing are replicas, spread over the
 * leaders. Immutable: of the leaders of one moment.
 */
final class Roles {
    private final Map<Integer, ClusterMap.Node> leaders = new HashMap<>();
    private final Map<Integer, ClusterMap.Node> firsts = new HashMap<>();
    private final List<ClusterMap.Node> masters = new ArrayList<>();
    private final List<ClusterMap.Node> replicas = new ArrayList<>();

    Roles(ClusterMap map, LeaderTable table) {
        for (ClusterMap.Group group : map.groups()) {
            ClusterMap.Node leader = table.leader(group.id());
            if (leader != null) {
                leaders.put(group.id(), leader);
            }
            ClusterMap.Node first = leader != null ? leader : firstMember(map, group);
            if (first != null) {
                firsts.put(group.id(), first);
            }
        }
        for (ClusterMap.Node node : map.nodes()) {
            boolean master = firsts.containsValue(node) || map.nodes().size() == 1;
            (master ? masters : replicas).add(node);
        }
    }

    private static ClusterMap.@Nullable Node firstMember(ClusterMap map, ClusterMap.Group group) {
        for (String id : group.members()) {
            for (ClusterMap.Node node : map.nodes()) {
                if (node.id().equals(id)) {
                    return node;
                }
            }
        }
        return null;
    }

    /** Who leads a group; null: nobody is known to. */
    ClusterMap.@Nullable Node leader(int group) {
        return leaders.get(group);
    }

    /** Its leader, or the member who stands in for one. */
    ClusterMap.@Nullable Node master(int group) {
        return firsts.get(group);
    }

    boolean isMaster(ClusterMap.Node node) {
        return masters.contains(node);
    }

    /** The master of a replica; null: the node is a master itself. */
    ClusterMap.@Nullable Node masterOf(ClusterMap.Node node) {
        int place = replicas.indexOf(node);
        return place < 0 || masters.isEmpty() ? null : masters.get(place % masters.size());
    }

    /** The replicas of a master. */
    List<ClusterMap.Node> replicasOf(ClusterMap.Node master) {
        return replicas.stream().filter(node -> master.equals(masterOf(node))).toList();
    }

    /**
     * The master of a group's slots and its replicas. Without a known leader the first member stands in, whom clients
     * ask and who tells them to wait.
     */
    List<ClusterMap.Node> of(ClusterMap.Group group) {
        ClusterMap.Node first = firsts.get(group.id());
        if (first == null) {
            return List.of();
        }
        List<ClusterMap.Node> members = new ArrayList<>(List.of(first));
        for (ClusterMap.Node replica : replicasOf(first)) {
            if (group.members().contains(replica.id())) {
                members.add(replica);
            }
        }
        return members;
    }
}
