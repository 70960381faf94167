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

/** Reshards a cluster from one group to three and back to two while nodes are killed and clients write. */
@Nightly
class GroupChangesTest {
    @TempDir(cleanup = CleanupMode.NEVER)
    Path directory;

    @Test
    void the_number_of_groups_changes_while_leaders_die_and_nothing_is_lost() throws Exception {
        try (TestCluster cluster = TestCluster.create(directory, 3, 1);
                AcknowledgedWrites writes = new AcknowledgedWrites(
                        10, attempt -> cluster.node(attempt % 3 + 1).ports())) {
            cluster.startAll();
            Until.allServe(cluster);
            writes.start();
            Until.acknowledged(writes, 500);
            assertThat(Cli.balsa(
                            "cluster",
                            "groups",
                            "0",
                            "--addr",
                            cluster.node(1).ports().clusterAddress()))
                    .contains("the number of groups must be from 1 to 1024, not 0");
            for (int count : new int[] {3, 2}) {
                groups(cluster, count, 0);
                // The leader of the metadata group was about to carry out the change.
                NodeProcess leader = Until.oneLeads(cluster);
                leader.kill();
                Until.acknowledged(writes, 200);
                leader.start();
                Until.allServe(cluster);
                groups(cluster, count, 60);
            }
            // Each node has persisted its groups; its configuration still specifies one.
            for (NodeProcess node : cluster.nodes()) {
                node.kill();
                node.start();
                Until.allServe(cluster);
            }
            Until.acknowledged(writes, 200);
            writes.stop();
            assertThat(writes.verify(cluster.node(1).ports()))
                    .as(cluster.logs())
                    .isEmpty();
            for (NodeProcess node : cluster.nodes()) {
                await().atMost(TIMEOUT).until(() -> TestCluster.applied(node).size() == 2);
            }
            Until.allAreSame(cluster);
        }
    }

    /** @param timeout 0 sets the desired state and returns without waiting */
    private static void groups(TestCluster cluster, int count, int timeout) {
        Cli.cluster(cluster.node(1), "groups", Integer.toString(count), "--wait", Integer.toString(timeout));
    }
}
