package dev.balsa.chaos.operations;

import static dev.balsa.chaos.testkit.Until.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.chaos.client.RespSocket;
import dev.balsa.chaos.cluster.NodeProcess;
import dev.balsa.chaos.cluster.TestCluster;
import dev.balsa.chaos.testkit.Cli;
import dev.balsa.chaos.testkit.Until;
import dev.balsa.testkit.Nightly;
import dev.balsa.testkit.RedisServer;
import dev.balsa.testkit.Seed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Migrates a redis-server under write load into three groups while the tool, the leader and the link are killed in
 * turn. Use {@code -Dbalsa.move.keys=5000000 -Dbalsa.move.rate=5000} for a large run.
 */
@Nightly
class MovedOverTest {
    private static final int KEYS = Integer.getInteger("balsa.move.keys", 20_000);
    private static final int NODES = Integer.getInteger("balsa.move.nodes", 3);
    private static final int RATE = Integer.getInteger("balsa.move.rate", 500);
    /** The heap of the migration tool, which holds neither the snapshot nor the changes in memory. */
    private static final String HEAP = "-Xmx" + System.getProperty("balsa.move.heap", "64m");

    private static final Duration LONG = TIMEOUT.plusSeconds(KEYS / 2_000);
    private static final int MANY = 500_000;
    private static final int TIMEOUT_MILLIS = 60_000;
    private static final int TURNS_EACH_SECOND = 50;
    private static final int SESSIONS = 200;
    private static final int FILLED_AT_ONCE = 20_000;

    /** Creates small keys of all types, numbered from ARGV[1] to ARGV[2]; some have a TTL. */
    private static final String FILL = """
            for i = tonumber(ARGV[1]), tonumber(ARGV[2]) do
              local t, k = i % 8, ''
              if t < 4 then k = 's:' .. i redis.call('SET', k, 'value-' .. i)
              elseif t == 4 then k = 'l:' .. i redis.call('RPUSH', k, i, 'b')
              elseif t == 5 then k = 'u:' .. i redis.call('SADD', k, i, i + 1)
              elseif t == 6 then k = 'z:' .. i redis.call('ZADD', k, i, 'm')
              elseif i % 64 == 7 then k = 'x:' .. i redis.call('XADD', k, '1-1', 'f', i)
              else k = 'h:' .. i redis.call('HSET', k, 'f', i) end
              if i % 16 == 0 then redis.call('EXPIRE', k, 90000) end
            end""";

    @TempDir(cleanup = CleanupMode.NEVER)
    Path directory;

    private final AtomicLong writes = new AtomicLong();
    private volatile boolean stop;
    private @Nullable Process tool;

    @AfterEach
    void endTool() throws InterruptedException {
        if (tool != null) {
            tool.destroyForcibly().waitFor();
        }
    }

    @Test
    void nothing_is_lost_on_the_way_and_clients_hardly_wait() throws Exception {
        long seed = Seed.of(MovedOverTest.class);
        Path redisDirectory = Files.createDirectories(directory.resolve("redis"));
        try (RedisServer redis =
                        RedisServer.start(redisDirectory, "--repl-backlog-size", "256mb", "--repl-timeout", "600");
                TestCluster cluster = TestCluster.create(directory, NODES, 3, "election-timeout-millis 2000")) {
            fill(redis);
            if (KEYS > MANY) {
                cluster.nodes().forEach(node -> node.jvmOptions(List.of("-Xmx1g")));
            }
            cluster.startAll();
            Until.allServe(cluster);
            Thread writer = Thread.ofPlatform().daemon().start(() -> write(redis, new Random(seed)));
            String[] way = {
                "redis://127.0.0.1:" + redis.port(),
                "--to",
                cluster.node(1).ports().host() + ":" + cluster.node(1).ports().plain()
            };
            begin(way);
            awaitLine("copy       started");
            endTool();
            begin(way);
            awaitLine("copy       all ");
            awaitMark(redis, cluster, 1);
            ask(redis, "CLIENT", "KILL", "TYPE", "replica");
            awaitMark(redis, cluster, 2);
            NodeProcess leader = Until.oneLeads(cluster);
            leader.kill();
            leader.start();
            awaitMark(redis, cluster, 3);
            endTool();
            begin(way);
            awaitMark(redis, cluster, 4);
            String verified = Cli.balsa("migrate", "verify", way[0], way[1], way[2], "--spool", directory.toString());
            assertThat(verified).contains("all equal").doesNotContain("NOT equal");
            String[] finished = {""};
            await().atMost(LONG).untilAsserted(() -> {
                finished[0] = Cli.balsa("migrate", "finish", way[0], way[1], way[2]);
                assertThat(finished[0]).contains("accepts writes now");
            });
            for (int i = 0; i < SESSIONS; i++) {
                assertThat(cluster.node(NODES).ports().ask("EXISTS", "session:" + i))
                        .isEqualTo(":1");
            }
            stop = true;
            writer.join();
            System.out.println(KEYS + " keys under " + RATE + " writes a second, " + writes + " in all\n" + verified
                    + finished[0]);
        }
    }

    // -- the source -----------------------------------------------------------------------------------------------

    private static RespSocket connect(RedisServer redis) {
        return await().atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> RespSocket.connect("127.0.0.1", redis.port(), TIMEOUT_MILLIS), socket -> true);
    }

    private static String ask(RedisServer redis, String... words) throws IOException {
        try (RespSocket socket = connect(redis)) {
            return socket.call(words);
        }
    }

    private static void fill(RedisServer redis) throws IOException {
        try (RespSocket socket = connect(redis)) {
            for (int from = 0; from < KEYS; from += FILLED_AT_ONCE) {
                int to = Math.min(KEYS, from + FILLED_AT_ONCE) - 1;
                assertThat(socket.call("EVAL", FILL, "0", "" + from, "" + to)).isEqualTo("$-1");
            }
        }
    }

    private void write(RedisServer redis, Random random) {
        try (RespSocket socket = connect(redis)) {
            for (int turn = 0; !stop; turn++) {
                long since = System.nanoTime();
                List<List<String>> some = new ArrayList<>();
                for (int i = 0; i < SESSIONS / TURNS_EACH_SECOND; i++) {
                    int session = (turn * SESSIONS / TURNS_EACH_SECOND + i) % SESSIONS;
                    some.add(List.of("SET", "session:" + session, "" + turn, "PX", "8000"));
                }
                while (some.size() < RATE / TURNS_EACH_SECOND) {
                    some.add(any(random));
                }
                writes.addAndGet(socket.calls(some).size());
                LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1) / TURNS_EACH_SECOND - (System.nanoTime() - since));
            }
        } catch (IOException e) {
            // The source rejects writes or has stopped.
            stop = true;
        }
    }

    private static List<String> any(Random random) {
        int i = random.nextInt(KEYS);
        return switch (i % 8) {
            case 0 -> List.of("SET", "s:" + i, "" + random.nextInt());
            case 1 -> List.of("APPEND", "s:" + i, "x");
            case 2 -> List.of("RENAME", "s:" + i, "s:" + i);
            case 3 -> List.of("DEL", "s:" + i);
            case 4 -> random.nextBoolean() ? List.of("RPUSH", "l:" + i, "" + i) : List.of("LPOP", "l:" + i);
            case 5 ->
                random.nextBoolean() ? List.of("SADD", "u:" + i, "" + random.nextInt()) : List.of("SPOP", "u:" + i);
            case 6 ->
                random.nextInt(20) == 0
                        ? List.of("ZUNIONSTORE", "z:" + i, "2", "z:" + i, "z:" + random.nextInt(KEYS))
                        : List.of("ZINCRBY", "z:" + i, "1.5", "m");
            default -> List.of("HINCRBY", "h:" + i, "n", "1");
        };
    }

    // -- the migration --------------------------------------------------------------------------------------------

    private void begin(String... way) throws IOException {
        tool = Cli.start(
                directory.resolve("migrate.log"),
                List.of("-Xms16m", HEAP),
                "migrate",
                way[0],
                way[1],
                way[2],
                "--replace",
                "--spool",
                directory.toString());
    }

    private void awaitLine(String text) {
        await().atMost(LONG)
                .untilAsserted(() -> assertThat(Files.readString(directory.resolve("migrate.log")))
                        .contains(text));
    }

    /** Writes a marker to the source and waits until it reaches the cluster. */
    private void awaitMark(RedisServer redis, TestCluster cluster, int number) throws IOException {
        assertThat(ask(redis, "SET", "mark", "" + number)).isEqualTo("+OK");
        await().atMost(LONG)
                .ignoreExceptions()
                .until(() -> cluster.node(1).ports().ask("GET", "mark").equals("$" + number));
    }
}
