package dev.balsa.chaos.cluster;

import dev.balsa.chaos.client.RespSocket;
import dev.balsa.proxy.config.Bind;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A cluster of nodes, each with its own directory and addresses, and of proxies in front of them. The nodes are local
 * processes unless they were {@link #given}. Owned by the test's thread.
 */
public final class TestCluster implements AutoCloseable {
    private final Path directory;
    private final boolean namespaces;
    private final List<String> directives;
    private final List<NodeProcess> nodes = new CopyOnWriteArrayList<>();
    /** All nodes by number, including removed ones. */
    private final List<NodeProcess> ever = new CopyOnWriteArrayList<>();

    private final List<String> jvmOptions = new ArrayList<>();
    private final List<ProxyProcess> proxies = new ArrayList<>();
    private final ReservedPorts reserved = new ReservedPorts();

    private TestCluster(Path directory, boolean namespaces, List<String> directives) {
        this.directory = directory;
        this.namespaces = namespaces;
        this.directives = directives;
    }

    private NodeProcess.Ports ports(int number) throws IOException {
        if (namespaces) {
            return new NodeProcess.Ports(Namespaces.address(number), 6379, 6479, 16379);
        }
        String host = "127.0.1." + number;
        return new NodeProcess.Ports(host, reserved.reserve(host), reserved.reserve(host), reserved.reserve(host));
    }

    private NodeProcess add(NodeProcess node) {
        nodes.add(node);
        ever.add(node);
        return node;
    }

    /** The network of the namespaces is private, and its clients have no password. */
    private static List<String> openToTheNetwork(String host) {
        return Bind.isLoopback(host) ? List.of() : List.of("protected-mode no");
    }

    /** @param lines configuration lines in addition to the common ones */
    private NodeProcess add(NodeProcess.Ports own, List<String> lines) throws IOException {
        int number = ever.size() + 1;
        Path home = Files.createDirectories(directory.resolve("node" + number)).toAbsolutePath();
        Path config = home.resolve("node.conf");
        Files.write(
                config,
                Stream.of(
                                List.of(
                                        "node-id " + id(number),
                                        "bind " + own.host(),
                                        "port " + own.plain(),
                                        "cluster-port " + own.cluster(),
                                        "raft-port " + own.raft(),
                                        "dir " + home),
                                openToTheNetwork(own.host()),
                                lines,
                                directives)
                        .flatMap(List::stream)
                        .toList());
        Path log = directory.resolve("node" + number + ".log");
        ChildProcess process = new ChildProcess(
                List.of("node", config.toString()), log, namespaces ? Namespaces.prefix(number) : List.of());
        process.jvmOptions(jvmOptions);
        return add(new NodeProcess(number, home, log, own, process));
    }

    /**
     * Prepares (does not start) a cluster; node <i>i</i> gets the loopback address 127.0.1.<i>i</i>, so that its
     * traffic can be distinguished.
     *
     * @param directives further lines for every node's configuration
     */
    public static TestCluster create(Path directory, int nodeCount, int groupCount, String... directives)
            throws IOException {
        return create(new TestCluster(directory, false, List.of(directives)), nodeCount, groupCount);
    }

    /** Like {@link #create}, with each node in its own network namespace. The {@link Namespaces} must already exist. */
    public static TestCluster createInNamespaces(Path directory, int nodeCount, int groupCount, String... directives)
            throws IOException {
        return create(new TestCluster(directory, true, List.of(directives)), nodeCount, groupCount);
    }

    private static TestCluster create(TestCluster cluster, int nodeCount, int groupCount) throws IOException {
        List<NodeProcess.Ports> all = new ArrayList<>();
        List<String> lines = new ArrayList<>(List.of("groups " + groupCount));
        for (int i = 1; i <= nodeCount; i++) {
            NodeProcess.Ports own = cluster.ports(i);
            all.add(own);
            lines.add("cluster-node " + id(i) + " " + own.host() + " " + own.plain() + " " + own.cluster() + " "
                    + own.raft());
        }
        for (NodeProcess.Ports own : all) {
            NodeProcess _ = cluster.add(own, lines);
        }
        return cluster;
    }

    /**
     * Prepares (does not start) an additional node, which joins the cluster.
     *
     * @param asked the existing member that the new node contacts
     */
    public NodeProcess addNode(NodeProcess asked) throws IOException {
        return add(ports(ever.size() + 1), List.of("join " + asked.ports().clusterAddress()));
    }

    /** Marks a node as being removed: its exit is expected, and it is not restarted. */
    public void retire(NodeProcess node) {
        nodes.remove(node);
        node.mayHaveEnded();
    }

    /** Adds JVM options for all nodes and proxies, including nodes that are added later. */
    public void jvmOptions(List<String> options) {
        jvmOptions.addAll(options);
        nodes.forEach(node -> node.jvmOptions(options));
        proxies.forEach(proxy -> proxy.jvmOptions(options));
    }

    /**
     * Wraps nodes that are already running elsewhere.
     *
     * @param directory the directory for the harness's own files
     */
    public static TestCluster given(Path directory, List<NodeProcess.Ports> ports, ControlScript script) {
        TestCluster cluster = new TestCluster(directory, false, List.of());
        for (int i = 1; i <= ports.size(); i++) {
            NodeProcess _ = cluster.add(new NodeProcess(
                    i,
                    directory.resolve("node" + i),
                    directory.resolve("node" + i + ".log"),
                    ports.get(i - 1),
                    new ScriptedMachine(script, i)));
        }
        return cluster;
    }

    /**
     * Prepares (does not start) a proxy in the root network namespace, with all nodes as seeds.
     *
     * @param directives additional lines of its configuration
     */
    public ProxyProcess addProxy(String... directives) throws IOException {
        NodeProcess.Ports first = nodes.getFirst().ports();
        String host = first.host().equals(Namespaces.address(1)) ? Namespaces.hostAddress() : first.host();
        int port = reserved.reserve(host);
        Path config = directory.resolve("proxy.conf");
        List<String> lines = new ArrayList<>(openToTheNetwork(host));
        lines.addAll(List.of(directives));
        lines.addAll(List.of(
                "bind " + host,
                "port " + port,
                "seeds "
                        + String.join(
                                " ",
                                nodes.stream()
                                        .map(node -> node.ports().clusterAddress())
                                        .toList())));
        Files.write(config, lines);
        Path log = directory.resolve("proxy.log");
        ProxyProcess proxy = new ProxyProcess(
                new InetSocketAddress(host, port),
                log,
                new ChildProcess(List.of("proxy", config.toString()), log, List.of()));
        proxies.add(proxy);
        return proxy;
    }

    public List<ProxyProcess> proxies() {
        return proxies;
    }

    private static String id(int number) {
        return String.format(Locale.ROOT, "%040x", number);
    }

    public List<NodeProcess> nodes() {
        return nodes;
    }

    /** Returns all nodes, including removed ones. */
    public List<NodeProcess> nodesEver() {
        return ever;
    }

    /** Returns a node by its number, starting at 1. */
    public NodeProcess node(int number) {
        return ever.get(number - 1);
    }

    public void startAll() throws IOException {
        for (NodeProcess node : nodes) {
            if (!node.isAlive()) {
                node.start();
            }
        }
        for (ProxyProcess proxy : proxies) {
            if (!proxy.isAlive()) {
                proxy.start();
            }
        }
    }

    /**
     * Returns the leader of slot 0's group according to {@code asked}, or 0 if that node knows of none or is
     * unreachable.
     */
    public int leader(NodeProcess asked) {
        try (RespSocket socket = asked.ports().connectCluster(2_000)) {
            String slots = socket.call("CLUSTER", "SLOTS");
            // The first range: "*:0 :16383 *$127.0.1.2 :port $id *…": the first address is its leader's.
            Matcher first = Pattern.compile("\\$(\\S+) :(\\d+)").matcher(slots);
            return first.find() ? numberOf(first.group(1), Integer.parseInt(first.group(2))) : 0;
        } catch (IOException down) {
            return 0;
        }
    }

    /** Returns the running leader of slot 0's group according to any running node, or 0 if none is known. */
    public int leader() {
        for (NodeProcess node : nodes) {
            int leader = node.isAlive() ? leader(node) : 0;
            if (leader > 0 && node(leader).isAlive()) {
                return leader;
            }
        }
        return 0;
    }

    private int numberOf(String host, int clusterPort) {
        for (NodeProcess node : nodes) {
            if (node.ports().host().equals(host) && node.ports().cluster() == clusterPort) {
                return node.number();
            }
        }
        return 0;
    }

    /** Returns whether the node acknowledges a write and answers a read of every group. */
    public static boolean serves(NodeProcess node) {
        try (RespSocket socket = node.ports().connect(2_000)) {
            return socket.call("SET", "probe", "1").equals("+OK")
                    && socket.call("DBSIZE").startsWith(":");
        } catch (IOException notYet) {
            return false;
        }
    }

    /**
     * Returns the applied index of each of the node's groups, in order, or an empty list if the node is unreachable.
     */
    public static List<Long> applied(NodeProcess node) {
        return matchReplicas(node, "applied=(\\d+)")
                .map(found -> Long.parseLong(found.group(1)))
                .toList();
    }

    /** Returns whether a reachable node leads each group. */
    public boolean hasAllLeaders() {
        Map<String, Boolean> led = nodes().stream()
                .filter(NodeProcess::isAlive)
                .flatMap(node -> matchReplicas(node, "(group\\d+):.*?role=(\\w+)"))
                .collect(Collectors.toMap(
                        found -> found.group(1), found -> found.group(2).equals("leader"), Boolean::logicalOr));
        return !led.isEmpty() && !led.containsValue(false);
    }

    /** Returns the highest value of an index of INFO, such as {@code applied}, for each group that has a leader. */
    public Map<String, Long> indexesOfLeaders(String name) {
        return nodes().stream()
                .filter(NodeProcess::isAlive)
                .flatMap(node -> matchReplicas(node, "(group\\d+):.*?role=leader.*?," + name + "=(\\d+)"))
                .collect(Collectors.toMap(found -> found.group(1), found -> Long.parseLong(found.group(2)), Math::max));
    }

    private static Stream<MatchResult> matchReplicas(NodeProcess node, String pattern) {
        try (RespSocket socket = node.ports().connectCluster(2_000)) {
            return Pattern.compile(pattern)
                    .matcher(socket.call("INFO", "balsa_groups"))
                    .results();
        } catch (IOException down) {
            return Stream.empty();
        }
    }

    /** Returns the fields of some sections of the node's INFO. */
    public static Map<String, String> info(NodeProcess node, String... sections) throws IOException {
        try (RespSocket socket = node.ports().connectCluster(2_000)) {
            return socket.call(Stream.concat(Stream.of("INFO"), Stream.of(sections))
                            .toArray(String[]::new))
                    .lines()
                    .map(line -> line.split(":", 2))
                    .filter(field -> field.length == 2)
                    .collect(Collectors.toMap(field -> field[0], field -> field[1], (first, _) -> first));
        }
    }

    /** Group, index and digest of each of the node's replicas. */
    public static String digest(NodeProcess node) throws IOException {
        try (RespSocket socket = node.ports().connectCluster(10_000)) {
            return socket.call("BALSA", "DIGEST");
        }
    }

    /** Returns the end of each node's log, for the message of a failed test. */
    public String logs() {
        StringBuilder text = new StringBuilder();
        for (NodeProcess node : nodes) {
            text.append("--- node ")
                    .append(node.number())
                    .append('\n')
                    .append(node.tail())
                    .append('\n');
        }
        return text.toString();
    }

    /**
     * Kills the remaining processes, except {@link #given} nodes, and deletes the directory unless
     * {@code -Dbalsa.files.keep=true} is set.
     */
    @Override
    public void close() throws IOException {
        for (NodeProcess node : ever) {
            if (node.isHere() && node.isAlive()) {
                node.kill();
            }
        }
        proxies.stream().filter(ProxyProcess::isAlive).forEach(ProxyProcess::kill);
        reserved.close();
        if (Boolean.getBoolean("balsa.files.keep")) {
            return;
        }
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(file);
            }
        }
    }
}
