package dev.balsa.node.client;

import dev.balsa.node.config.NodeNames;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.cluster.ClusterMapCodec;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.internal.NodeReport;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.proxy.config.UserError;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The status of every node of a cluster, queried concurrently. Immutable. */
public record ClusterReport(ClusterMap map, List<Answer> answers) {
    private static final int TIMEOUT_MILLIS = 2_000;
    private static final Pattern NUMBER = Pattern.compile("[0-9]{1,4}");
    /**
     * @param report null if the node did not respond
     * @param problem the reason for that, or empty
     * @param more the replies to additional commands, as maps, lists, strings and numbers; an error reply is a string
     */
    public record Answer(ClusterMap.Node node, @Nullable NodeReport report, String problem, List<Object> more) {
        public Answer(ClusterMap.Node node, @Nullable NodeReport report, String problem) {
            this(node, report, problem, List.of());
        }

        /** Returns the reply to an additional command if it is a map, otherwise an empty report. */
        public NodeReport extraReport(int question) {
            return new NodeReport(question < more.size() ? NodeReport.map(more.get(question)) : Map.of());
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
            @Nullable NodeReport report) {}

    /** @param statuses of the nodes that have responded, by ID */
    public static ClusterReport of(ClusterMap map, Map<String, NodeReport> statuses) {
        return new ClusterReport(
                map,
                map.nodes().stream()
                        .map(node -> new Answer(
                                node,
                                statuses.get(node.id()),
                                statuses.containsKey(node.id()) ? "" : "it does not respond"))
                        .toList());
    }

    public static ClusterReport ask(String address, ConnectOptions access) {
        return ask(address, access, List.of());
    }

    /**
     * Fetches the map from {@code address}, then queries every node in it.
     *
     * @param questions additional commands to send to each node
     */
    public static ClusterReport ask(String address, ConnectOptions access, List<List<String>> questions) {
        ClusterMap map;
        try (RespClient client = RespClient.open(address, access, TIMEOUT_MILLIS)) {
            map = map(client, address);
        } catch (IOException e) {
            throw new UserError(ConnectionErrors.explain(address, access, e));
        } catch (UserError e) {
            throw ConnectionErrors.explain(address, e);
        }
        List<Future<Answer>> answers;
        try (ExecutorService all = Executors.newVirtualThreadPerTaskExecutor()) {
            answers = map.nodes().stream()
                    .map(node -> all.submit(() -> ask(node, access, questions)))
                    .toList();
        }
        return new ClusterReport(map, answers.stream().map(Future::resultNow).toList());
    }

    /** Fetches a server's current cluster map. */
    public static ClusterMap map(RespClient client, String address) throws IOException {
        if (!(client.ask(InternalCommand.MAP.array()) instanceof RespReply.Bulk(byte[] bytes))) {
            throw new UserError(address + " returned no cluster map");
        }
        return ClusterMapCodec.decode(bytes);
    }

    /** Returns the address for status queries to a node. */
    public static String addressOf(ClusterMap.Node node) {
        return node.clusterPort() != 0 ? node.clusterAddress() : node.host() + ":" + node.port();
    }

    private static Answer ask(ClusterMap.Node node, ConnectOptions access, List<List<String>> questions) {
        try (RespClient client = RespClient.open(addressOf(node), access, TIMEOUT_MILLIS)) {
            NodeReport status = status(client);
            List<Object> more = new ArrayList<>();
            for (List<String> question : questions) {
                more.add(NodeReport.plain(client.exchange(question)));
            }
            return new Answer(node, status, "", more);
        } catch (IOException | RuntimeException e) {
            return new Answer(node, null, String.valueOf(e.getMessage()));
        }
    }

    /** BALSA STATUS of the node at the other end. */
    public static NodeReport status(RespClient client) throws IOException {
        client.ask("HELLO", "3");
        return NodeReport.of(client.ask(InternalCommand.STATUS.array()));
    }

    /** Returns for each group the node that leads it in the highest term. */
    public List<Lead> leads() {
        List<Lead> leads = new ArrayList<>();
        for (ClusterMap.Group group : map.groups()) {
            Lead found = new Lead(group, null, null);
            for (Answer answer : answers) {
                for (NodeReport replica : answer.report() == null
                        ? List.<NodeReport>of()
                        : answer.report().groups()) {
                    boolean leading = replica.number("id") == group.id()
                            && replica.text("role").equals("leader");
                    if (leading
                            && (found.report() == null
                                    || replica.number("term") > found.report().number("term"))) {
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
                .flatMap(status -> status.list("removed-nodes").stream())
                .filter(node -> map.node(node.text("id")) == null)
                .map(node -> new ClusterMap.Node(
                        node.text("id"),
                        node.text("host"),
                        (int) node.number("port"),
                        (int) node.number("cluster-port"),
                        (int) node.number("raft-port")))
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
    public @Nullable NodeReport statusOf(String nodeId) {
        return answers.stream()
                .filter(answer -> answer.node().id().equals(nodeId))
                .findFirst()
                .map(Answer::report)
                .orElse(null);
    }

    /** Returns the status of the nodes that have responded, by ID. */
    public Map<String, NodeReport> statuses() {
        Map<String, NodeReport> statuses = new TreeMap<>();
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
        statuses().forEach((id, status) -> zones.put(id, status.text("zone")));
        return zones;
    }

    /** Returns the groups that have no leader or still have the node as a Raft member, regardless of the map. */
    public List<Integer> counting(ClusterMap.Node node) {
        // A leader reports a member that is not in the map by its address.
        Set<String> names = Set.of(node.id(), node.raftAddress());
        return leads().stream()
                .filter(lead -> lead.leader() == null
                        || lead.report() == null
                        || names.contains(lead.leader().id())
                        || lead.report().list("followers").stream().anyMatch(one -> names.contains(one.text("id"))))
                .map(lead -> lead.group().id())
                .toList();
    }

    /** Returns whether every node responds and every group has a leader. */
    public boolean healthy() {
        return answers.stream().allMatch(answer -> answer.report() != null)
                && leads().stream().allMatch(lead -> lead.leader() != null);
    }

    /** @param health the fields of the health verdict */
    public String json(Map<String, Object> health) {
        List<Map<String, Object>> nodes = new ArrayList<>();
        for (Answer answer : answers) {
            Map<String, Object> node = Json.object(
                    "id",
                    answer.node().id(),
                    "name",
                    map.name(answer.node()),
                    "host",
                    answer.node().host(),
                    "port",
                    answer.node().port(),
                    "cluster-port",
                    answer.node().clusterPort(),
                    "raft-port",
                    answer.node().raftPort(),
                    "state",
                    answer.report() == null ? "down" : "up");
            if (answer.report() == null) {
                node.put("problem", answer.problem());
            } else {
                answer.report().fields().forEach((name, value) -> {
                    if (!List.of("nodes", "removed-nodes", "id", "name").contains(name)) {
                        node.put(name, value);
                    }
                });
            }
            nodes.add(node);
        }
        List<Map<String, Object>> groups = new ArrayList<>();
        for (Lead lead : leads()) {
            Map<String, Object> group = new LinkedHashMap<>();
            group.put("id", lead.group().id());
            group.put("leader", lead.leader() == null ? null : lead.leader().id());
            if (lead.report() != null) {
                group.putAll(lead.report().fields());
                group.put("leader", lead.leader() == null ? null : lead.leader().id());
            }
            groups.add(group);
        }
        return Json.indented(Json.object(
                "healthy", healthy(), "health", health, "epoch", map.epoch(), "nodes", nodes, "groups", groups));
    }
}
