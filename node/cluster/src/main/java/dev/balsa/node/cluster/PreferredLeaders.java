package dev.balsa.node.cluster;

import dev.balsa.node.state.metadata.PlacementPolicy;
import dev.balsa.proto.cluster.ClusterMap;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Chooses the preferred leader of a group. Groups are assigned to hosts round-robin, in map order, with members sorted
 * by ID. Leaders are thus spread evenly, and every node computes the same result from the same members, regardless of
 * their order in its configuration.
 *
 * <p>Nodes on one host share its processors, and spreading leaders among them would only use more CPU: leaders in one
 * process batch their writes and their messages to each follower. One node per host therefore leads for all of them.
 *
 * <p>Operators' preferences come first, then the load balancer's choice, which does not affect other groups. Stateless.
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
        boolean counts = group.members().contains(chosen)
                && !policy.drained().contains(chosen)
                && !leader.equals(policy.leaders().get(group.id()));
        return counts ? chosen : leader;
    }

    /** @param led for each host, the number of earlier groups that it leads */
    private static String of(ClusterMap map, ClusterMap.Group group, PlacementPolicy policy, Map<String, Integer> led) {
        List<String> members = group.members().stream()
                .filter(member -> !policy.drained().contains(member))
                .sorted()
                .toList();
        String desired = policy.leaders().getOrDefault(group.id(), "");
        if (members.contains(desired)) {
            return desired;
        }
        Map<String, String> byHost = new LinkedHashMap<>();
        members.forEach(member -> byHost.putIfAbsent(host(map, member), member));
        return byHost.entrySet().stream()
                .min(Comparator.comparingInt(entry -> led.getOrDefault(entry.getKey(), 0)))
                .map(Map.Entry::getValue)
                .orElse("");
    }

    private static String host(ClusterMap map, String id) {
        ClusterMap.Node node = map.node(id);
        return node == null ? id : node.host();
    }

    /**
     * Returns the members to which a leader may transfer a group. If all are drained, a leader that is not one of them
     * must still choose one, because it cannot leave the group while it leads.
     */
    public static List<String> successors(ClusterMap.Group group, String leader, PlacementPolicy policy) {
        List<String> undrained = group.members().stream()
                .filter(member -> !policy.drained().contains(member))
                .toList();
        return undrained.isEmpty() && !group.members().contains(leader) ? group.members() : undrained;
    }
}
