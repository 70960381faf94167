package dev.balsa.node.status;

import dev.balsa.node.state.metadata.PlacementPolicy;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.internal.RecordCodec;
import dev.balsa.proto.internal.RecordCodec.Added;
import dev.balsa.proto.internal.RecordCodec.Named;
import dev.balsa.proto.log.ClusterVersion;
import dev.balsa.proto.resp.RespReply;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * The reply to BALSA STATUS. Immutable.
 *
 * @param version the release
 * @param firstClusterVersion the version from which the node's directory was upgraded; 0 if the release omits it
 * @param behind whether a replica is still applying its log or rebuilding its indexes
 * @param moving a line for each slot migration that this node drives
 * @param migrationObstacle why this node's settings prevent slot migrations, or empty
 * @param balance the load balancer's next step, or empty
 * @param freeBytes the memory that is left for more data
 * @param durabilityWarning always empty in this release; the key is a released name
 * @param settings a line for each setting of the cluster that does not have its default
 * @param clusterVersionAlias like the three other aliases, the standard name of a field with a released name
 * @param removedNodes the removals that this node has witnessed since its start
 */
public record NodeStatus(
        String id,
        @Added String name,
        String version,
        @Added @Named("level") int clusterVersion,
        @Added @Named("level-max") int clusterVersionMax,
        @Added @Named("first-level") int firstClusterVersion,
        @Added boolean behind,
        @Added @Named("first-groups") int initialGroups,
        @Added String moving,
        @Added String migrationObstacle,
        @Added String balance,
        @Added long mapEpoch,
        @Added @Named("groups-wished") int desiredGroups,
        @Added @Named("wishes") String policyText,
        @Added String zone,
        long pid,
        long uptimeMillis,
        long usedBytes,
        @Added @Named("room-bytes") long freeBytes,
        long residentBytes,
        long clients,
        @Added @Named("backup-trouble") String backupError,
        @Added long backgroundFailures,
        @Added String backgroundFailure,
        @Added String durabilityWarning,
        Optional<String> settings,
        @Added @Named("cluster-version") int clusterVersionAlias,
        @Added @Named("groups-desired") int desiredGroupsAlias,
        @Added @Named("placement-policy") String policyAlias,
        @Added @Named("backup-error") String backupErrorAlias,
        @Added String recovery,
        Optional<NodeFacts> health,
        List<Member> nodes,
        @Added List<Member> removedNodes,
        List<ReplicaStatus> groups) {
    /** A node of the cluster map. */
    public record Member(String id, @Added String name, String host, int port, int clusterPort, int raftPort) {
        public static Member of(ClusterMap.Node node, ClusterMap map) {
            return new Member(node.id(), map.name(node), node.host(), node.port(), node.clusterPort(), node.raftPort());
        }

        ClusterMap.Node node() {
            return new ClusterMap.Node(id, host, port, clusterPort, raftPort);
        }
    }

    /** @throws IOException if the reply is an error, or no status */
    public static NodeStatus read(byte[] reply) throws IOException {
        return RecordCodec.read(NodeStatus.class, RespReply.parse(reply));
    }

    /** Returns whether the node's release is older than the one that introduced a cluster version. */
    public boolean predates(ClusterVersion introduced) {
        // The first release reports no version, and the second no maximum.
        return (clusterVersion == 0 ? 1 : Math.max(2, clusterVersionMax)) < introduced.number();
    }

    /** Returns the node's cluster version, as far as this release knows it. */
    public ClusterVersion knownVersion() {
        return ClusterVersion.of(Math.clamp(clusterVersion, 1, ClusterVersion.NEWEST.number()));
    }

    /** Returns whether the node is below a cluster version, or has been. */
    public boolean beganBelow(ClusterVersion version) {
        return (firstClusterVersion == 0 ? clusterVersion : firstClusterVersion) < version.number();
    }

    public PlacementPolicy policy() {
        return PlacementPolicy.of(policyText);
    }

    public Optional<ReplicaStatus> replica(int group) {
        return groups.stream().filter(replica -> replica.id() == group).findFirst();
    }
}
