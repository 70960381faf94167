package dev.balsa.node.status;

import dev.balsa.node.state.metadata.PlacementPolicy;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.cluster.NodeNames;
import dev.balsa.proto.error.UserError;
import dev.balsa.proto.internal.PlainValues;
import dev.balsa.proto.internal.RecordCodec;
import dev.balsa.proto.log.ClusterVersion;
import dev.balsa.proto.resp.RespReply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The status of every node of a cluster. Immutable. */
public record ClusterReport(ClusterMap map, List<Answer> answers) {
    private static final Pattern NUMBER = Pattern.compile("[0-9]{1,4}");
    /**
     * @param report null if the node did not respond
     * @param problem the reason for that, or empty
     * @param fields the status as it was received, whatever the release
     * @param more the replies to additional commands, as maps, lists, strings and numbers; an error reply is a string
     */
    public record Answer(
            ClusterMap.Node node,
            @Nullable NodeStatus report,
            String problem,
            Map<String, Object> fields,
            List<Object> more) {
        public Answer(ClusterMap.Node node, @Nullable NodeStatus report, String problem) {
            this(node, report, problem, Map.of(), List.of());
        }

        /** A node that replies with an error counts as not responding. */
        public static Answer of(ClusterMap.Node node, RespReply status, List<Object> more) {
            try {
                return new Answer(
                        node,
                        RecordCodec.read(NodeStatus.class, status),
                        "",
                        PlainValues.map(PlainValues.of(status)),
                        more);
            } catch (IOException e) {
                return new Answer(node, null, String.valueOf(e.getMessage()));
            }
        }

        /** Returns the reply to an additional command if it is a map, otherwise an empty map. */
        public Map<String, Object> map(int question) {
            return question < more.size() ? PlainValues.map(more.get(question)) : Map.of();
        }

        /** Returns the reply to an additional command if it is a list, otherwise an empty list. */
        public List<?> list(int question) {
            return question < more.size() && more.get(question) instanceof List<?> items ? items : List.of();
        }
    }

    /** A group as its leader sees it. The leader is null if no node reports being one. */
    public record Lead(
            ClusterMap.Group group,
            ClusterMap.@Nullable Node leader,
            @Nullable ReplicaStatus report) {
        /** Returns 0 without a leader. */
        public long usedBytes() {
            return report == null ? 0 : report.usedBytes();
        }
    }

    /** @param statuses of the nodes that have responded, by ID */
    public static ClusterReport of(ClusterMap map, Map<String, NodeStatus> statuses) {
        return new ClusterReport(
                map,
                map.nodes().stream()
                        .map(node -> new Answer(
                                node,
                                statuses.get(node.id()),
                                statuses.containsKey(node.id()) ? "" : "it does not respond"))
                        .toList());
    }

    /** Returns whether a node that has not answered in time is more likely slow than down. */
    public boolean mayBeSlow(ClusterMap.Node silent) {
        List<NodeStatus> known =
                answers.stream().map(Answer::report).filter(Objects::nonNull).toList();
        return known.isEmpty()
                || known.stream()
                        .flatMap(status -> status.health().flatMap(NodeFacts::delays).stream())
                        .anyMatch(delays -> delays.isStarved() || delays.extraWaitMillis() > 0)
                || known.stream()
                        .flatMap(status -> status.groups().stream())
                        .flatMap(replica -> replica.follower(silent.id()).stream())
                        .anyMatch(ReplicaStatus.Follower::alive);
    }

    /** Returns the time by which the slowest of the answering nodes prolongs an election. */
    public long extraWaitMillis() {
        return statuses().values().stream()
                .flatMap(status -> status.health().flatMap(NodeFacts::delays).stream())
                .mapToLong(DelayFacts::extraWaitMillis)
                .max()
                .orElse(0);
    }

    /** Returns the address for status queries to a node. */
    public static String addressOf(ClusterMap.Node node) {
        return node.clusterPort() != 0 ? node.clusterAddress() : node.host() + ":" + node.port();
    }

    /** Returns for each group the node that leads it in the highest term. */
    public List<Lead> leads() {
        List<Lead> leads = new ArrayList<>();
        for (ClusterMap.Group group : map.groups()) {
            Lead found = new Lead(group, null, null);
            for (Answer answer : answers) {
                for (ReplicaStatus replica : answer.report() == null
                        ? List.<ReplicaStatus>of()
                        : answer.report().groups()) {
                    boolean leading = replica.id() == group.id() && replica.isLeader();
                    if (leading
                            && (found.report() == null
                                    || replica.term() > found.report().term())) {
                        found = new Lead(group, answer.node(), replica);
                    }
                }
            }
            leads.add(found);
        }
        return leads;
    }

    /**
     * Resolves a node by its name, address or id, or by a number that has never meant another node.
     *
     * @throws UserError if no node or more than one matches
     */
    public ClusterMap.Node node(String name) {
        if (NUMBER.matcher(name).matches()) {
            return numbered(Integer.parseInt(name));
        }
        if (removed(name) != null) {
            throw new UserError("no node is called '" + name + "' since it was removed: " + choice());
        }
        List<ClusterMap.Node> found = matching(map.nodes(), name);
        if (found.size() != 1) {
            throw new UserError((found.isEmpty() ? "no node is called '" : "more than one node is called '") + name
                    + "': " + choice());
        }
        return found.getFirst();
    }

    /** Like {@link #node}, but the name may also mean a node that was removed. */
    public ClusterMap.Node nodeOrRemoved(String name) {
        return Objects.requireNonNullElseGet(removed(name), () -> node(name));
    }

    /** Returns whether a name matches any node, although {@link #node} may refuse it as ambiguous. */
    public boolean knows(String name) {
        return NUMBER.matcher(name).matches()
                ? Integer.parseInt(name) <= map.nodes().size()
                : removed(name) == null && !matching(map.nodes(), name).isEmpty();
    }

    private ClusterMap.Node numbered(int number) {
        if (number < 1 || number > map.nodes().size()) {
            throw new UserError("no node is called '" + number + "': " + choice());
        }
        ClusterMap.Node node = map.nodes().get(number - 1);
        if (number > map.stableNumbers()) {
            throw new UserError("the number " + number + " may have meant another node before, because numbers shift"
                    + " when a node is removed. It would now mean " + map.name(node) + ": " + choice());
        }
        return node;
    }

    private String choice() {
        return "use one of "
                + map.names(map.nodes().stream().map(ClusterMap.Node::id).toList());
    }

    /** Names take precedence over ids, because the host name of a container consists of hex digits. */
    private static List<ClusterMap.Node> matching(List<ClusterMap.Node> nodes, String name) {
        List<ClusterMap.Node> named = NodeNames.find(nodes, name);
        return named.isEmpty() && name.matches("[0-9a-f]{8,40}")
                ? nodes.stream().filter(node -> node.id().startsWith(name)).toList()
                : named;
    }

    /** Returns the nodes whose removal some node has witnessed since its start. */
    public List<ClusterMap.Node> removed() {
        return answers.stream()
                .map(Answer::report)
                .filter(Objects::nonNull)
                .flatMap(status -> status.removedNodes().stream())
                .filter(node -> map.node(node.id()) == null)
                .map(NodeStatus.Member::node)
                .distinct()
                .toList();
    }

    /** Returns the removed node that a name means, or null if it means a member or is unknown. */
    public ClusterMap.@Nullable Node removed(String name) {
        List<ClusterMap.Node> found = NUMBER.matcher(name).matches()
                ? List.of()
                : matching(
                        Stream.concat(map.nodes().stream(), removed().stream()).toList(), name);
        return found.isEmpty() || found.stream().anyMatch(map.nodes()::contains) ? null : found.getFirst();
    }

    /** Returns the status of a node, or null if it has not responded. */
    public @Nullable NodeStatus statusOf(String nodeId) {
        return answers.stream()
                .filter(answer -> answer.node().id().equals(nodeId))
                .findFirst()
                .map(Answer::report)
                .orElse(null);
    }

    /** Returns the status of the nodes that have responded, by ID. */
    public Map<String, NodeStatus> statuses() {
        Map<String, NodeStatus> statuses = new TreeMap<>();
        for (Answer answer : answers) {
            if (answer.report() != null) {
                statuses.put(answer.node().id(), answer.report());
            }
        }
        return statuses;
    }

    /** Returns the zone that each node reports, by ID. */
    public Map<String, String> zones() {
        Map<String, String> zones = new TreeMap<>();
        statuses().forEach((id, status) -> zones.put(id, status.zone()));
        return zones;
    }

    /** Returns whether every node responds and every group has a leader. */
    public boolean healthy() {
        return answers.stream().allMatch(answer -> answer.report() != null) && hasLeaders();
    }

    public boolean hasLeaders() {
        return leads().stream().allMatch(lead -> lead.leader() != null);
    }

    /** Returns the status of the leader of the metadata group, which has the newest spec. */
    public Optional<NodeStatus> metadataLeader() {
        return leads().stream().findFirst().map(Lead::leader).map(leader -> statusOf(leader.id()));
    }

    /** Returns the default while the metadata group has no leader. */
    public PlacementPolicy policy() {
        return metadataLeader().map(NodeStatus::policy).orElse(PlacementPolicy.NONE);
    }

    /** Returns the lowest cluster version that a responding node reports. The first release reports none. */
    public ClusterVersion lowestVersion() {
        return statuses().values().stream()
                .filter(status -> !status.predates(ClusterVersion.V2))
                .map(NodeStatus::knownVersion)
                .min(Comparator.naturalOrder())
                .orElse(ClusterVersion.NEWEST);
    }

    /** Returns whether a node is up to date in all its groups. */
    public boolean isUpToDate(ClusterMap.Node node) {
        return leads().stream()
                .filter(lead -> lead.group().members().contains(node.id()))
                .allMatch(lead -> fault(lead, node.id()).isEmpty());
    }

    /** Returns why a member of a group is not up to date, as its leader sees it. */
    public Optional<String> fault(Lead lead, String member) {
        if (lead.leader == null || lead.report == null) {
            return Optional.of("group " + lead.group.id() + " has no leader");
        }
        if (lead.leader.id().equals(member)) {
            return Optional.empty();
        }
        NodeStatus status = statusOf(member);
        if (status != null && status.behind()) {
            return Optional.of(map.name(member) + " is still applying its log or rebuilding its indexes");
        }
        ReplicaStatus.Follower follower = lead.report.follower(member).orElse(null);
        if (follower == null || !follower.alive()) {
            return Optional.of(map.name(member) + " is down");
        }
        return follower.isUpToDate()
                ? Optional.empty()
                : Optional.of(String.format(Locale.ROOT, "%s is %,d entries behind", map.name(member), follower.lag()));
    }

    /** @throws UserError if the group does not exist */
    public ClusterMap.Group group(int id) {
        ClusterMap.Group group = map.group(id);
        if (group == null) {
            String all = map.groups().stream()
                    .map(each -> Integer.toString(each.id()))
                    .collect(Collectors.joining(", "));
            throw new UserError("there is no group " + id + ": the cluster has " + all);
        }
        return group;
    }

    /** @throws UserError if the node is a standalone server that accepts no cluster commands */
    public static void requireClusterPort(ClusterMap.Node node) {
        if (node.clusterPort() == 0) {
            throw new UserError("the server at " + addressOf(node)
                    + " has no cluster-port, which this command requires: set it and restart the server");
        }
    }

    /** Returns the number of groups with which the cluster was created, or 0 if no node knows it. */
    public int initialGroups() {
        return statuses().values().stream()
                .mapToInt(NodeStatus::initialGroups)
                .max()
                .orElse(0);
    }
}
