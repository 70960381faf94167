package dev.balsa.node.bootstrap;

import dev.balsa.node.cluster.LeaderTable;
import dev.balsa.proto.cluster.ClusterMap;

/** This node as a member of its cluster. */
public record LocalMember(
        String nodeId, LeaderTable leaders, VersionFile level, FirstSlots firstSlots, Recovery recovery) {
    public ClusterMap map() {
        return leaders.map();
    }
}
