package dev.balsa.node.cluster;

import dev.balsa.node.state.metadata.PlacementPolicy;
import dev.balsa.proto.cluster.ClusterMap;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Which member of a group is to lead it when nothing speaks against it: the machines take the groups in turn, in the
 * order of their members' ids and of the map. So leaders are spread evenly, and every node computes the same from the
 * same members, in whatever order its configuration names them.
 *
 * <p>Nodes with one host share its processors, and spreading would only cost more of them: three leaders in one process
 * write together, and send to each follower together. So one node of a machine leads for all.
 *
 * <p>Operators' preferences come first, then the load balancer's choice, which changes nothing for other groups.
 * Stateless.
 */
public final class PreferredLeaders {
    private PreferredLeaders() {}

    /** @return a node's id; empty for a group without members that may lead */
    public static String of(ClusterMap map, ClusterMap.Group group, PlacementPolicy policy) {
        Map<String, Integer> led = new HashMap<>();
        String leader = "";
        for (ClusterMap.Group each : map.groups()) {
            leader = of(map, each, policy, led);
            led.merge(host(map, leader), 1, Integer::sum);
            if (each.equals(group)) {
                break;
            }
        }
        String chosen = policy.chosen().getOrDefault(group.id(), "");
        boolean counts = group.members().contains(chosen) && !policy.drained().contains(chosen)
                && !leader.equals(policy.leaders().get(group.id()));
        return counts ? chosen : leader;
    }

    /** @param led how many of the groups before each machine leads */
    private static String of(ClusterMap map, ClusterMap.Group group, PlacementPolicy policy, Map<String, Integer> led) {
        List<String> members =
                group.members().stream().filter(member -> !policy.drained().contains(member)).sorted().toList();
        String desired = policy.leaders().getOrDefault(group.id(), "");
        if (members.contains(desired)) {
            return desired;
        }
        Map<String, String> byHost = new LinkedHashMap<>();
        members.forEach(member -> byHost.putIfAbsent(host(map, member), member));
        return byHost.entrySet().stream()
                .min(Comparator.comparingInt(entry -> led.getOrDefault(entry.getKey(), 0)))
                .map(Map.Entry::getValue).orElse("");
    }

    private static String host(ClusterMap map, String id) {
        ClusterMap.Node node = map.node(id);
        return node == null ? id : node.host();
    }
}
