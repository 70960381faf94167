package dev.balsa.node.cluster;

import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.slot.SlotRange;

/**
 * The state of the cluster as known to this node. Immutable.
 *
 * @param slots the number of slots assigned to a group
 * @param servedSlots the number of slots whose group has a leader
 * @param leaders the number of nodes that lead a group
 */
public record ClusterStats(int slots, int servedSlots, int nodes, int leaders) {
    public static ClusterStats of(TopologyView view) {
        int slots = 0;
        int served = 0;
        for (ClusterMap.Group group : view.map().groups()) {
            int own = 0;
            for (SlotRange range : group.slots()) {
                own += range.last() - range.first() + 1;
            }
            slots += own;
            served += view.leaders().leader(group.id()) == null ? 0 : own;
        }
        int leaders = 0;
        for (ClusterMap.Node node : view.map().nodes()) {
            leaders += view.leaders().leadsAny(node.id()) ? 1 : 0;
        }
        return new ClusterStats(slots, served, view.map().nodes().size(), leaders);
    }
}
