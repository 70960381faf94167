package dev.balsa.node.archiving;

import dev.balsa.node.bootstrap.LocalMember;
import dev.balsa.node.replica.Replica;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.log.Feature;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides which node writes the backups: the leader of the metadata group. Until an upgrade is finalized, the rule of
 * the earlier releases applies too: if some nodes lack some groups, it is the first node that has all of them.
 */
public record BackupElection(LocalMember identity, Replica metadataGroup) {
    boolean isWriter() {
        ClusterMap.Node writer = fixedWriter();
        return writer == null ? metadataGroup.isLeader() : writer.id().equals(identity.nodeId());
    }

    private ClusterMap.@Nullable Node fixedWriter() {
        ClusterMap map = identity.map();
        List<ClusterMap.Node> whole =
                map.nodes().stream().filter(node -> map.hasAllGroups(node.id())).toList();
        return identity.level().supports(Feature.CLUSTER_ID)
                        || whole.isEmpty()
                        || whole.size() == map.nodes().size()
                ? null
                : whole.getFirst();
    }

    /** Returns why no node writes backups, or an empty string. Only the leader of the metadata group can know. */
    String vacancy() {
        ClusterMap.Node writer = fixedWriter();
        return writer != null
                        && metadataGroup.raft().status().followers().stream()
                                .anyMatch(follower -> follower.peer().equals(writer.raftAddress()) && !follower.alive())
                ? identity.map().name(writer) + ", which has all groups and writes the backups, is down"
                : "";
    }
}
