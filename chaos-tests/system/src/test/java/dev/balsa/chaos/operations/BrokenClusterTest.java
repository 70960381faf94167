package dev.balsa.chaos.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.awaitility.Awaitility.await;

import dev.balsa.chaos.cluster.Namespaces;
import dev.balsa.chaos.cluster.NodeProcess;
import dev.balsa.chaos.cluster.TestCluster;
import dev.balsa.chaos.testkit.AlertRules;
import dev.balsa.chaos.testkit.Cli;
import dev.balsa.chaos.testkit.Until;
import dev.balsa.chaos.workload.AcknowledgedWrites;
import dev.balsa.node.files.Directories;
import dev.balsa.testkit.Nightly;
import dev.balsa.testkit.Ports;
import dev.balsa.testkit.Prerequisites;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Breaks one cluster in many ways. Each time, the status must fail and name the cause, and an alert must fire. */
@Nightly
class BrokenClusterTest {

    private static final String HEALTHY = "OK: all groups accept writes; 1 node may fail";

    @TempDir(cleanup = CleanupMode.NEVER)
    private Path directory;

    private TestCluster cluster;
    private AlertRules healthy;
    private final Map<String, Integer> httpPorts = new TreeMap<>();

    private void start() throws IOException, InterruptedException {
        start(TestCluster.create(directory, 3, 2, "busy-reply-threshold 200"));
    }

    private void start(TestCluster created) throws IOException, InterruptedException {
        cluster = created;
        for (NodeProcess node : cluster.nodes()) {
            int port = Ports.free();
            httpPorts.put(node.ports().host(), port);
            node.environment(Map.of(
                    "BALSA_HTTP_PORT",
                    Integer.toString(port),
                    "BALSA_HTTP_BIND",
                    node.ports().host()));
        }
        cluster.startAll();
        Until.allServe(cluster);
        awaitHealthy();
        healthy = new AlertRules(httpPorts, directory).scrape();
    }

    @AfterEach
    void end() throws IOException {
        if (cluster != null) {
            cluster.close();
        }
    }

    private Cli.Result status() {
        return Cli.run("status", "--addr", cluster.node(1).ports().clusterAddress());
    }

    private void awaitHealthy() {
        await().atMost(Until.TIMEOUT).untilAsserted(() -> {
            Cli.Result status = status();
            assertThat(status.output()).startsWith(HEALTHY);
            assertThat(status.status()).isZero();
        });
    }

    private void expect(String cause, String... alerts) {
        await().atMost(Until.TIMEOUT).untilAsserted(() -> {
            Cli.Result status = status();
            assertThat(status.output()).contains(cause);
            assertThat(status.status()).isNotZero();
        });
        for (String alert : alerts) {
            awaitAlert("alertname=\"" + alert + "\"", 70);
        }
        System.out.println("broken: " + cause + " -> " + List.of(alerts));
    }

    private void awaitAlert(String labels, int minutes) {
        await().atMost(Until.TIMEOUT)
                .untilAsserted(() -> new AlertRules(httpPorts, directory)
                        .scrape()
                        .beside(healthy)
                        .assertFiring("namespace=\"tested\"," + labels, minutes, true));
    }

    /** For the faults on the page of the guarantees in which commands fail. */
    private void expectCritical(String cause, String alert) {
        expect(cause);
        awaitAlert("severity=\"critical\",alertname=\"" + alert + "\"", 5);
    }

    private void ask(int node, String... command) throws IOException {
        assertThat(cluster.node(node).ports().ask(command)).doesNotStartWith("-");
    }

    private void restart(int number, long diskReserveBytes) throws IOException {
        NodeProcess node = cluster.node(number);
        node.stop();
        node.environment(Map.of("BALSA_DISK_RESERVE_BYTES", Long.toString(diskReserveBytes)));
        node.start();
    }

    @Test
    void nodes_fail() throws Exception {
        start();
        // The last survivor is a follower, which never steps down.
        assertThat(Cli.cluster(cluster.node(1), "drain", "1", "--wait", "60")).contains("leads no group");
        cluster.node(3).pause();
        expect(" is down: ", "BalsaMemberMissing", "BalsaDown");
        cluster.node(3).kill();
        expect("one more failure stops it", "BalsaOneFailureFromStop");
        cluster.node(2).kill();
        expectCritical("CRITICAL: group 0 has no leader", "BalsaGroupWithoutLeader");
        assertThat(status().output()).contains("balsa cluster recover");
        cluster.node(1).kill();
        expectCritical("cannot reach", "BalsaAllDown");
    }

    @Test
    void a_majority_returns_without_its_data() throws Exception {
        start();
        assertThat(Cli.cluster(cluster.node(1), "drain", "1", "--wait", "60")).contains("leads no group");
        List<NodeProcess> lost = List.of(cluster.node(2), cluster.node(3));
        lost.forEach(NodeProcess::kill);
        for (NodeProcess node : lost) {
            node.wipe();
            node.start();
        }
        await().atMost(Until.TIMEOUT)
                .untilAsserted(() -> new AlertRules(httpPorts, directory)
                        .scrape()
                        .assertFiring("alertname=\"BalsaDown\"", 10, false));
        expectCritical("CRITICAL: group 0 has no leader", "BalsaGroupWithoutLeader");
    }

    @Test
    void the_network_isolates_a_node() throws Exception {
        Prerequisites.require(Namespaces.available(), "root and iproute2, for network namespaces");
        try (Namespaces network = Namespaces.create(3)) {
            start(TestCluster.createInNamespaces(directory, 3, 2, "route-timeout-millis 1000"));
            network.isolate(3);
            expectCritical("one more failure stops it", "BalsaNodeIsolated");
            assertThat(cluster.node(3).ports().ask("GET", "a")).startsWith("-CLUSTERDOWN");
        }
    }

    @Test
    void disks_fail() throws Exception {
        start();
        Path draft = Files.createDirectories(cluster.node(2).home().resolve("dump.rdb.new/occupied"));
        ask(2, "BGSAVE");
        expect("could not write its last snapshot or dump", "BalsaSnapshotFails");
        Directories.remove(draft.getParent());
        long free = directory.toFile().getUsableSpace();
        restart(2, free / 10 * 6);
        expect("of free disk space", "BalsaDiskFull");
        restart(3, 4 * free);
        expect("accepts no entries of group 0: disk full", "BalsaReplicaIll");
        restart(2, 4 * free);
        expectCritical("CRITICAL: group 0 refuses writes: disk full", "BalsaWritesRefused");
        assertThat(cluster.node(1).ports().ask("SET", "a", "b")).startsWith("-MISCONF");
    }

    @Test
    void commands_and_settings_stop_writes() throws Exception {
        start();
        ask(1, "SET", "large", "x".repeat(900_000));
        // A follower applies the write after the reply.
        long used = await().atMost(Until.TIMEOUT)
                .until(
                        () -> Long.parseLong(cluster.node(1)
                                .ports()
                                .ask("INFO", "memory")
                                .replaceAll("(?s).*used_memory:(\\d+).*", "$1")),
                        bytes -> bytes > 900_000);
        ask(1, "CONFIG", "SET", "maxmemory", Long.toString(used * 21 / 20));
        expect("WARNING: " + cluster.node(1).ports().host() + " uses", "BalsaMemoryFull");
        ask(1, "CONFIG", "SET", "maxmemory", "1");
        expect("writes get OOM", "BalsaOutOfMemory");
        ask(1, "CONFIG", "SET", "maxmemory", "0");
        awaitHealthy();

        ask(2, "BALSA", "CONFIG", "LOCAL", "maxmemory-policy", "allkeys-lru");
        expect("maxmemory-policy differs", "BalsaSettingsDiffer");
        ask(2, "BALSA", "CONFIG", "LOCAL", "maxmemory-policy", "noeviction");

        ask(1, "CLIENT", "PAUSE", "600000", "WRITE");
        expect("CLIENT PAUSE holds the writes", "BalsaWritesPaused");
        ask(1, "CLIENT", "UNPAUSE");

        var script = Thread.ofVirtual()
                .start(() -> assertThatCode(() -> cluster.node(1).ports().ask("EVAL_RO", "while true do end", "1", "a"))
                        .doesNotThrowAnyException());
        expect("has passed busy-reply-threshold", "BalsaScriptBusy");
        // After a leadership transfer, the script restarts on the new leader.
        await().atMost(Until.TIMEOUT).untilAsserted(() -> ask(1, "SCRIPT", "KILL"));
        script.join();
        awaitHealthy();

        ask(1, "BALSA", "FOLLOW", "a", "BEGIN", "-", "source");
        expect("a migration from Redis is not finished", "BalsaMigrationUnfinished");
        assertThat(cluster.node(1).ports().ask("SET", "a", "b")).startsWith("-READONLY");
    }

    @Test
    void background_work_fails() throws Exception {
        start();
        Path backups = directory.resolve("backups");
        for (int node = 1; node <= 3; node++) {
            ask(node, "CONFIG", "SET", "backup-to", backups.toString(), "backup-every", "2s");
        }
        await().atMost(Until.TIMEOUT)
                .until(() -> Cli.run("backup", "verify", backups.toString()).status() == 0);
        ask(1, "SWAPDB", "0", "1");
        expect("the backups have a gap", "BalsaBackupGap");
        await().atMost(Until.TIMEOUT).ignoreExceptions().until(() -> {
            Directories.remove(backups);
            return Files.createFile(backups) != null;
        });
        expect("backups fail on", "BalsaBackupFails");
        for (int node = 1; node <= 3; node++) {
            ask(node, "CONFIG", "SET", "backup-to", "");
        }

        ask(1, "SET", "{b}large", "x".repeat(900_000));
        ask(1, "CONFIG", "SET", "move-bytes-per-second-max", "100000");
        var _ = Cli.cluster(cluster.node(1), "move", "0-8000", "--to", "1");
        ask(1, "CONFIG", "SET", "maxmemory", "1");
        expect("slot migration in group 0 keeps failing", "BalsaOperationStuck");
    }

    @Test
    void a_rolling_restart_under_load_raises_no_critical_alert() throws Exception {
        start();
        AlertRules rules = new AlertRules(httpPorts, directory);
        try (AcknowledgedWrites writes =
                new AcknowledgedWrites(4, i -> cluster.node(1 + i % 3).ports())) {
            writes.start();
            for (NodeProcess node : cluster.nodes()) {
                Until.acknowledged(writes, 200);
                rules.scrapeWithLeaders();
                node.stop();
                Until.acknowledged(writes, 200);
                rules.scrapeWithLeaders();
                node.start();
                awaitHealthy();
            }
            rules.scrapeWithLeaders();
        }

        rules.assertFiring("severity=\"critical\"", 3, false);
        rules.assertFiring("alertname=\"BalsaDown\"", 3, true);
    }
}
