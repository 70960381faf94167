package dev.balsa.node.cluster;

import dev.balsa.proto.cluster.ClusterMap;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Assigns Redis Cluster's roles, which clients rely on: a node is either a master or a replica, and a replica has one
 * master. Clients treat a node that is listed as a replica anywhere as a replica everywhere, and then omit its keys
 * from commands for all masters, such as DBSIZE or FLUSHALL. Only nodes that lead no group are therefore replicas,
 * spread over the leaders. An immutable snapshot of the leaders.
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

    /** The leader of a group, or null if none is known. */
    ClusterMap.@Nullable Node leader(int group) {
        return leaders.get(group);
    }

    /** The leader of a group, or the member that is reported in its place. */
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

    List<ClusterMap.Node> replicasOf(ClusterMap.Node master) {
        return replicas.stream().filter(node -> master.equals(masterOf(node))).toList();
    }

    /**
     * The master of a group's slots and its replicas. If no leader is known, the first member is reported instead;
     * clients contact it and are made to wait.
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
