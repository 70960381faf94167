package dev.balsa.node.state.metadata;

/**
 * The metadata that the nodes of the cluster share. It is part of the metadata group's replicated state, and keeps its
 * initial value in the other groups. FLUSHALL does not affect it. Immutable.
 */
public record ClusterMetadata(
        SharedUsers users, SharedMap map, RestartLease stopLease, ClusterSpec groups, SharedConfig config) {
    public static final ClusterMetadata NONE = new ClusterMetadata(
            SharedUsers.NONE, SharedMap.NONE, RestartLease.NONE, ClusterSpec.NONE, SharedConfig.NONE);

    public ClusterMetadata with(SharedUsers changed) {
        return new ClusterMetadata(changed, map, stopLease, groups, config);
    }

    public ClusterMetadata with(SharedMap changed) {
        return new ClusterMetadata(users, changed, stopLease, groups, config);
    }

    public ClusterMetadata with(RestartLease changed) {
        return new ClusterMetadata(users, map, changed, groups, config);
    }

    public ClusterMetadata with(ClusterSpec changed) {
        return new ClusterMetadata(users, map, stopLease, changed, config);
    }

    public ClusterMetadata with(SharedConfig changed) {
        return new ClusterMetadata(users, map, stopLease, groups, changed);
    }
}
