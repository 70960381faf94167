package dev.balsa.chaos.failover;

import static dev.balsa.chaos.testkit.Until.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.chaos.client.RespSocket;
import dev.balsa.chaos.cluster.Namespaces;
import dev.balsa.chaos.cluster.NodeProcess;
import dev.balsa.chaos.cluster.TestCluster;
import dev.balsa.chaos.run.ChaosCommand;
import dev.balsa.chaos.testkit.Until;
import dev.balsa.chaos.workload.AcknowledgedWrites;
import dev.balsa.testkit.Chaos;
import dev.balsa.testkit.Prerequisites;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes in separate network namespaces. The leader is partitioned from its peers but not from its clients. */
@Chaos
class PartitionTest {
    @TempDir(cleanup = CleanupMode.NEVER)
    Path directory;

    @Test
    void a_leader_cut_off_answers_nothing_stale_and_nothing_acknowledged_is_lost() throws Exception {
        Prerequisites.require(Namespaces.available(), "root and iproute2, for network namespaces");
        try (Namespaces network = Namespaces.create(3);
                TestCluster cluster =
                        TestCluster.createInNamespaces(directory, 3, 1, "spread-leaders-after-millis 0")) {
            cluster.startAll();
            await().atMost(TIMEOUT).until(() -> cluster.nodes().stream().allMatch(node -> set(node, "k", "before")));
            cutTheLeaderOff(network, cluster);
        }
    }

    @Test
    void a_second_run_is_refused_and_leaves_the_network_of_the_first_alone() throws Exception {
        Prerequisites.require(Namespaces.available(), "root and iproute2, for network namespaces");
        try (Namespaces network = Namespaces.create(3)) {
            Process second = new ProcessBuilder(
                            System.getProperty("java.home") + "/bin/java",
                            "-cp",
                            System.getProperty("java.class.path"),
                            ChaosCommand.class.getName(),
                            "--time",
                            "1s",
                            "--out",
                            directory.toString())
                    .redirectErrorStream(true)
                    .start();
            assertThat(second.inputReader().lines()).last().asString().startsWith("balsa: another run on this machine");
            assertThat(second.waitFor()).isEqualTo(2);
            network.isolate(1);
        }
    }

    private static void cutTheLeaderOff(Namespaces network, TestCluster cluster) throws IOException {
        try (AcknowledgedWrites writes = new AcknowledgedWrites(
                50, attempt -> cluster.node(attempt % 3 + 1).ports())) {
            writes.start();
            Until.acknowledged(writes, 2_000);
            NodeProcess old = Until.oneLeads(cluster);
            NodeProcess other = cluster.node(old.number() % 3 + 1);
            network.isolate(old.number());
            long cut = System.nanoTime();
            await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(10)).until(() -> set(other, "k", "after"));
            System.out.println(
                    "milliseconds from the cut to a write on the other side: " + (System.nanoTime() - cut) / 1_000_000);

            // Each request waits for a leader until it is rejected.
            CompletableFuture<String> read = CompletableFuture.supplyAsync(() -> answer(old, "GET", "k"));
            assertThat(answer(old, "SET", "k", "lost"))
                    .as("a write at the old leader")
                    .isNotEqualTo("+OK");
            assertThat(read.join()).as("a read at the old leader").doesNotContain("before");

            network.heal(old.number());
            await().atMost(TIMEOUT).until(() -> answer(old, "GET", "k").equals("$after"));
            Until.acknowledged(writes, 500);
            writes.stop();
            assertThat(writes.verify(old.ports())).as(cluster.logs()).isEmpty();
        }
    }

    private static String answer(NodeProcess node, String... command) {
        // Longer than write-recovery-timeout-millis: an abandoned write could still be applied after the partition
        // heals.
        try (RespSocket socket = node.ports().connect(20_000)) {
            return socket.call(command);
        } catch (SocketTimeoutException silent) {
            return "(no answer)";
        } catch (IOException closed) {
            return "(closed)";
        }
    }

    private static boolean set(NodeProcess node, String key, String value) {
        try (RespSocket socket = node.ports().connect(2_000)) {
            return socket.call("SET", key, value).equals("+OK");
        } catch (IOException notYet) {
            return false;
        }
    }
}
