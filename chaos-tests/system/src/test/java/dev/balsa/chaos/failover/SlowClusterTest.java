package dev.balsa.chaos.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.chaos.client.RespSocket;
import dev.balsa.chaos.cluster.NodeProcess;
import dev.balsa.chaos.cluster.ProxyProcess;
import dev.balsa.chaos.cluster.TestCluster;
import dev.balsa.chaos.testkit.Cli;
import dev.balsa.chaos.testkit.Until;
import dev.balsa.testkit.Chaos;
import dev.balsa.testkit.GeneratedPage;
import dev.balsa.testkit.Nightly;
import dev.balsa.testkit.Prerequisites;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A new cluster on slow machines elects a leader, keeps it, replaces it after a crash, and names the cause. */
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class SlowClusterTest {
    private static final Duration START = Duration.ofMinutes(6);
    /** Longer than a node remembers a delay. */
    private static final Duration STABLE = Duration.ofSeconds(Integer.getInteger("balsa.stable.seconds", 70));

    private static final int REPLY_MILLIS = 120_000;

    /** Lets a process run for 10 of each 100 ms. The pipe from the test is never written, so each read times out. */
    private static final String THROTTLE =
            "while kill -STOP $0; do read -t 0.09; kill -CONT $0; read -t 0.01; [ $? -gt 128 ] || break; done";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private final List<Process> throttles = new ArrayList<>();
    private long count;

    @AfterEach
    void endThrottles() {
        throttles.forEach(Process::destroyForcibly);
    }

    private TestCluster create() throws IOException {
        return TestCluster.create(directory.resolve("cluster"), 3, 1);
    }

    @Test
    @Chaos
    void a_cluster_with_throttled_volumes_serves() throws Exception {
        endureSlowDisks(150, Duration.ofSeconds(3));
    }

    @Nightly
    @ParameterizedTest
    @ValueSource(ints = {100, 500, 2_000})
    void a_cluster_with_slow_disks_serves(int syncMillis) throws Exception {
        endureSlowDisks(syncMillis, STABLE);
    }

    private void endureSlowDisks(int syncMillis, Duration stable) throws Exception {
        String library = directory.resolve("slow_sync.so").toString();
        String source =
                GeneratedPage.root().resolve("deploy/bench/native/slow_sync.c").toString();
        Process compiler = new ProcessBuilder(Prerequisites.program("gcc"), "-shared", "-fPIC", "-o", library, source)
                .inheritIO()
                .start();
        assertThat(compiler.waitFor()).isZero();
        try (TestCluster cluster = create()) {
            for (NodeProcess node : cluster.nodes()) {
                node.environment(Map.of("LD_PRELOAD", library, "SYNC_DELAY_MICROS", syncMillis + "000"));
            }
            cluster.startAll();
            endure(cluster, stable, "has a slow disk");
        }
    }

    @Test
    @Nightly
    void a_cluster_whose_nodes_get_a_tenth_of_a_core_serves() throws Exception {
        try (TestCluster cluster = create()) {
            cluster.startAll();
            for (NodeProcess node : cluster.nodes()) {
                throttles.add(new ProcessBuilder("bash", "-c", THROTTLE, Long.toString(node.pid())).start());
            }
            endure(cluster, STABLE, "is starved of CPU time");
        }
    }

    private void endure(TestCluster cluster, Duration stable, String cause) throws IOException {
        for (NodeProcess node : cluster.nodes()) {
            await().atMost(START).ignoreExceptions().until(() -> {
                try (RespSocket socket = node.ports().connect(REPLY_MILLIS)) {
                    return socket.call("SET", "ready", "yes").contains("OK");
                }
            });
        }
        ProxyProcess proxy = cluster.addProxy();
        proxy.start();
        try (RespSocket proxied = await().atMost(START)
                .ignoreExceptions()
                .until(
                        () -> RespSocket.connect(
                                proxy.address().getHostString(), proxy.address().getPort(), REPLY_MILLIS),
                        _ -> true)) {
            NodeProcess leader = Until.oneLeads(cluster);
            NodeProcess survivor = cluster.node(leader.number() % 3 + 1);
            try (RespSocket direct = survivor.ports().connect(REPLY_MILLIS)) {
                List<RespSocket> clients = List.of(proxied, direct);
                String term = term(leader);
                await().during(stable).atMost(START).pollInSameThread().untilAsserted(() -> increment(clients));
                assertThat(term(leader)).as(cluster.logs()).isEqualTo(term);
                assertThat(Cli.run("status", "--addr", survivor.ports().clusterAddress())
                                .output())
                        .startsWith("WARNING")
                        .contains(cause);

                leader.kill();

                increment(clients);
            }
        }
    }

    /** A failure is no AssertionError, which Awaitility would retry. */
    private void increment(List<RespSocket> clients) throws IOException {
        for (RespSocket client : clients) {
            String reply = client.call("INCR", "count");
            if (!reply.matches(":?" + ++count)) {
                throw new IOException("increment " + count + " got " + reply);
            }
        }
    }

    private static String term(NodeProcess node) throws IOException {
        String term = TestCluster.info(node, "balsa_groups").toString().replaceFirst("(?s).*?term=(\\d+).*", "$1");
        assertThat(term).containsOnlyDigits();
        return term;
    }
}
