package dev.balsa.node.state.metadata;

/**
 * The metadata that the nodes of the cluster share. It is part of the metadata group's replicated state, and keeps its
 * initial value in the other groups. FLUSHALL does not affect it. Immutable.
 *
 * @param id empty until a backup needs it
 */
public record ClusterMetadata(
        SharedUsers users, SharedMap map, RestartLease stopLease, ClusterSpec groups, SharedConfig config, String id) {
    public static final ClusterMetadata NONE = new ClusterMetadata(
            SharedUsers.NONE, SharedMap.NONE, RestartLease.NONE, ClusterSpec.NONE, SharedConfig.NONE, "");

    public ClusterMetadata with(SharedUsers changed) {
        return new ClusterMetadata(changed, map, stopLease, groups, config, id);
    }

    public ClusterMetadata with(SharedMap changed) {
        return new ClusterMetadata(users, changed, stopLease, groups, config, id);
    }

    public ClusterMetadata with(RestartLease changed) {
        return new ClusterMetadata(users, map, changed, groups, config, id);
    }

    public ClusterMetadata with(ClusterSpec changed) {
        return new ClusterMetadata(users, map, stopLease, changed, config, id);
    }

    public ClusterMetadata with(SharedConfig changed) {
        return new ClusterMetadata(users, map, stopLease, groups, changed, id);
    }

    public ClusterMetadata withId(String assigned) {
        return new ClusterMetadata(users, map, stopLease, groups, config, assigned);
    }
}
