package dev.balsa.chaos.scaling;

import static dev.balsa.chaos.testkit.Until.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.chaos.cluster.NodeProcess;
import dev.balsa.chaos.testkit.Cli;
import dev.balsa.chaos.testkit.ThreeNodes;
import dev.balsa.chaos.testkit.Until;
import dev.balsa.chaos.workload.AcknowledgedWrites;
import dev.balsa.testkit.Nightly;
import org.junit.jupiter.api.Test;

/** An operator sets preferred leaders, drains nodes and replaces one, while leaders are killed and clients write. */
@Nightly
class PreferredLeadersTest extends ThreeNodes {
    @Test
    void preferences_hold_when_leaders_die_and_a_node_is_replaced_and_nothing_is_lost() throws Exception {
        try (AcknowledgedWrites writes = new AcknowledgedWrites(
                10, attempt -> cluster.node(attempt % 2 + 1).ports())) {
            writes.start();
            Until.acknowledged(writes, 200);
            Cli.cluster(cluster.node(1), "lead", "0", name(2), "--wait", "60");
            cluster.node(2).kill();
            Until.acknowledged(writes, 200);
            cluster.node(2).start();
            awaitLeader(2);
            assertThat(Cli.cluster(cluster.node(1), "lead", "0", name(2))).contains("already");
            // A drained node leads no group, so it cannot block one, whichever node fails.
            Cli.cluster(cluster.node(1), "drain", name(2), "--wait", "60");
            assertThat(Cli.balsa("cluster", "lead", "0", name(2), "--addr", name(1)))
                    .contains("--undo");
            Cli.cluster(cluster.node(1), "drain", name(3));
            awaitLeader(1);
            assertThat(Cli.balsa("cluster", "drain", name(1), "--addr", name(1)))
                    .contains("no node would be left");
            NodeProcess next = cluster.addNode(cluster.node(2));
            next.start();
            Cli.cluster(cluster.node(2), "replace", name(1), name(4));
            cluster.node(3).kill();
            cluster.node(3).start();
            await().atMost(TIMEOUT).until(() -> !cluster.node(1).isAlive());
            awaitLeader(4);
            Cli.cluster(next, "drain", name(2), "--undo");
            Cli.cluster(next, "lead", "0", "--undo");
            Until.acknowledged(writes, 200);
            writes.stop();
            assertThat(writes.verify(next.ports())).as(cluster.logs()).isEmpty();
        }
    }

    private String name(int number) {
        return cluster.node(number).ports().clusterAddress();
    }

    private void awaitLeader(int number) {
        await().atMost(TIMEOUT).until(() -> cluster.leader() == number);
    }
}
