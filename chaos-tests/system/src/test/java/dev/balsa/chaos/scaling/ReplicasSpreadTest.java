package dev.balsa.chaos.scaling;

import static dev.balsa.chaos.testkit.Until.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.chaos.cluster.NodeProcess;
import dev.balsa.chaos.cluster.TestCluster;
import dev.balsa.chaos.testkit.Cli;
import dev.balsa.chaos.testkit.Until;
import dev.balsa.chaos.workload.AcknowledgedWrites;
import dev.balsa.testkit.Nightly;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Not every node hosts every group, and the replicas of a failed node are re-created on the others, while clients write
 * through all nodes.
 */
@Nightly
class ReplicasSpreadTest {
    private static final int GROUPS = 3;
    private static final String REPLACED_SOON = "replace-dead-after-seconds 2";

    @TempDir(cleanup = CleanupMode.NEVER)
    Path directory;

    @Test
    void replicas_go_to_fewer_nodes_and_from_a_failed_one_to_others_and_nothing_is_lost() throws Exception {
        try (TestCluster cluster = TestCluster.create(directory, 3, GROUPS, REPLACED_SOON);
                AcknowledgedWrites writes = new AcknowledgedWrites(
                        8,
                        attempt -> cluster.node(attempt % cluster.nodes().size() + 1)
                                .ports())) {
            cluster.startAll();
            Until.allServe(cluster);
            writes.start();
            Until.acknowledged(writes, 200);
            Cli.cluster(cluster.node(1), "replicas", "3", "--wait", "60");
            NodeProcess next = cluster.addNode(cluster.node(1));
            next.start();
            Until.allServe(cluster);
            // The new node takes its share of replicas from the others. The metadata group is on every node.
            await().atMost(TIMEOUT)
                    .until(() -> replicas(cluster) == 4 + 3 * (GROUPS - 1)
                            && TestCluster.applied(next).size() > 1);
            Until.allServe(cluster);
            NodeProcess dead = Until.oneLeads(cluster);
            dead.kill();
            Until.acknowledged(writes, 200);
            // Each group has three live members.
            await().atMost(TIMEOUT).until(() -> replicas(cluster) == 3 * GROUPS);
            dead.start();
            Until.allServe(cluster);
            Until.acknowledged(writes, 200);
            Cli.cluster(dead, "replicas", "all", "--wait", "60");
            await().atMost(TIMEOUT).until(() -> replicas(cluster) == 4 * GROUPS);
            writes.stop();
            assertThat(writes.verify(dead.ports())).as(cluster.logs()).isEmpty();
            Until.allAreSame(cluster);
        }
    }

    private static int replicas(TestCluster cluster) {
        return cluster.nodes().stream()
                .mapToInt(node -> TestCluster.applied(node).size())
                .sum();
    }
}
