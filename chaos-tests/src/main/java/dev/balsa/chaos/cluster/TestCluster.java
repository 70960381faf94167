package dev.balsa.chaos.cluster;

import dev.balsa.chaos.client.RespSocket;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Some nodes, each with a directory and addresses of its own, and proxies in front of them. Processes of this machine,
 * unless they were {@link #given}. Owned by the test's thread.
 */
public final class TestCluster implements AutoCloseable {
    private final Path directory;
    private final boolean namespaces;
    private final List<String> directives;
    private final List<NodeProcess> nodes = new CopyOnWriteArrayList<>();
    /** By their numbers, with those that were taken out. */
    private final List<NodeProcess> ever = new CopyOnWriteArrayList<>();
    private final List<String> jvmOptions = new ArrayList<>();
    private final List<ProxyProcess> proxies = new ArrayList<>();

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
        int[] free = freePorts(host, 3);
        return new NodeProcess.Ports(host, free[0], free[1], free[2]);
    }

    private NodeProcess add(NodeProcess node) {
        nodes.add(node);
        ever.add(node);
        return node;
    }

    /** @param lines of its configuration beside those that all have */
    private NodeProcess add(NodeProcess.Ports own, List<String> lines) throws IOException {
        int number = ever.size() + 1;
        Path home = Files.createDirectories(directory.resolve("node" + number)).toAbsolutePath();
        Path config = home.resolve("node.conf");
        Files.write(config, Stream.of(List.of("node-id " + id(number), "bind " + own.host(), "port " + own.plain(),
                "cluster-port " + own.cluster(), "raft-port " + own.raft(), "dir " + home), lines, directives)
                .flatMap(List::stream).toList());
        Path log = directory.resolve("node" + number + ".log");
        ChildProcess process = new ChildProcess(List.of("node", config.toString()), log,
                namespaces ? Namespaces.prefix(number) : List.of());
        process.jvmOptions(jvmOptions);
        return add(new NodeProcess(number, home, log, own, process));
    }

    /**
     * Prepares (does not start) a cluster; node <i>i</i> gets the loopback address 127.0.1.<i>i</i>, so that its
     * traffic can be told from the others'.
     *
     * @param directives further lines for every node's configuration
     */
    public static TestCluster create(Path directory, int nodeCount, int groupCount, String... directives) throws IOException {
        return create(new TestCluster(directory, false, List.of(directives)), nodeCount, groupCount);
    }

    /** As {@link #create}, each node in a network namespace of its own ({@link Namespaces}, made before). */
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
     * Prepares (does not start) one node more, which joins the others.
     *
     * @param asked who is there and tells it who else is
     */
    public NodeProcess addNode(NodeProcess asked) throws IOException {
        return add(ports(ever.size() + 1), List.of("join " + asked.ports().clusterAddress()));
    }

    /** A node is about to be taken out: it may end, and is not started again. */
    public void retire(NodeProcess node) {
        nodes.remove(node);
        node.mayHaveEnded();
    }

    /** What the JVMs of all nodes and proxies are started with besides the usual, and of nodes that are added. */
    public void jvmOptions(List<String> options) {
        jvmOptions.addAll(options);
        nodes.forEach(node -> node.jvmOptions(options));
        proxies.forEach(proxy -> proxy.jvmOptions(options));
    }

    /**
     * Nodes that run already, somewhere.
     *
     * @param directory for what this side keeps
     */
    public static TestCluster given(Path directory, List<NodeProcess.Ports> ports, ControlScript script) {
        TestCluster cluster = new TestCluster(directory, false, List.of());
        for (int i = 1; i <= ports.size(); i++) {
            NodeProcess _ = cluster.add(new NodeProcess(i, directory.resolve("node" + i),
                    directory.resolve("node" + i + ".log"), ports.get(i - 1), new ScriptedMachine(script, i)));
        }
        return cluster;
    }

    /**
     * Prepares (does not start) a proxy that knows all nodes, on this machine's own network.
     *
     * @param directives further lines of its configuration
     */
    public ProxyProcess addProxy(String... directives) throws IOException {
        NodeProcess.Ports first = nodes.getFirst().ports();
        String host = first.host().equals(Namespaces.address(1)) ? Namespaces.hostAddress() : first.host();
        int port = freePorts(host, 1)[0];
        while (Set.of(first.plain(), first.cluster(), first.raft()).contains(port)) {
            port = freePorts(host, 1)[0];
        }
        Path config = directory.resolve("proxy.conf");
        List<String> lines = new ArrayList<>(List.of(directives));
        lines.addAll(List.of("bind " + host, "port " + port, "seeds " + String.join(" ", nodes.stream()
                .map(node -> node.ports().clusterAddress()).toList())));
        Files.write(config, lines);
        Path log = directory.resolve("proxy.log");
        ProxyProcess proxy = new ProxyProcess(new InetSocketAddress(host, port), log,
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

    /** Different ones: all are held until the last is found, or the system could give one of them twice. */
    static int[] freePorts(String host, int count) throws IOException {
        if (count == 0) {
            return new int[0];
        }
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getByName(host))) {
            int[] ports = Arrays.copyOf(freePorts(host, count - 1), count);
            ports[count - 1] = socket.getLocalPort();
            return ports;
        }
    }

    public List<NodeProcess> nodes() {
        return nodes;
    }

    /** With those that were taken out. */
    public List<NodeProcess> nodesEver() {
        return ever;
    }

    /** Node <i>number</i>, from 1 on. */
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
     * Which node leads the group of slot 0, as the node {@code asked} sees it; 0 = it knows of none or does not answer.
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

    /** Which node leads the group of slot 0, as one that lives sees it, and lives itself; 0 = nobody knows of any. */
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

    /** Whether a write through that node is acknowledged now, and a read of every group answered. */
    public static boolean serves(NodeProcess node) {
        try (RespSocket socket = node.ports().connect(2_000)) {
            return socket.call("SET", "probe", "1").equals("+OK") && socket.call("DBSIZE").startsWith(":");
        } catch (IOException notYet) {
            return false;
        }
    }

    /**
     * Up to which entry the node has applied the log of each of its groups, in their order; empty = it does not answer.
     */
    public static List<Long> applied(NodeProcess node) {
        try (RespSocket socket = node.ports().connectCluster(2_000)) {
            return Pattern.compile("applied=(\\d+)").matcher(socket.call("INFO", "balsa_groups")).results()
                    .map(found -> Long.parseLong(found.group(1)))
                    .toList();
        } catch (IOException down) {
            return List.of();
        }
    }

    /** Group, index and digest of each of the node's replicas. */
    public static String digest(NodeProcess node) throws IOException {
        try (RespSocket socket = node.ports().connectCluster(10_000)) {
            return socket.call("BALSA", "DIGEST");
        }
    }

    /** The ends of all logs, for a failing test's message. */
    public String logs() {
        StringBuilder text = new StringBuilder();
        for (NodeProcess node : nodes) {
            text.append("--- node ").append(node.number()).append('\n').append(node.tail()).append('\n');
        }
        return text.toString();
    }

    /** Kills what still runs, unless it was {@link #given}, and removes the directory. */
    @Override
    public void close() throws IOException {
        for (NodeProcess node : ever) {
            if (node.isHere() && node.isAlive()) {
                node.kill();
            }
        }
        proxies.stream().filter(ProxyProcess::isAlive).forEach(ProxyProcess::kill);
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(file);
            }
        }
    }
}
