package dev.balsa.chaos.clients;

import dev.balsa.chaos.cluster.NodeProcess;
import dev.balsa.testkit.Prerequisites;
import io.lettuce.core.RedisURI;
import io.lettuce.core.cluster.ClusterClientOptions;
import io.lettuce.core.cluster.ClusterTopologyRefreshOptions;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.RedisClusterClient;

/**
 * One long-lived cluster client each of Jedis, Lettuce and, if available, redis-py and ioredis. In every round each
 * client increments its own 30 counters, and records a failure if a counter did not grow by one.
 */
public final class CountingClients implements AutoCloseable {
    private static final int KEYS = 30;
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final List<Runnable> closing = new ArrayList<>();
    private final Map<String, Integer> rounds = new ConcurrentSkipListMap<>();
    private final List<String> wrong = new CopyOnWriteArrayList<>();
    private volatile boolean stop;

    public CountingClients(List<NodeProcess.Ports> seeds) throws IOException, InterruptedException {
        var jedis = RedisClusterClient.builder()
                .nodes(seeds.stream()
                        .map(ports -> new HostAndPort(ports.host(), ports.cluster()))
                        .collect(Collectors.toSet()))
                .clientConfig(DefaultJedisClientConfig.builder()
                        .socketTimeoutMillis(30_000)
                        .build())
                .build();
        closing.add(jedis::close);
        count("jedis", jedis::incr);
        System.setProperty("io.lettuce.core.iouring", "false");
        var lettuce = io.lettuce.core.cluster.RedisClusterClient.create(seeds.stream()
                .map(ports -> RedisURI.create(ports.host(), ports.cluster()))
                .toList());
        lettuce.setOptions(ClusterClientOptions.builder()
                .topologyRefreshOptions(ClusterTopologyRefreshOptions.builder()
                        .enablePeriodicRefresh(Duration.ofSeconds(1))
                        .build())
                .build());
        closing.add(lettuce::shutdown);
        count("lettuce", lettuce.connect().sync()::incr);
        List<String> addresses =
                seeds.stream().map(NodeProcess.Ports::clusterAddress).toList();
        // Debian's Python: another one on the PATH would not find its libraries.
        String python = "/usr/bin/python3";
        Prerequisites.require(
                Files.isExecutable(Path.of(python))
                        && Tool.run("", List.of(python, "-c", "import redis.cluster"))
                                        .status()
                                == 0,
                "python3-redis");
        program("redis-py", List.of(python, "src/test/masters/counting.py"), addresses);
        NodePackages.install();
        program("ioredis", List.of("node", NodePackages.program("counting.cjs")), addresses);
    }

    private void count(String name, ToLongFunction<String> incr) {
        begin(
                name,
                () -> IntStream.range(0, KEYS)
                        .mapToObj(key -> Long.toString(incr.applyAsLong(name + ":" + key)))
                        .collect(Collectors.joining(" ")));
    }

    private void program(String name, List<String> command, List<String> addresses) throws IOException {
        List<String> all = new ArrayList<>(command);
        all.addAll(addresses);
        Process process = new ProcessBuilder(all)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        closing.add(process::destroyForcibly);
        PrintStream in = new PrintStream(process.getOutputStream(), true, StandardCharsets.UTF_8);
        BufferedReader out = process.inputReader(StandardCharsets.UTF_8);
        begin(name, () -> {
            in.println();
            return String.valueOf(out.readLine());
        });
    }

    /** @param round returns the counts */
    private void begin(String name, Callable<String> round) {
        rounds.put(name, 0);
        Thread.ofPlatform().daemon().name(name).start(() -> {
            for (int count = 1; !stop; count++) {
                String counted;
                try {
                    counted = round.call();
                } catch (Exception e) {
                    counted = e.toString();
                }
                if (!counted.equals((count + " ").repeat(KEYS).strip())) {
                    wrong.add(name + ", round " + count + ": " + counted);
                    return;
                }
                rounds.put(name, count);
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        });
    }

    /** Returns the number of correct rounds of each client. */
    public Map<String, Integer> rounds() {
        return new TreeMap<>(rounds);
    }

    /** Returns the wrong results. A client stops at its first one. */
    public List<String> wrong() {
        return List.copyOf(wrong);
    }

    @Override
    public void close() {
        stop = true;
        closing.forEach(Runnable::run);
    }
}
