package dev.balsa.node.cli;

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
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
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
        List<CompletableFuture<Integer>> nodes =
                all.stream().map(TrainCommand::start).toList();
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
            long commands = new TrainingLoad(seconds)
                    .run(Stream.concat(Stream.of(port), all.stream().map(NodeConfig::clientPort))
                            .toList());
            for (NodeConfig node : all) {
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

    private static CompletableFuture<Integer> start(NodeConfig config) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return NodeMain.run(config);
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
