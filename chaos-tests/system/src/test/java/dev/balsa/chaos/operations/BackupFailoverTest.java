package dev.balsa.chaos.operations;

import static dev.balsa.chaos.testkit.Until.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.chaos.client.RespSocket;
import dev.balsa.chaos.cluster.NodeProcess;
import dev.balsa.chaos.cluster.TestCluster;
import dev.balsa.chaos.testkit.Cli;
import dev.balsa.chaos.testkit.Transfers;
import dev.balsa.chaos.testkit.Until;
import dev.balsa.node.backup.Archive;
import dev.balsa.node.backup.Catalog;
import dev.balsa.node.backup.store.Stores;
import dev.balsa.testkit.Nightly;
import dev.balsa.testkit.RedisServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills the node that runs the backups. Its successor continues the same log, without a new base backup or a gap in the
 * recovery points.
 */
@Nightly
class BackupFailoverTest {
    private static final int CLIENTS = 2;
    private static final int TIMEOUT_MILLIS = 10_000;
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final Pattern MOMENT = Pattern.compile("as of (\\S+)");

    @TempDir(cleanup = CleanupMode.NEVER)
    Path directory;

    @Test
    void the_next_writer_goes_on_where_the_last_one_ended() throws Exception {
        RedisServer.require();
        Path place = directory.resolve("backups");
        try (TestCluster cluster = TestCluster.create(
                directory, 3, 3, "backup-to " + place, "backup-every 1d", "spread-leaders-after-millis 0")) {
            cluster.startAll();
            Until.allServe(cluster);
            Transfers transfers =
                    new Transfers(CLIENTS, i -> cluster.node(i % 3 + 1).ports(), PAUSE_NANOS);
            transfers.start();
            await().atMost(TIMEOUT).until(() -> count(place, "manifest") > 0);
            Instant before = Instant.now();
            awaitRecoveryPoint(place, before);
            NodeProcess keeper = Until.oneLeads(cluster);
            // On a busy machine, the leader may also change before and after the kill.

            long bases = count(place, "manifest");
            keeper.kill();
            Instant between = Instant.now();
            Until.oneLeads(cluster);
            Instant after = Instant.now();
            awaitRecoveryPoint(place, after);
            transfers.stop();
            Instant end = Instant.now();
            awaitRecoveryPoint(place, end.minusSeconds(2));
            assertThat(count(place, "manifest")).as(cluster.logs()).isEqualTo(bases);
            for (Instant at : List.of(before, between, after, end.minusSeconds(2))) {
                assertWhole(place, at, transfers);
            }
        }
    }

    @Test
    void each_instant_that_is_listed_is_whole_while_slots_move_and_groups_come_and_go() throws Exception {
        RedisServer.require();
        Path place = directory.resolve("backups");
        try (TestCluster cluster = TestCluster.create(directory, 3, 1, "backup-to " + place, "backup-every 1d")) {
            cluster.startAll();
            Until.allServe(cluster);
            Transfers transfers =
                    new Transfers(CLIENTS, i -> cluster.node(i % 3 + 1).ports(), PAUSE_NANOS);
            transfers.start();
            await().atMost(TIMEOUT).until(() -> count(place, "manifest") > 0);
            awaitRecoveryPoint(place, Instant.now());
            // If the leader changed during the first base backup, its successor has written another.
            long bases = count(place, "manifest");
            List<Instant> cuts = new ArrayList<>();
            for (List<String> change : List.of(
                    List.of("groups", "3", "--wait", "60"),
                    List.of("move", "0-99", "--to", "1"),
                    List.of("groups", "2", "--wait", "60"))) {
                Instant before = Instant.now();
                awaitRecoveryPoint(place, before);
                Cli.cluster(cluster.node(1), change.toArray(String[]::new));
                Instant after = Instant.now();
                awaitRecoveryPoint(place, after);
                System.out.println(change + ": restorable after " + Duration.between(after, Instant.now()));
                cuts.addAll(List.of(before, after));
            }
            transfers.stop();
            for (Instant at : cuts) {
                assertWhole(place, at, transfers);
            }
            assertThat(count(place, "manifest")).as(cluster.logs()).isEqualTo(bases);
        }
    }

    /** A request ends with the leadership of its node, which may still move after a change of the replicas. */
    private static void takeBackup(TestCluster cluster, Path place) throws IOException {
        long earlier = count(place, "manifest");
        AtomicInteger asked = new AtomicInteger();
        await().atMost(TIMEOUT).until(() -> {
            NodeProcess leader = Until.oneLeads(cluster);
            if (count(place, "manifest") > earlier) {
                return true;
            }
            if (asked.get() != leader.number()
                    && leader.ports().ask("BALSA", "BACKUP").contains("started")) {
                asked.set(leader.number());
            }
            return false;
        });
    }

    @Test
    void the_log_has_no_gap_while_each_of_five_nodes_without_all_groups_is_killed() throws Exception {
        RedisServer.require();
        Path place = directory.resolve("backups");
        try (TestCluster cluster = TestCluster.create(directory, 5, 4, "backup-to " + place, "backup-every 1d")) {
            cluster.startAll();
            Until.allServe(cluster);
            Cli.cluster(cluster.node(1), "replicas", "3", "--wait", "120");
            await().atMost(TIMEOUT)
                    .until(() -> cluster.nodes().stream()
                            .allMatch(node -> TestCluster.applied(node).size() < 4));
            Transfers transfers =
                    new Transfers(CLIENTS, i -> cluster.node(i % 5 + 1).ports(), PAUSE_NANOS);
            transfers.start();
            takeBackup(cluster, place);
            List<Instant> moments = new ArrayList<>(List.of(awaitLog(place)));
            long bases = count(place, "manifest");
            for (NodeProcess node : cluster.nodes()) {
                node.kill();
                moments.add(Instant.now());
                moments.add(awaitLog(place));
                node.start();
                Until.allServe(cluster);
                moments.add(awaitLog(place));
            }
            transfers.stop();

            assertThat(count(place, "manifest")).as(cluster.logs()).isEqualTo(bases);
            assertThat(catalog(place).periods().getLast().from())
                    .as(Cli.balsa("backup", "list", place.toString()))
                    .isBeforeOrEqualTo(moments.getFirst());
            for (Instant at : moments) {
                assertWhole(place, at, transfers);
            }
        }
    }

    private static Catalog catalog(Path place) throws IOException {
        return new Archive(Stores.at(place.toString(), "")).catalog();
    }

    /** Waits until the log has passed the present, and returns its end. */
    private static Instant awaitLog(Path place) {
        Instant now = Instant.now();
        return await().atMost(TIMEOUT)
                .until(() -> catalog(place).newest().orElseThrow().end(), now::isBefore);
    }

    private static long count(Path place, String ending) throws IOException {
        if (!Files.isDirectory(place)) {
            return 0;
        }
        try (Stream<Path> all = Files.walk(place)) {
            return all.filter(path -> path.toString().endsWith("." + ending)).count();
        }
    }

    private void awaitRecoveryPoint(Path place, Instant at) {
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(restore(place, at)).containsPattern(MOMENT));
    }

    private String restore(Path place, Instant at) throws IOException {
        Path dump = Files.createDirectories(directory.resolve("loaded")).resolve("dump.rdb");
        return Cli.balsa("restore", place.toString(), "--at", at.toString(), "--rdb", dump.toString());
    }

    private void assertWhole(Path place, Instant at, Transfers transfers) throws IOException {
        String output = restore(place, at);
        Matcher moment = MOMENT.matcher(output);
        assertThat(moment.find()).as(output).isTrue();
        assertThat(output).doesNotContain("incomplete");
        try (RedisServer redis = RedisServer.start(directory.resolve("loaded"))) {
            await().atMost(TIMEOUT).ignoreExceptions().until(() -> {
                try (RespSocket socket = RespSocket.connect("127.0.0.1", redis.port(), TIMEOUT_MILLIS)) {
                    return !socket.call("DBSIZE").startsWith("-");
                }
            });
            try (RespSocket socket = RespSocket.connect("127.0.0.1", redis.port(), TIMEOUT_MILLIS)) {
                assertThat(transfers.verify(
                                socket, Instant.parse(moment.group(1)).toEpochMilli()))
                        .as(output)
                        .isEmpty();
            }
        }
    }
}
