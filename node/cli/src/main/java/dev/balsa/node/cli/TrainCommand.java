package dev.balsa.node.cli;

import dev.balsa.node.Node;
import dev.balsa.node.NodeMain;
import dev.balsa.node.cli.parts.Subcommand;
import dev.balsa.node.client.RespClient;
import dev.balsa.node.config.NodeConfig;
import dev.balsa.node.files.Directories;
import dev.balsa.proto.error.UserError;
import dev.balsa.proxy.Proxy;
import dev.balsa.proxy.ProxyConfig;
import dev.balsa.proxy.connection.RespServer;
import dev.balsa.proxy.frontend.FrontendSettings;
import io.netty.channel.EventLoopGroup;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code balsa train}: runs a cluster and a standalone server in this process under load for some seconds. The launcher
 * runs it in a JVM that records the classes and methods used (an AOT cache), and starts servers with that cache.
 */
@Command(
        name = "train",
        description = "Build the JVM's ahead-of-time cache. Run it once after installation; it takes about 30 seconds."
                + " Servers then start in half the time and have twice the throughput in their first seconds.")
final class TrainCommand extends Subcommand implements Callable<Integer> {
    private static final int START_SECONDS_MAX = 60;
    private static final int NODES = 3;
    private static final int DISCONNECTS = 4;
    private static final long FAULT_MILLIS = 100;
    private static final int PORT_FIRST = 20_000;
    private static final int PORT_LAST = 29_000;
    private static final int PORT_STEP = 500;

    @Option(
            names = "--seconds",
            defaultValue = "20",
            description = "Duration of the training load in seconds (default: ${DEFAULT-VALUE}).")
    private int seconds;

    @Override
    public Integer call() throws Exception {
        // The launcher names a directory that it removes even if this process is killed.
        Path parent = Path.of(System.getProperty("balsa.train.dir", System.getProperty("java.io.tmpdir")));
        Path directory = Files.createTempDirectory(parent, "balsa-train");
        try {
            UpFiles files =
                    UpFiles.open(new UpOptions(NODES, 1, freePort(PORT_FIRST), "127.0.0.1", directory, false, false));
            List<NodeConfig> configs = new ArrayList<>();
            for (int i = 1; i <= NODES; i++) {
                String data = files.options().nodeDirectory(i).toString();
                configs.add(NodeConfig.load(files.config(i), List.of("--dir", data, "--loglevel", "warning")));
            }
            UpOptions alone = new UpOptions(
                    1,
                    1,
                    freePort(files.options().port() + PORT_STEP),
                    "127.0.0.1",
                    directory.resolve("alone"),
                    false,
                    false);
            NodeConfig server = NodeConfig.load(
                    null,
                    List.of(
                            "--dir",
                            alone.directory().toString(),
                            "--loglevel",
                            "warning",
                            "--bind",
                            alone.bind(),
                            "--port",
                            Integer.toString(alone.plainPort(1))));
            println("trained the JVM with " + train(files.options().port(), configs, server) + " commands");
            return 0;
        } finally {
            Directories.remove(directory);
        }
    }

    private long train(int port, List<NodeConfig> configs, NodeConfig server) throws Exception {
        List<NodeConfig> all =
                Stream.concat(configs.stream(), Stream.of(server)).toList();
        List<Node> serving = new CopyOnWriteArrayList<>();
        List<CompletableFuture<Integer>> nodes =
                all.stream().map(config -> start(config, serving::add)).toList();
        EventLoopGroup loops = RespServer.newLoops(1, configs.getFirst().ioTransport());
        List<String> seeds = configs.stream()
                .map(config -> "127.0.0.1:" + config.clusterPort())
                .toList();
        ProxyConfig config = new ProxyConfig(
                seeds,
                List.of("127.0.0.1"),
                port,
                1,
                configs.getFirst().ioTransport(),
                configs.getFirst().clusterSecret(),
                START_SECONDS_MAX,
                Map.of(),
                null,
                new FrontendSettings());
        try (Proxy _ = Proxy.start(config, loops, () -> {})) {
            List<Integer> ports = Stream.concat(Stream.of(port), all.stream().map(NodeConfig::clientPort))
                    .toList();
            long commands = new TrainingLoad(Duration.ofSeconds(seconds)).run(ports);
            Node leader = serving.stream()
                    .filter(node -> node.state().map().nodes().size() == NODES)
                    .max(Comparator.comparing(
                            node -> node.state().groups().getFirst().leads()))
                    .orElseThrow(() -> new UserError("the nodes of the training have not started"));
            commands += failOver(leader, ports);
            for (NodeConfig node : all) {
                if (node.clientPort() == leader.state().config().clientPort()) {
                    continue;
                }
                try (RespClient client = new RespClient("127.0.0.1", node.clientPort(), START_SECONDS_MAX * 1000)) {
                    client.send(RespClient.words("SHUTDOWN", "NOSAVE"));
                }
            }
            for (CompletableFuture<Integer> node : nodes) {
                node.get(START_SECONDS_MAX, TimeUnit.SECONDS);
            }
            return commands;
        } finally {
            var _ = loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        }
    }

    /** Drops the connections of the leader under load and stops it, so that a real failover finds its code linked. */
    private static long failOver(Node leader, List<Integer> ports) throws InterruptedException {
        Executor soon = CompletableFuture.delayedExecutor(FAULT_MILLIS, TimeUnit.MILLISECONDS);
        long commands = 0;
        for (int i = 0; i < DISCONNECTS; i++) {
            soon.execute(leader.state().frontend().clients()::closeAll);
            commands += new TrainingLoad(Duration.ofMillis(3 * FAULT_MILLIS)).run(ports);
        }
        soon.execute(() -> leader.state().shutdown(true));
        return commands + new TrainingLoad(Duration.ofMillis(3 * FAULT_MILLIS)).run(ports);
    }

    private static CompletableFuture<Integer> start(NodeConfig config, Consumer<Node> serving) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return NodeMain.run(config, serving, _ -> {});
                    } catch (Exception e) {
                        throw new CompletionException(e);
                    }
                },
                task -> Thread.ofPlatform().daemon().start(task));
    }

    private static int freePort(int from) {
        for (int port = from; port < PORT_LAST; port += PORT_STEP) {
            UpOptions options = new UpOptions(NODES, 1, port, "127.0.0.1", Path.of(""), false, false);
            IntStream all = IntStream.rangeClosed(1, NODES)
                    .flatMap(i -> IntStream.of(
                            options.plainPort(i), options.clusterPort(i), options.raftPort(i, PortRange.outgoing())));
            if (PortCheck.isFree(port) && all.allMatch(PortCheck::isFree)) {
                return port;
            }
        }
        throw new UserError("no free ports between " + PORT_FIRST + " and " + PORT_LAST);
    }
}
