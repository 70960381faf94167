package dev.balsa.node.metrics;

import dev.balsa.node.state.metadata.PlacementPolicy;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proxy.config.ConfigFile;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Collectors;

/**
 * The state that operators change, as one node knows it. The event log describes the differences between two of them.
 * Immutable.
 *
 * @param desiredGroups 0 unless a change of the number of groups is pending
 * @param settings the values of the cluster-wide directives, which include no secrets
 */
record ClusterConfiguration(
        ClusterMap map, PlacementPolicy policy, int desiredGroups, long version, SortedMap<String, String> settings) {
    static ClusterConfiguration of(NodeSample now) {
        NodeState node = now.node();
        return new ClusterConfiguration(
                node.map(), node.policy(), node.desiredGroups(), node.level().number(), now.clusterSettings());
    }

    /** Returns a sentence for each change. Every node words the same change in the same way. */
    List<String> changesSince(ClusterConfiguration before) {
        List<String> changes = new ArrayList<>();
        if (desiredGroups != 0 && desiredGroups != before.desiredGroups) {
            changes.add("the number of groups was set to " + desiredGroups);
        }
        policyChanges(before.policy, changes);
        if (!map.equals(before.map)) {
            nodeChanges(before.map, changes);
            groupChanges(before.map, changes);
        }
        if (version != before.version) {
            changes.add("the cluster version was raised to " + version);
        }
        settings.forEach((name, value) -> {
            if (!value.equals(before.settings.get(name))) {
                changes.add(name + " was set to " + ConfigFile.quote(value));
            }
        });
        return changes;
    }

    private void policyChanges(PlacementPolicy before, List<String> changes) {
        for (ClusterMap.Node node : map.nodes()) {
            boolean drained = policy.drained().contains(node.id());
            if (drained != before.drained().contains(node.id())) {
                changes.add(map.name(node.id()) + (drained ? " was drained" : " is no longer drained"));
            }
        }
        for (ClusterMap.Group group : map.groups()) {
            String leader = policy.leaders().get(group.id());
            if (!Objects.equals(leader, before.leaders().get(group.id()))) {
                changes.add(
                        leader == null
                                ? "group " + group.id() + " no longer has a preferred leader"
                                : map.name(leader) + " became the preferred leader of group " + group.id());
            }
        }
        if (policy.spread().replicas() != before.spread().replicas()) {
            changes.add("the number of replicas was set to "
                    + (policy.spread().isAll()
                            ? "all nodes"
                            : Integer.toString(policy.spread().replicas())));
        }
        boolean off = policy.balance() == PlacementPolicy.Balance.OFF;
        if (off != (before.balance() == PlacementPolicy.Balance.OFF)) {
            changes.add("automatic balancing was turned " + (off ? "off" : "on"));
        }
    }

    private void nodeChanges(ClusterMap before, List<String> changes) {
        map.nodes().stream()
                .filter(node -> before.node(node.id()) == null)
                .forEach(node -> changes.add(map.name(node.id()) + " joined the cluster"));
        before.nodes().stream()
                .filter(node -> map.node(node.id()) == null)
                .forEach(node -> changes.add(before.name(node.id()) + " was removed from the cluster"));
    }

    private void groupChanges(ClusterMap before, List<String> changes) {
        for (ClusterMap.Group group : map.groups()) {
            ClusterMap.Group old = before.group(group.id());
            if (old == null) {
                changes.add("group " + group.id() + " was added");
            } else if (!membersIn(before, group).equals(membersIn(map, old))) {
                changes.add("the replicas of group " + group.id() + " were assigned to " + map.names(group.members()));
            }
            for (ClusterMap.Group source : before.groups()) {
                BitSet moved = source.slotSet();
                moved.and(group.slotSet());
                int count = moved.cardinality();
                if (source.id() != group.id() && count > 0) {
                    changes.add((count == 1 ? "slot " + moved.nextSetBit(0) : count + " slots") + " moved from group "
                            + source.id() + " to group " + group.id());
                }
            }
        }
        before.groups().stream()
                .filter(group -> map.group(group.id()) == null)
                .forEach(group -> changes.add("group " + group.id() + " was removed"));
    }

    /** Omits the members that joined or left the cluster, because they have an event of their own. */
    private static Set<String> membersIn(ClusterMap map, ClusterMap.Group group) {
        return group.members().stream()
                .filter(member -> map.node(member) != null)
                .collect(Collectors.toSet());
    }
}
