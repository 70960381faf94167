package dev.balsa.node.cli;

import dev.balsa.node.NodeMain;
import dev.balsa.node.cli.error.UserError;
import dev.balsa.node.cli.parts.Subcommand;
import dev.balsa.node.cli.remote.RespClient;
import dev.balsa.node.config.NodeConfig;
import dev.balsa.node.files.Directories;
import dev.balsa.proxy.Proxy;
import dev.balsa.proxy.ProxyConfig;
import dev.balsa.proxy.connection.RespServer;
import dev.balsa.proxy.front.FrontSettings;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code balsa train}: a whole cluster in this process does for some seconds what clusters do. The launcher runs it
 * with a JVM that writes down which classes and methods that takes, and starts servers with the record from then on.
 */
@Command(
        name = "train",
        description = "Lets Java learn what servers do, once after an installation: they start in half the time from "
                + "then on, and serve twice as much in their first seconds. Takes half a minute.")
final class TrainCommand extends Subcommand implements Callable<Integer> {
    private static final int START_SECONDS_MAX = 60;
    private static final long AGAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final int NODES = 3;
    private static final int CLIENTS = 16;
    private static final int PIPELINE = 16;
    private static final int KEYS = 10_000;
    private static final int PORT_FIRST = 20_000;
    private static final int PORT_LAST = 29_000;
    private static final int PORT_STEP = 500;
    private static final String VALUE = "v".repeat(64);

    @Option(names = "--seconds", defaultValue = "12", description = "How long it works (default ${DEFAULT-VALUE}).")
    private int seconds;

    private final LongAdder commands = new LongAdder();

    @Override
    public Integer call() throws Exception {
        Path directory = Files.createTempDirectory("balsa-train");
        try {
            UpFiles files = UpFiles.open(new UpOptions(NODES, 1, freePort(), "127.0.0.1", directory, false, false));
            List<NodeConfig> configs = new ArrayList<>();
            for (int i = 1; i <= NODES; i++) {
                String data = files.options().nodeDirectory(i).toString();
                configs.add(NodeConfig.load(files.config(i), List.of("--dir", data, "--loglevel", "warning")));
            }
            train(files.options().port(), configs);
            say("Java has seen " + commands.sum() + " commands");
            return 0;
        } finally {
            Directories.remove(directory);
        }
    }

    private void train(int port, List<NodeConfig> configs) throws Exception {
        List<CompletableFuture<Integer>> nodes = configs.stream().map(TrainCommand::start).toList();
        EventLoopGroup loops = RespServer.newLoops(1, configs.getFirst().ioTransport());
        List<String> seeds = configs.stream().map(config -> "127.0.0.1:" + config.clusterPort()).toList();
        ProxyConfig config = new ProxyConfig(seeds, List.of("127.0.0.1"), port, 1, configs.getFirst().ioTransport(),
                configs.getFirst().clusterSecret(), START_SECONDS_MAX, Map.of(), null, new FrontSettings());
        try (Proxy _ = Proxy.start(config, loops, () -> {})) {
            // Half of the clients at the front, the others at each of the nodes.
            load(configs.stream().flatMap(node -> Stream.of(port, node.clientPort())).toList());
            for (NodeConfig node : configs) {
                try (RespClient client = new RespClient("127.0.0.1", node.clientPort(), START_SECONDS_MAX * 1000)) {
                    client.send(RespClient.words("SHUTDOWN", "NOSAVE"));
                }
            }
            for (CompletableFuture<Integer> node : nodes) {
                node.get(START_SECONDS_MAX, TimeUnit.SECONDS);
            }
        } finally {
            var _ = loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        }
    }

    private static CompletableFuture<Integer> start(NodeConfig config) {
        return CompletableFuture.supplyAsync(() -> {
            try {
                return NodeMain.run(config);
            } catch (Exception e) {
                throw new CompletionException(e);
            }
        }, task -> Thread.ofPlatform().daemon().start(task));
    }

    private void load(List<Integer> ports) throws InterruptedException {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        List<Thread> clients = IntStream.range(0, CLIENTS)
                .mapToObj(i -> Thread.ofPlatform().start(() -> work(ports.get(i % ports.size()), i, end))).toList();
        for (Thread client : clients) {
            client.join();
        }
    }

    /** One command at a time and many at once, in turn, as far as the cluster is ready for them. */
    private void work(int port, int client, long end) {
        while (end - System.nanoTime() > 0) {
            try (RespClient server = new RespClient("127.0.0.1", port, START_SECONDS_MAX * 1000)) {
                for (int round = client; end - System.nanoTime() > 0; round++) {
                    List<byte[][]> requests = requests(round, round / 1000 % 2 == 0 ? 1 : PIPELINE);
                    server.send(requests);
                    for (int i = 0; i < requests.size(); i++) {
                        server.receive();
                    }
                    commands.add(requests.size());
                }
            } catch (IOException notYet) {
                LockSupport.parkNanos(AGAIN_NANOS);
            }
        }
    }

    private static List<byte[][]> requests(int round, int count) {
        return IntStream.range(0, count).mapToObj(i -> {
            int number = (round * 31 + i * 7) % KEYS;
            String key = "key:" + number;
            return RespClient.words(switch (round % 16) {
                case 0 -> new String[] {"INCR", "counter:" + number};
                case 1 -> new String[] {"HSET", "hash:" + number, "field", VALUE};
                case 2 -> new String[] {"LPUSH", "list:" + number % 100, VALUE};
                case 3 -> new String[] {"RPOP", "list:" + number % 100};
                case 4 -> new String[] {"ZADD", "zset:" + number % 100, Integer.toString(number), key};
                case 5 -> new String[] {"SET", key, VALUE, "EX", "100"};
                case 6 -> new String[] {"HGET", "hash:" + number, "field"};
                case 7, 8, 9, 10 -> new String[] {"GET", key};
                default -> new String[] {"SET", key, VALUE};
            });
        }).toList();
    }

    private static int freePort() {
        for (int port = PORT_FIRST; port < PORT_LAST; port += PORT_STEP) {
            UpOptions options = new UpOptions(NODES, 1, port, "127.0.0.1", Path.of(""), false, false);
            IntStream all = IntStream.rangeClosed(1, NODES).flatMap(i -> IntStream.of(
                    options.plainPort(i), options.clusterPort(i), options.raftPort(i, PortRange.outgoing())));
            if (PortCheck.isFree(port) && all.allMatch(PortCheck::isFree)) {
                return port;
            }
        }
        throw new UserError("no free ports between " + PORT_FIRST + " and " + PORT_LAST);
    }
}
