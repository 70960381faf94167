package dev.balsa.chaos.scaling;

import static dev.balsa.chaos.testkit.Until.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.chaos.client.RespSocket;
import dev.balsa.chaos.clients.CountingClients;
import dev.balsa.chaos.cluster.NodeProcess;
import dev.balsa.chaos.cluster.TestCluster;
import dev.balsa.chaos.testkit.Cli;
import dev.balsa.chaos.testkit.Until;
import dev.balsa.chaos.workload.AcknowledgedWrites;
import dev.balsa.testkit.Nightly;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Changes nodes, groups and slots in a cluster where no node hosts every group. Cluster clients keep counting, as do
 * non-cluster clients of a node that has to forward every command.
 */
@Nightly
class ClientsDuringReshardingTest {
    /** Needs a newer redis-py than Debian's 4.3, which fails internally when a node disappears. */
    private static final boolean RESTARTS = Boolean.getBoolean("balsa.restarts");

    @TempDir(cleanup = CleanupMode.NEVER)
    Path directory;

    @Test
    void no_client_misses_a_count_or_has_to_be_made_anew() throws Exception {
        try (TestCluster cluster = TestCluster.create(directory, 3, 1, "election-timeout-millis 3000")) {
            cluster.startAll();
            Until.allServe(cluster);
            NodeProcess first = cluster.node(1);
            try (CountingClients clients = new CountingClients(
                            cluster.nodes().stream().map(NodeProcess::ports).toList());
                    AcknowledgedWrites writes = new AcknowledgedWrites(2, _ -> first.ports())) {
                writes.start();
                countOn(clients, cluster);
                for (NodeProcess next : cluster.nodes()) {
                    Cli.cluster(first, "lead", "0", next.ports().clusterAddress(), "--wait", "60");
                    countOn(clients, cluster);
                }
                Cli.cluster(first, "lead", "0", "--undo");
                Cli.cluster(first, "replicas", "1", "--wait", "60");
                Cli.cluster(first, "groups", "3", "--wait", "60");
                assertThat(cluster.nodes().stream()
                                .mapToInt(node -> TestCluster.applied(node).size())
                                .sum())
                        .isEqualTo(3 + 2);
                countOn(clients, cluster);
                NodeProcess added = cluster.addNode(first);
                added.start();
                Until.serves(added);
                importSlots(added);
                countOn(clients, cluster);
                NodeProcess old = cluster.node(2);
                assertThat(Cli.balsa(
                                "cluster",
                                "replace",
                                "2",
                                "4",
                                "--addr",
                                first.ports().clusterAddress()))
                        .contains(old.ports().host() + " holds the only copy of group");
                Cli.cluster(first, "replicas", "3", "--wait", "60");
                cluster.retire(old);
                Cli.cluster(
                        first,
                        "replace",
                        old.ports().clusterAddress(),
                        added.ports().clusterAddress(),
                        "--wait",
                        "60");
                await().atMost(TIMEOUT).until(() -> !old.isAlive());
                countOn(clients, cluster);
                Cli.cluster(first, "groups", "2", "--wait", "60");
                countOn(clients, cluster);
                if (RESTARTS) {
                    restartEach(cluster, clients);
                }
                writes.stop();
                assertThat(writes.verify(added.ports())).as(cluster.logs()).isEmpty();
                System.out.println("rounds: " + clients.rounds());
            }
        }
    }

    private static void restartEach(TestCluster cluster, CountingClients clients) throws Exception {
        for (NodeProcess node : cluster.nodes()) {
            Cli.cluster(node, "may-stop", node.ports().clusterAddress(), "--wait", "60");
            node.stop();
            node.start();
            Until.serves(node);
            countOn(clients, cluster);
        }
    }

    /** Imports slots as redis-cli does. The node leads no group, so a new group is bootstrapped for it. */
    private static void importSlots(NodeProcess node) throws IOException {
        try (RespSocket socket = node.ports().connectCluster(60_000)) {
            String task = socket.call("CLUSTER", "MIGRATION", "IMPORT", "4000", "12000");
            assertThat(task).matches("\\$[0-9a-f]{40}");
            await().atMost(TIMEOUT)
                    .until(() -> socket.call("CLUSTER", "MIGRATION", "STATUS").contains("completed"));
            assertThat(socket.call("CLUSTER", "SLOTS"))
                    .contains(":4000 :12000 *$" + node.ports().host() + " :"
                            + node.ports().cluster());
        }
    }

    private static void countOn(CountingClients clients, TestCluster cluster) {
        Map<String, Integer> before = clients.rounds();
        await().atMost(TIMEOUT)
                .until(() -> !clients.wrong().isEmpty()
                        || clients.rounds().entrySet().stream()
                                .allMatch(now -> now.getValue() > before.get(now.getKey()) + 1));
        assertThat(clients.wrong())
                .as(() -> clients.wrong() + "\n" + cluster.logs())
                .isEmpty();
    }
}
