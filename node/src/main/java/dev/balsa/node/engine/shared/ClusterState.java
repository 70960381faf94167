package dev.balsa.node.engine.shared;

/**
 * What the nodes of the cluster share beside keys: part of the replicated state of its first group, as it was at the
 * beginning in the others. FLUSHALL leaves it alone. Immutable.
 */
public record ClusterState(SharedUsers users, SharedMap map, StopLease stopLease, GroupPlan groups) {
    public static final ClusterState NONE =
            new ClusterState(SharedUsers.NONE, SharedMap.NONE, StopLease.NONE, GroupPlan.NONE);

    public ClusterState with(SharedUsers changed) {
        return new ClusterState(changed, map, stopLease, groups);
    }

    public ClusterState with(SharedMap changed) {
        return new ClusterState(users, changed, stopLease, groups);
    }

    public ClusterState with(StopLease changed) {
        return new ClusterState(users, map, changed, groups);
    }

    public ClusterState with(GroupPlan changed) {
        return new ClusterState(users, map, stopLease, changed);
    }
}
