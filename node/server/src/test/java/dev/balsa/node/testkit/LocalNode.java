package dev.balsa.node.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.NodeMain;
import dev.balsa.node.client.RespClient;
import dev.balsa.node.command.MemoryTier;
import dev.balsa.node.config.NodeConfig;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.testkit.Ports;
import dev.balsa.testkit.Prerequisites;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A node in this process, which runs until it is stopped. */
public final class LocalNode {
    private static final int END_SECONDS_MAX = 60;
    private static final String READ_CONSISTENCY = System.getProperty("balsa.reads");

    private final int port;
    private final CompletableFuture<Integer> exit;

    private LocalNode(NodeConfig config) {
        port = config.port();
        exit = CompletableFuture.supplyAsync(() -> run(config), Thread::startVirtualThread);
    }

    /** @param options command-line options, as {@code --name value}; unspecified ports get free ones */
    public static LocalNode start(Path directory, String... options) {
        Prerequisites.forbidInUnitTier("a node");
        List<String> all = new ArrayList<>(List.of("--dir", directory.toString(), "--bind", "127.0.0.1"));
        if (READ_CONSISTENCY != null) {
            all.addAll(List.of("--read-consistency", READ_CONSISTENCY));
        }
        if (MemoryTier.PLACEMENT != null) {
            all.addAll(List.of("--tier-max-bytes", "100gb", "--tier-placement", MemoryTier.PLACEMENT));
        }
        all.addAll(List.of(options));
        for (String port : List.of("--port", "--raft-port")) {
            if (!all.contains(port)) {
                all.addAll(List.of(port, Integer.toString(Ports.free())));
            }
        }
        return new LocalNode(NodeConfig.load(null, all));
    }

    /** Returns the nodes of a cluster on free ports. Their IDs sort like their positions. */
    public static List<ClusterMap.Node> members(int count) {
        return IntStream.rangeClosed(1, count)
                .mapToObj(i -> new ClusterMap.Node(
                        Integer.toString(i).repeat(40), "127.0.0.1", Ports.free(), Ports.free(), Ports.free()))
                .toList();
    }

    /** Starts all members, each in a subdirectory. */
    public static List<LocalNode> startCluster(Path directory, List<ClusterMap.Node> members, String... options) {
        return members.stream()
                .map(self -> startMember(directory, members, self, options))
                .collect(Collectors.toCollection(ArrayList::new));
    }

    public static LocalNode startMember(
            Path directory, List<ClusterMap.Node> members, ClusterMap.Node self, String... options) {
        String peers = members.stream()
                .map(node -> " --cluster-node " + node.id() + " " + node.host() + " " + node.port() + " "
                        + node.clusterPort() + " " + node.raftPort())
                .collect(Collectors.joining());

        String line = "--node-id " + self.id() + " --port " + self.port() + " --raft-port " + self.raftPort()
                + " --election-timeout-millis 3000 --warm-up no" + peers;
        String[] all = Stream.concat(Stream.of(line.split(" ", -1)), Stream.of(options))
                .toArray(String[]::new);
        return start(directory.resolve(self.id()), all);
    }

    public static int run(NodeConfig config) {
        try {
            return NodeMain.run(config);
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns the port, on which the node may not be listening yet. */
    public int port() {
        return port;
    }

    public boolean hasEnded() {
        return exit.isDone();
    }

    /** Connects as soon as the node is the leader. */
    public RespClient connect() {
        return LocalServer.connect(port);
    }

    public void stop() throws Exception {
        try (RespClient client = connect()) {
            stop(client);
        }
    }

    /** Stops a node whose default user has a password. */
    public void stopAs(String password) throws Exception {
        try (RespClient client = new RespClient("127.0.0.1", port, 60_000)) {
            client.ask("AUTH", password);
            stop(client);
        }
    }

    /** @param how the arguments of SHUTDOWN, such as {@code NOSAVE} */
    public void stop(RespClient client, String... how) throws Exception {
        List<byte[]> words = new ArrayList<>(List.of("SHUTDOWN".getBytes(StandardCharsets.US_ASCII)));
        for (String word : how) {
            words.add(word.getBytes(StandardCharsets.US_ASCII));
        }
        client.send(words.toArray(byte[][]::new));
        assertThat(exit.get(END_SECONDS_MAX, TimeUnit.SECONDS)).isZero();
    }
}
