package dev.balsa.chaos.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import dev.balsa.chaos.client.RespSocket;
import dev.balsa.chaos.cluster.NodeProcess;
import dev.balsa.chaos.cluster.ProxyProcess;
import dev.balsa.chaos.cluster.TestCluster;
import dev.balsa.chaos.testkit.Cli;
import dev.balsa.chaos.testkit.Until;
import dev.balsa.chaos.workload.AcknowledgedWrites;
import dev.balsa.node.bootstrap.RecoveryFile;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.Nightly;
import dev.balsa.testkit.RawClient;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** {@code balsa cluster recover}, and nodes that have lost their disks. */
class LostQuorumTest {

    private static final String LIBRARY =
            "#!lua name=kept\nredis.register_function('answer', function() return 42 end)";

    @TempDir(cleanup = CleanupMode.NEVER)
    private Path directory;

    private TestCluster cluster;

    @AfterEach
    void end() throws IOException {
        cluster.close();
    }

    private void start(int nodes, int groups, String... directives) throws IOException {
        cluster = TestCluster.create(directory, nodes, groups, directives);
        cluster.startAll();
        Until.allServe(cluster);
    }

    private static Cli.Result recover(NodeProcess at, String... options) {
        return Cli.run(Stream.concat(
                        Stream.of("cluster", "recover", "--addr", at.ports().clusterAddress()), Stream.of(options))
                .toArray(String[]::new));
    }

    private void awaitHealthy(NodeProcess at, String summary) {
        awaitVerdict(at, "OK: all groups accept writes; " + summary);
    }

    private void awaitVerdict(NodeProcess at, String verdict) {
        await().atMost(Until.TIMEOUT)
                .untilAsserted(() -> assertThat(
                                Cli.balsa("status", "--addr", at.ports().clusterAddress()))
                        .as(cluster.logs())
                        .startsWith(verdict));
    }

    /** The node stops, and its next start ends with the status after which systemd gives up. */
    private static void awaitFenced(NodeProcess node) throws IOException {
        await().atMost(Until.TIMEOUT).until(() -> !node.isAlive());
        assertThat(Files.readString(node.log())).contains("the cluster was recovered from a lost quorum without this");
        await().until(() -> !node.ended().isEmpty());
        int exits = node.ended().size();
        node.start();
        await().atMost(Until.TIMEOUT).until(() -> node.ended().size() > exits);
        assertThat(Files.readAllLines(Path.of("../../deploy/package/balsa.service")))
                .contains("RestartPreventExitStatus=" + node.ended().getLast().status());
    }

    /** Returns the number of keys that a node has applied. */
    private static long appliedKeys(NodeProcess node) throws IOException {
        try (RespSocket socket = node.ports().connectCluster(10_000)) {
            return Pattern.compile("[,:]keys=(\\d+)")
                    .matcher(socket.call("INFO", "balsa_groups"))
                    .results()
                    .mapToLong(found -> Long.parseLong(found.group(1)))
                    .sum();
        }
    }

    @Test
    @Integration
    void one_survivor_becomes_a_cluster_that_old_members_cannot_disturb_and_new_ones_can_join() throws Exception {
        start(3, 3, "cluster-secret secret");
        NodeProcess survivor = cluster.node(2);
        assertThat(survivor.ports().ask("ACL", "SETUSER", "app", "on", ">password", "~*", "+get"))
                .isEqualTo("+OK");
        assertThat(survivor.ports().ask("FUNCTION", "LOAD", LIBRARY)).contains("kept");
        assertThat(recover(survivor, "--yes").output()).startsWith("nothing to do");
        try (AcknowledgedWrites writes = new AcknowledgedWrites(4, _ -> survivor.ports())) {
            writes.start();
            Until.acknowledged(writes, 300);
            cluster.node(1).kill();
            cluster.node(3).kill();
        }
        long had = appliedKeys(survivor);
        assertThat(survivor.ports().ask("SAVE")).contains("a group has no quorum");
        Cli.Result unconfirmed = recover(survivor);
        assertThat(unconfirmed.output()).contains("group 2 continues from", "may be lost", "nothing was changed");
        assertThat(unconfirmed.status()).isNotZero();

        Cli.Result done = recover(survivor, "--yes");

        assertThat(done.status()).as(done.output() + cluster.logs()).isZero();
        assertThat(Long.parseLong(survivor.ports().ask("DBSIZE").substring(1))).isGreaterThanOrEqualTo(had);
        assertThat(survivor.ports().ask("FCALL", "answer", "0")).isEqualTo(":42");
        assertThat(survivor.ports().ask("AUTH", "app", "password")).isEqualTo("+OK");
        assertThat(survivor.ports().ask("SET", "after", "recovery")).isEqualTo("+OK");
        assertThat(recover(survivor, "--yes").output()).startsWith("nothing to do");
        for (NodeProcess old : List.of(cluster.node(1), cluster.node(3))) {
            old.start();
            awaitFenced(old);
            assertThat(Files.readString(old.log()).split(" serves: ", -1))
                    .as("starts that served")
                    .hasSize(2);
        }
        Path export = directory.resolve("export.aof");
        assertThat(Cli.balsa("log", "export", "--dir", cluster.node(1).home().toString(), "--out", export.toString()))
                .contains("group 0:", "group 1:", "group 2:");
        assertThat(Files.readString(directory.resolve("export.aof.acl"))).contains("user app on");
        for (NodeProcess old : List.of(cluster.node(1), cluster.node(3))) {
            old.wipe();
            old.start();
        }
        awaitHealthy(survivor, "1 node may fail");
        Until.allAreSame(cluster);
        assertThat(cluster.node(3).ports().ask("GET", "after")).isEqualTo("$recovery");
    }

    @Test
    @Nightly
    void two_survivors_keep_the_newest_logs_and_fence_a_majority_that_was_only_cut_off() throws Exception {
        start(5, 2);
        ProxyProcess proxy = cluster.addProxy();
        cluster.startAll();
        Until.allAreSame(cluster);
        cluster.node(1).kill();
        for (int i = 0; i < 100; i++) {
            String key = "key" + i;
            await().atMost(Until.TIMEOUT)
                    .until(() -> cluster.node(2).ports().ask("SET", key, "1").equals("+OK"));
        }
        await().atMost(Until.TIMEOUT).until(() -> appliedKeys(cluster.node(2)) == 101);
        List<NodeProcess> majority = List.of(cluster.node(3), cluster.node(4), cluster.node(5));
        for (NodeProcess node : majority) {
            node.pause();
        }
        cluster.node(1).start();
        await().atMost(Until.TIMEOUT)
                .until(() -> !TestCluster.applied(cluster.node(1)).isEmpty());

        Cli.Result done = recover(cluster.node(1), "--yes");

        assertThat(done.status()).as(done.output() + cluster.logs()).isZero();
        for (NodeProcess node : majority) {
            node.resume();
        }
        for (NodeProcess node : majority) {
            awaitFenced(node);
            cluster.retire(node);
        }
        Until.allAreSame(cluster);
        assertThat(cluster.node(1).ports().ask("DBSIZE")).isEqualTo(":101");
        await().atMost(Until.TIMEOUT).untilAsserted(() -> {
            try (RespSocket client = RespSocket.connect(
                    proxy.address().getHostString(), proxy.address().getPort(), 30_000)) {
                assertThat(client.call("MSET", "a", "1", "b", "2")).isEqualTo("+OK");
            }
        });
    }

    @Test
    @Nightly
    void a_killed_survivor_recovers_from_its_directory_and_its_export_has_all_groups() throws Exception {
        start(3, 2);
        NodeProcess survivor = cluster.node(3);
        for (int i = 0; i < 50; i++) {
            assertThat(survivor.ports().ask("SET", "key" + i, "1")).isEqualTo("+OK");
        }
        Until.allAreSame(cluster);
        String home = survivor.home().toString();
        assertThat(Cli.balsa("cluster", "recover", "--dir", home, "--yes")).contains("in use by another process");
        cluster.nodes().forEach(NodeProcess::kill);
        String export = directory.resolve("export.aof").toString();
        assertThat(Cli.run("log", "export", "--dir", home, "--out", export).status())
                .isZero();

        assertThat(Cli.run("cluster", "recover", "--dir", home, "--yes").status())
                .isZero();
        survivor.start();

        awaitVerdict(survivor, "WARNING: the cluster has fewer than three nodes");
        assertThat(survivor.ports().ask("DBSIZE")).isEqualTo(":51");
        assertThat(survivor.ports().ask("FLUSHALL")).isEqualTo("+OK");
        Cli.Result imported =
                Cli.run("import", export, "--addr", survivor.ports().clusterAddress());
        assertThat(survivor.ports().ask("DBSIZE")).as(imported.output()).isEqualTo(":51");
    }

    @Test
    @Nightly
    void the_backups_do_not_continue_a_log_whose_end_is_lost() throws Exception {
        String backups = directory.resolve("backups").toString();
        start(3, 1, "backup-to " + backups);
        NodeProcess survivor = cluster.node(3);
        await().atMost(Until.TIMEOUT)
                .until(() -> Cli.run("backup", "verify", backups).status() == 0);
        survivor.stop();
        for (int i = 0; i < 200; i++) {
            await().atMost(Until.TIMEOUT)
                    .pollDelay(Duration.ZERO)
                    .until(() -> cluster.node(1).ports().ask("INCR", "lost").startsWith(":"));
        }
        await().atMost(Until.TIMEOUT).until(() -> newestBackup(backups).contains("lost"));
        cluster.node(1).kill();
        cluster.node(2).kill();
        assertThat(Cli.run("cluster", "recover", "--dir", survivor.home().toString(), "--yes")
                        .status())
                .isZero();
        survivor.start();
        Until.serves(survivor);

        assertThat(survivor.ports().ask("SET", "later", "1")).isEqualTo("+OK");

        await().atMost(Duration.ofSeconds(40))
                .untilAsserted(() ->
                        assertThat(newestBackup(backups)).contains("later").doesNotContain("lost"));
    }

    @Test
    @Integration
    void a_late_recovery_is_refused_and_a_needed_one_reaches_proxies_feeds_and_settings() throws Exception {
        start(3, 1, "notify-keyspace-events KEA", "feed-max-bytes 1mb");
        Until.allAreSame(cluster);
        NodeProcess survivor = cluster.node(3);
        assertLateRecoveriesAreRefused(survivor);

        ProxyProcess proxy = cluster.addProxy();
        cluster.startAll();
        survivor.stop();
        await().atMost(Until.TIMEOUT).ignoreExceptions().untilAsserted(() -> assertEventsArrive(proxy, 100));
        assertThat(cluster.node(1).ports().ask("CONFIG", "SET", "maxmemory", "123456789"))
                .isEqualTo("+OK");
        // As if the survivor had received the command and its reply, but not the log entry.
        Files.copy(cluster.node(1).home().resolve("settings"), survivor.home().resolve("settings"));
        Path state = directory.resolve("feed");
        Thread consumer = Thread.ofPlatform().daemon().start(() -> feed(cluster.node(1), state));
        await().atMost(Until.TIMEOUT).until(() -> Files.exists(state));
        consumer.interrupt();
        consumer.join();
        cluster.node(1).kill();
        cluster.node(2).kill();

        requestRecovery(survivor);
        survivor.start();
        Until.serves(survivor);

        assertAll(
                () -> await().atMost(Until.TIMEOUT)
                        .ignoreExceptions()
                        .untilAsserted(() -> assertEventsArrive(proxy, 1)),
                () -> await().atMost(Until.TIMEOUT)
                        .untilAsserted(() -> assertThat(survivor.ports().ask("CONFIG", "GET", "maxmemory"))
                                .doesNotContain("123456789")),
                () -> assertThat(assertTimeoutPreemptively(Until.TIMEOUT, () -> feed(survivor, state)))
                        .contains("was recovered from a lost quorum"));
    }

    /** Plans a recovery that takes effect only when the other nodes have a quorum: at a start, and by a request. */
    private void assertLateRecoveriesAreRefused(NodeProcess survivor) throws IOException {
        survivor.stop();
        requestRecovery(survivor);
        String planned = RecoveryFile.read(survivor.home()).recovery().text();
        await().atMost(Until.TIMEOUT)
                .until(() -> cluster.node(1).ports().ask("SET", "missed", "1").equals("+OK"));

        survivor.start();
        Until.serves(survivor);

        assertThat(survivor.ports().ask("GET", "missed")).isEqualTo("$1");
        assertThat(survivor.ports().ask("BALSA", "RECOVER", planned)).contains("nothing was changed");
        awaitHealthy(survivor, "1 node may fail");
    }

    private static void requestRecovery(NodeProcess stopped) {
        assertThat(Cli.run("cluster", "recover", "--dir", stopped.home().toString(), "--yes")
                        .status())
                .isZero();
    }

    private static String feed(NodeProcess node, Path state) {
        return Cli.balsa("feed", "--addr", node.ports().clusterAddress(), "--state", state.toString());
    }

    private static void assertEventsArrive(ProxyProcess proxy, int count) throws IOException {
        int port = proxy.address().getPort();
        try (RawClient subscriber = new RawClient(new Socket(proxy.address().getHostString(), port));
                RawClient writer = new RawClient(new Socket(proxy.address().getHostString(), port))) {
            assertThat(subscriber.call("SUBSCRIBE __keyevent@0__:set")).contains("subscribe");
            for (int i = 0; i < count; i++) {
                assertThat(writer.call("SET event" + i + " 1")).isEqualTo("+OK");
                assertThat(subscriber.reply()).contains("event" + i);
            }
        }
    }

    @Test
    @Nightly
    void a_majority_that_has_removed_the_survivor_is_fenced() throws Exception {
        start(3, 1);
        Until.allAreSame(cluster);
        NodeProcess survivor = cluster.node(3);
        survivor.stop();
        var _ = Cli.cluster(cluster.node(1), "remove", survivor.ports().clusterAddress(), "--wait", "60");
        cluster.node(1).pause();
        cluster.node(2).pause();
        requestRecovery(survivor);
        survivor.start();
        awaitVerdict(survivor, "WARNING: the cluster has fewer than three nodes");

        cluster.node(1).resume();
        cluster.node(2).resume();

        awaitFenced(cluster.node(1));
        awaitFenced(cluster.node(2));
    }

    private String newestBackup(String backups) throws IOException {
        Path file = directory.resolve("newest.rdb");
        Files.deleteIfExists(file);
        return Cli.run("restore", backups, "--rdb", file.toString()).status() == 0
                ? Files.readString(file, StandardCharsets.ISO_8859_1)
                : "";
    }

    @Test
    @Nightly
    void a_gigabyte_is_recovered_within_a_minute() throws Exception {
        start(3, 3);
        NodeProcess survivor = cluster.node(2);
        String value = "x".repeat(1_000);
        try (RespSocket socket = survivor.ports().connect(60_000)) {
            for (int from = 0; from < 1_000_000; from += 500) {
                assertThat(socket.calls(IntStream.range(from, from + 500)
                                .mapToObj(i -> List.of("SET", "key" + i, value))
                                .toList()))
                        .containsOnly("+OK");
            }
        }
        try (AcknowledgedWrites writes = new AcknowledgedWrites(8, _ -> survivor.ports())) {
            writes.start();
            Until.acknowledged(writes, 2_000);
            cluster.node(1).kill();
            cluster.node(3).kill();
        }
        long had = appliedKeys(survivor);
        long began = System.nanoTime();

        Cli.Result done = recover(survivor, "--yes");

        Duration took = Duration.ofNanos(System.nanoTime() - began);
        System.out.println(done.output() + "recovered " + had + " keys in " + took);
        assertThat(done.status()).as(done.output() + cluster.logs()).isZero();
        assertThat(Long.parseLong(survivor.ports().ask("DBSIZE").substring(1))).isGreaterThanOrEqualTo(had);
        assertThat(took).isLessThan(Duration.ofMinutes(1));
    }

    @Test
    @Nightly
    void wiped_founders_find_a_cluster_whose_other_members_they_do_not_know() throws Exception {
        start(3, 2, "bootstrap-delay-millis 10000");
        NodeProcess initialMember = cluster.node(1);
        assertThat(initialMember.ports().ask("SET", "kept", "1")).isEqualTo("+OK");
        List<NodeProcess> replaced = List.of(cluster.node(2), cluster.node(3));
        for (NodeProcess old : replaced) {
            NodeProcess successor = cluster.addNode(initialMember);
            successor.start();
            Until.serves(successor);
            cluster.retire(old);
            var _ = Cli.cluster(initialMember, "remove", old.ports().clusterAddress(), "--wait", "60");
            await().atMost(Until.TIMEOUT).until(() -> !old.isAlive());
        }
        awaitHealthy(initialMember, "1 node may fail");
        initialMember.kill();

        for (NodeProcess node : List.of(initialMember, cluster.node(2), cluster.node(3))) {
            node.wipe();
            node.start();
        }

        for (NodeProcess node : List.of(initialMember, cluster.node(2), cluster.node(3))) {
            Until.serves(node);
            assertThat(node.ports().ask("GET", "kept")).as(cluster.logs()).isEqualTo("$1");
        }
        awaitHealthy(cluster.node(4), "2 nodes may fail");
    }

    @Test
    @Nightly
    void a_wiped_node_that_had_generated_its_id_takes_it_again() throws Exception {
        start(3, 1);
        NodeProcess joined = cluster.addNode(cluster.node(1));
        Path config = joined.home().resolve("node.conf");
        Files.write(
                config,
                Files.readAllLines(config).stream()
                        .filter(line -> !line.startsWith("node-id"))
                        .toList());
        joined.start();
        Until.serves(joined);
        awaitHealthy(joined, "1 node may fail");
        String id = Files.readString(joined.home().resolve("node-id"));
        joined.kill();

        joined.wipe();
        joined.start();

        Until.serves(joined);
        awaitHealthy(joined, "1 node may fail");
        assertThat(joined.home().resolve("node-id")).hasContent(id);
    }
}
