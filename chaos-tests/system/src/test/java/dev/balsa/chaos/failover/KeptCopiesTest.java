package dev.balsa.chaos.failover;

import static dev.balsa.chaos.testkit.Until.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.chaos.client.RespSocket;
import dev.balsa.chaos.cluster.NodeProcess;
import dev.balsa.chaos.cluster.TestCluster;
import dev.balsa.chaos.testkit.Cli;
import dev.balsa.chaos.testkit.Transfers;
import dev.balsa.chaos.testkit.Until;
import dev.balsa.chaos.workload.RandomCommands;
import dev.balsa.node.command.Commands;
import dev.balsa.node.command.call.Command;
import dev.balsa.proto.command.BuiltInModule;
import dev.balsa.proto.command.CommandSpec;
import dev.balsa.testkit.Nightly;
import dev.balsa.testkit.RedisServer;
import dev.balsa.testkit.Reference;
import dev.balsa.testkit.Seed;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * A stock redis-server replicates three groups and backups are taken, while all commands run, money moves between the
 * groups, and leaders and the backup node are killed. {@code -Dbalsa.copies.seconds=3600} runs it for an hour.
 */
@Nightly
class KeptCopiesTest {
    private static final int SECONDS = Integer.getInteger("balsa.copies.seconds", 10);
    private static final int NODES = Integer.getInteger("balsa.copies.nodes", 3);
    private static final int RESTORED = Integer.getInteger("balsa.copies.restored", 3);
    private static final int KILLS = Integer.getInteger("balsa.copies.kills", 1);
    private static final long PAUSE_NANOS =
            TimeUnit.MILLISECONDS.toNanos(Integer.getInteger("balsa.copies.pause.millis", 10));
    private static final int CLIENTS = 4;
    private static final int TIMEOUT_MILLIS = 10_000;
    /** Redis 7.0 does not support hash field expiry. */
    private static final Set<String> NEWER =
            Set.of("HEXPIRE", "HPEXPIRE", "HEXPIREAT", "HPEXPIREAT", "HGETEX", "HSETEX");

    private static final Pattern MOMENT = Pattern.compile("as of (\\S+)");
    private static final Pattern BACKUP = Pattern.compile("(?m)^\\S+  (\\S+Z)  ");
    private static final Pattern OTHER_MOMENT = Pattern.compile("--at (\\S+)");

    @TempDir(cleanup = CleanupMode.NEVER)
    Path directory;

    private final AtomicLong commands = new AtomicLong();
    private volatile boolean stop;
    private @Nullable Process keeper;

    @AfterEach
    void stopWriter() throws InterruptedException {
        if (keeper != null) {
            keeper.destroyForcibly().waitFor();
        }
    }

    @Test
    void a_redis_has_the_same_in_the_end_and_any_second_comes_back_whole() throws Exception {
        RedisServer.require();
        Path redisDirectory = Files.createDirectories(directory.resolve("redis"));
        String place = directory.resolve("backups").toString();
        long seed = Seed.of(KeptCopiesTest.class);
        try (TestCluster cluster = TestCluster.create(directory, NODES, 3)) {
            Transfers transfers =
                    new Transfers(CLIENTS, i -> cluster.node(i % NODES + 1).ports(), PAUSE_NANOS);
            cluster.startAll();
            Until.allServe(cluster);
            NodeProcess.Ports first = cluster.node(1).ports();
            try (RedisServer redis =
                    RedisServer.start(redisDirectory, "--replicaof", first.host(), "" + first.plain())) {
                transfers.start();
                Thread writer = Thread.ofPlatform().daemon().start(() -> write(cluster, new Random(seed)));
                keeper = writer(place, first);
                await().atMost(TIMEOUT)
                        .untilAsserted(() ->
                                assertThat(Cli.balsa("backup", "list", place)).contains("any second up to"));
                Instant from = Instant.now();
                for (int kill = 0; kill < KILLS; kill++) {
                    awaitSeconds(SECONDS / (KILLS + 1));
                    killLeader(cluster);
                    stopWriter();
                    keeper = writer(place, first);
                    awaitCopy(place, Instant.now());
                }
                awaitSeconds(SECONDS / (KILLS + 1));
                Instant to = Instant.now();
                await().atMost(TIMEOUT)
                        .untilAsserted(
                                () -> assertThat(restore(place, to.toString())).containsPattern(MOMENT));
                stop = true;
                transfers.stop();
                writer.join();
                assertSame(first, redis);
                stopWriter();
                Random random = new Random(seed);
                for (int i = 0; i < RESTORED; i++) {
                    assertWhole(
                            place,
                            Instant.ofEpochMilli(random.nextLong(from.toEpochMilli(), to.toEpochMilli())),
                            transfers);
                }
                System.out.println(commands + " commands and " + transfers.done() + " transfers in " + SECONDS
                        + " s with " + KILLS + " kills; the redis-server has the same; " + RESTORED
                        + " moments were restored, each sum was right");
            }
        }
    }

    // -- background load ------------------------------------------------------------------------------------------

    private void write(TestCluster cluster, Random random) {
        RandomCommands any = new RandomCommands(
                random,
                Stream.concat(
                                NEWER.stream(),
                                Commands.TABLE.all().stream()
                                        .filter(command -> isUnknownToReplica(command.spec()))
                                        .map(Command::word))
                        .collect(Collectors.toSet()));
        for (int attempt = 0; !stop; attempt++) {
            try (RespSocket socket = cluster.node(attempt % NODES + 1).ports().connect(TIMEOUT_MILLIS)) {
                while (!stop) {
                    boolean together = random.nextInt(5) == 0;
                    List<List<String>> some = new ArrayList<>();
                    for (int i = together ? 1 + random.nextInt(4) : 1; i > 0; i--) {
                        some.add(any.next());
                    }
                    if (together) {
                        some.addFirst(List.of("MULTI"));
                        some.add(List.of("EXEC"));
                    }
                    commands.addAndGet(socket.calls(some).size());
                    LockSupport.parkNanos(PAUSE_NANOS);
                }
            } catch (IOException goesOnElsewhere) {
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        }
    }

    private static boolean isUnknownToReplica(CommandSpec command) {
        return !BuiltInModule.of(command).isEmpty() || command.doc().group().equals("array");
    }

    private Process writer(String place, NodeProcess.Ports node) throws IOException {
        return Cli.start(
                directory.resolve("keeper.log"),
                List.of(),
                "backup",
                "keep",
                place,
                "--addr",
                node.host() + ":" + node.plain(),
                "--every",
                "10m",
                "--spool",
                directory.toString());
    }

    /** A backup node has no recovery point before its first base backup, which may start late on a busy machine. */
    private static void awaitCopy(String place, Instant since) {
        await().atMost(TIMEOUT)
                .until(() -> BACKUP.matcher(Cli.balsa("backup", "list", place))
                        .results()
                        .anyMatch(backup -> Instant.parse(backup.group(1)).isAfter(since)));
    }

    private static void killLeader(TestCluster cluster) throws IOException {
        if (NODES == 1) {
            return;
        }
        // Spare the node that the Redis replica is attached to: its replicas would have to resynchronize elsewhere.
        NodeProcess killed = cluster.node(Math.max(2, Until.oneLeads(cluster).number()));
        killed.kill();
        killed.start();
        Until.serves(killed);
    }

    private static void awaitSeconds(int seconds) {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        await().atMost(seconds + 60, TimeUnit.SECONDS).until(() -> System.nanoTime() > end);
    }

    // -- invariants -----------------------------------------------------------------------------------------------

    /**
     * Asserts that a new backup matches the Redis replica, once the replica has caught up and no key expires in
     * between.
     */
    private void assertSame(NodeProcess.Ports node, RedisServer follower) {
        Path loaded = directory.resolve("loaded");
        String place = directory.resolve("last").toString();
        await().atMost(TIMEOUT).untilAsserted(() -> {
            assertThat(Cli.balsa("backup", "now", place, "--addr", node.host() + ":" + node.plain()))
                    .contains("backup ");
            assertThat(restore(place, Instant.now())).containsPattern(MOMENT);
            try (RedisServer redis = RedisServer.start(Reference.REDIS_8_8, loaded)) {
                assertThat(digest(follower)).isEqualTo(digest(redis));
            }
        });
    }

    private static String digest(RedisServer redis) {
        return await().atMost(TIMEOUT)
                .ignoreExceptions()
                .until(
                        () -> {
                            try (RespSocket socket = RespSocket.connect("127.0.0.1", redis.port(), TIMEOUT_MILLIS)) {
                                return socket.call("DEBUG", "DIGEST") + " " + socket.call("DBSIZE");
                            }
                        },
                        digest -> !digest.startsWith("-"));
    }

    /**
     * Restores a recovery point to a redis-server dump file. If the backup node was down then, uses the preceding
     * point.
     */
    private String restore(String place, Instant at) throws IOException {
        String output = restore(place, at.toString());
        Matcher other = OTHER_MOMENT.matcher(output);
        return other.find() ? restore(place, other.group(1)) : output;
    }

    private String restore(String place, String at) throws IOException {
        Path dump = Files.createDirectories(directory.resolve("loaded")).resolve("dump.rdb");
        return Cli.balsa("restore", place, "--at", at, "--rdb", dump.toString());
    }

    private void assertWhole(String place, Instant at, Transfers transfers) throws IOException, InterruptedException {
        String output = restore(place, at);
        Matcher moment = MOMENT.matcher(output);
        assertThat(moment.find()).as(output).isTrue();
        Path loaded = directory.resolve("loaded");
        String dump = loaded.resolve("dump.rdb").toString();
        // A stream with idempotent producers requires the file format of Redis 8.
        Process check = new ProcessBuilder(Reference.REDIS_8_8.program("check-rdb"), dump).start();
        String report = new String(check.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(check.waitFor()).as(report).isZero();
        try (RedisServer redis = RedisServer.start(loaded)) {
            String keys = digest(redis);
            try (RespSocket socket = RespSocket.connect("127.0.0.1", redis.port(), TIMEOUT_MILLIS)) {
                assertThat(transfers.verify(
                                socket, Instant.parse(moment.group(1)).toEpochMilli()))
                        .as("%s, wanted %s: %s", output, at, keys)
                        .isEmpty();
            }
        }
    }
}
