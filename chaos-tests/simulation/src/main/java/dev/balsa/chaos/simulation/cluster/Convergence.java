package dev.balsa.chaos.simulation.cluster;

import dev.balsa.chaos.simulation.watch.ReplicaWatch;
import dev.balsa.chaos.simulation.watch.Violation;
import dev.balsa.node.client.RespClient;
import dev.balsa.node.replica.Replica;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.node.state.metadata.ClusterSpec;
import dev.balsa.node.state.metadata.PlacementPolicy;
import dev.balsa.node.state.metadata.SharedMap;
import dev.balsa.node.status.ReplicaDigest;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.cluster.ClusterMapCodec;
import dev.balsa.proto.error.UserError;
import dev.balsa.proto.internal.RecordCodec;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.proto.slot.Slots;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The state that a cluster must reach after its faults have ended. Stateless. */
final class Convergence {
    /** Hash tags whose slots lie far apart. */
    static final List<String> TAGS = List.of("{a}", "{b}", "{c}", "{d}");
    /** Writes without an effect. */
    static final List<List<String>> WRITES =
            TAGS.stream().map(tag -> List.of("DEL", tag + "probe")).toList();

    private static final List<List<String>> TRANSACTION = List.of(
            List.of("WATCH", "{a}watched", "{b}watched"),
            List.of("MULTI"),
            List.of("SINTERSTORE", "{a}probe", "{b}probe"),
            List.of("EXEC"));

    private Convergence() {}

    /** Returns the newest map that a running node has stored, or null if the configuration is still in force. */
    static @Nullable ClusterMap map(Cluster cluster) {
        return replicas(cluster, 0).stream()
                .map(replica -> replica.state().cluster().map())
                .max(Comparator.comparingLong(SharedMap::epoch))
                .filter(shared -> shared.epoch() > 1)
                .map(shared -> ClusterMapCodec.decode(shared.bytes()))
                .orElse(null);
    }

    private static List<Replica> replicas(Cluster cluster, int group) {
        return cluster.nodes().stream()
                .flatMap(node -> cluster.replicas(node).stream())
                .filter(replica -> replica.id() == group)
                .toList();
    }

    /** Returns the groups that the cluster should have now. */
    static List<ClusterMap.Group> groups(Cluster cluster) {
        ClusterMap map = map(cluster);
        return map != null
                ? map.groups()
                : cluster.nodes().stream()
                        .map(cluster::replicas)
                        .max(Comparator.comparingInt(List::size))
                        .orElseThrow()
                        .stream()
                        .map(Replica::spec)
                        .toList();
    }

    /** Describes a group that lacks a leader or a member, or has a surplus one. */
    static String incompleteGroup(Cluster cluster) {
        List<ClusterMap.Group> groups = groups(cluster);
        for (ClusterMap.Group group : groups) {
            Set<String> members = cluster.nodes().stream()
                    .map(Server::machine)
                    .filter(machine -> group.members().contains(Server.id(machine)))
                    .map(machine -> machine.host() + ":" + Server.RAFT_PORT)
                    .collect(Collectors.toSet());
            if (members.isEmpty()
                    || !cluster.raft().settledMembers(Replica.name(group.id())).equals(members)) {
                return "group " + group.id() + " lacks a leader, or its members are not " + new TreeSet<>(members);
            }
        }
        return groups.isEmpty() ? "no node is running" : "";
    }

    /** Also true for a node that has not joined yet. */
    static boolean isRemoved(Cluster cluster, Server server) {
        ClusterMap map = map(cluster);
        return server.isNode() && map != null && map.node(Server.id(server.machine())) == null;
    }

    /** Describes a running node that is no member yet. */
    static String absentNode(Cluster cluster) {
        Set<String> members = cluster.raft().settledMembers(Replica.name(0));
        return members.size() == cluster.nodes().size() ? "" : "the members are " + members;
    }

    /** Describes work that the controllers have not finished. */
    static String unfinishedWork(Cluster cluster) {
        String incomplete = incompleteGroup(cluster);
        if (!incomplete.isEmpty()) {
            return incomplete;
        }
        String misplaced = misplacedGroup(cluster);
        if (!misplaced.isEmpty()) {
            return misplaced;
        }
        ClusterMap map = map(cluster);
        for (Server node : cluster.nodes()) {
            if (map != null
                    && map.node(Server.id(node.machine())) == null
                    && !cluster.replicas(node).isEmpty()) {
                return node + " keeps running although it is not in the map";
            }
        }
        BitSet owned = new BitSet();
        for (ClusterMap.Group group : groups(cluster)) {
            owned.or(group.slotSet());
            if (replicas(cluster, group.id()).size() > group.members().size()) {
                return "group " + group.id() + " has a replica that is no member";
            }
            for (Replica replica : replicas(cluster, group.id())) {
                String problem = problem(replica, group);
                if (!problem.isEmpty()) {
                    return "group " + group.id() + " " + problem;
                }
            }
        }
        return owned.cardinality() == Slots.COUNT ? "" : "the map assigns only the slots " + Slots.text(owned);
    }

    /** Returns whether the controllers have finished, and every group keeps its quorum without any one node. */
    static boolean survivesOneFailure(Cluster cluster) {
        return unfinishedWork(cluster).isEmpty()
                && groups(cluster).stream().allMatch(group -> group.members().size() >= 3);
    }

    private static String misplacedGroup(Cluster cluster) {
        PlacementPolicy policy = replicas(cluster, 0).stream()
                .map(replica -> replica.state().cluster().groups())
                .max(Comparator.comparingLong(ClusterSpec::version))
                .map(ClusterSpec::policy)
                .orElse(null);
        if (policy == null) {
            return "no node has a replica of the metadata group";
        }
        List<ClusterMap.Group> groups = groups(cluster);
        int desired = policy.spread().replicas();
        boolean places = !policy.spread().isAll()
                && policy.balance() != PlacementPolicy.Balance.OFF
                && groups.getFirst().members().size() >= desired;
        return groups.stream()
                .skip(1)
                .filter(group -> places && group.members().size() != desired)
                .findAny()
                .map(group -> "group " + group.id() + " does not have " + desired + " replicas")
                .orElse("");
    }

    private static String problem(Replica replica, ClusterMap.Group group) {
        ReplicaState state = replica.state();
        if (!state.transactions().preparedTerms().isEmpty()) {
            return "has locked slots";
        }
        if (state.slots().isMigrating() || !state.cluster().groups().isDone()) {
            return "is still migrating slots";
        }
        BitSet held = ReplicaWatch.held(replica);
        return held.equals(group.slotSet())
                ? ""
                : "owns the slots " + Slots.text(held) + ", and the map says " + Slots.text(group.slotSet());
    }

    /** Describes a node or proxy that cannot write to some group, read from it, or commit across groups. */
    static String refusal(Cluster cluster) {
        List<List<String>> commands = new ArrayList<>(WRITES);
        commands.add(List.of("DBSIZE"));
        if (cluster.scenario().hasAllFeatures()) {
            commands.addAll(TRANSACTION);
        }
        List<ClusterMap.Group> groups = groups(cluster);
        List<List<String>> read = List.of(List.of("READONLY"), List.of("GET", "probe"));
        Stream<Server> complete = cluster.nodes().stream()
                .filter(node ->
                        groups.stream().allMatch(group -> group.members().contains(Server.id(node.machine()))));
        return Stream.concat(
                        cluster.servers().stream().map(server -> refusal(cluster, server, commands)),
                        complete.map(node -> refusal(cluster, node, Server.CLUSTER_PORT, read)))
                .filter(problem -> !problem.isEmpty())
                .findFirst()
                .orElse("");
    }

    static String refusal(Cluster cluster, Server server, List<List<String>> commands) {
        return refusal(cluster, server, Server.PORT, commands);
    }

    private static String refusal(Cluster cluster, Server server, int port, List<List<String>> commands) {
        try (Session session = new Session(server, port, cluster.log(), "probe")) {
            List<RespReply> replies = session.call(commands);
            for (RespReply reply : replies) {
                if (reply instanceof RespReply.Error(String line)) {
                    return server + " replies " + line;
                }
            }
            return commands.containsAll(TRANSACTION) && !(replies.getLast() instanceof RespReply.Array)
                    ? server + " aborts a transaction whose watched keys are unchanged"
                    : "";
        } catch (IOException e) {
            return server + " fails: " + e.getMessage();
        }
    }

    /**
     * Describes replicas that are not at the same index yet.
     *
     * @throws Violation if two replicas at the same index have different data
     */
    static String laggingReplica(Cluster cluster) {
        Map<Integer, ReplicaDigest> first = new HashMap<>();
        for (Server node : cluster.nodes().stream()
                .filter(node -> !cluster.replicas(node).isEmpty())
                .toList()) {
            try (RespClient client = new RespClient(node.machine().host(), Server.CLUSTER_PORT, 1_000)) {
                for (RespReply item : ((RespReply.Array) client.ask("BALSA", "DIGEST")).items()) {
                    ReplicaDigest own =
                            withoutRaftEntries(RecordCodec.read(ReplicaDigest.class, item), cluster.replicas(node));
                    ReplicaDigest other = first.computeIfAbsent(own.group(), _ -> own);
                    if (own.index() != other.index()) {
                        return "the replicas of group " + own.group() + " are at different indexes";
                    }
                    if (!own.digest().equals(other.digest())) {
                        throw new Violation("the replicas of group " + own.group() + " differ at index " + own.index());
                    }
                }
            } catch (IOException | UserError e) {
                return node + " has no digest: " + e.getMessage();
            }
        }
        return "";
    }

    /** The index of a snapshot may be that of one of Raft's own entries, which the other replicas do not report. */
    private static ReplicaDigest withoutRaftEntries(ReplicaDigest digest, List<Replica> replicas) {
        long index = replicas.stream()
                .filter(replica -> replica.id() == digest.group())
                .mapToLong(ReplicaWatch::lastEntryIndex)
                .reduce(digest.index(), Math::min);
        return new ReplicaDigest(digest.group(), index, digest.digest());
    }
}
