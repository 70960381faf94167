package dev.balsa.node.change;

import dev.balsa.node.change.Refusal.Code;
import dev.balsa.node.state.metadata.PlacementPolicy;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.internal.RecordCodec;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * A change that an operator can request. Repeating a change has no further effect.
 * A node is given by any name that {@link
 * ClusterReport#node} resolves. {@link RecordCodec} makes the names of these records part of the protocol.
 */
public sealed interface Change {
    /** Adds a node, or updates the addresses of a member. */
    record AddNode(String id, String host, int port, int clusterPort, int raftPort) implements Change {
        public static AddNode of(ClusterMap.Node node) {
            return new AddNode(node.id(), node.host(), node.port(), node.clusterPort(), node.raftPort());
        }

        ClusterMap.Node node() {
            if (!id.matches("[0-9a-f]{40}")
                    || !host.matches("\\S+")
                    || IntStream.of(port, clusterPort, raftPort).anyMatch(number -> number < 0 || number > 65_535)
                    || clusterPort == 0
                    || raftPort == 0) {
                throw new Refusal(
                        Code.INVALID, "a node needs an ID of 40 hex digits, a host, a cluster port and a Raft port");
            }
            return new ClusterMap.Node(id, host, port, clusterPort, raftPort);
        }
    }

    /** @param requiresDrain whether a node that responds must have been drained */
    record RemoveNode(String node, boolean requiresDrain) implements Change {}

    record ReplaceNode(String node, String successor) implements Change {}

    /** Grants the restart lease, which allows one node at a time to stop. */
    record AllowStop(String node) implements Change {}

    record Drain(String node, boolean drained) implements Change {}

    record PreferLeader(@RecordCodec.Joined List<Integer> groups, String node) implements Change {}

    record ClearLeader(int group) implements Change {}

    record SetBalance(PlacementPolicy.Balance mode) implements Change {}

    /** @param replicas 0 for all nodes */
    record SetReplicas(int replicas, Optional<String> fullReplica) implements Change {}

    /** @param force whether to add groups although scripts use undeclared keys */
    record SetGroups(int count, boolean force) implements Change {}

    /**
     * Adds one group without slots, which has a replica on a node.
     *
     * @param group the lowest ID that no group has ever had
     */
    record AddGroup(int group, String node) implements Change {}

    /** @param id lets the caller withdraw the request even before it arrives; see {@code Feature.NAMED_MIGRATIONS} */
    record MoveSlots(BitSet slots, int target, Optional<String> id) implements Change {
        public MoveSlots(BitSet slots, int target) {
            this(slots, target, Optional.empty());
        }
    }

    /** Cancels resharding and all slot migrations. */
    record Cancel() implements Change {}

    record FinalizeUpgrade(int version) implements Change {}
}
