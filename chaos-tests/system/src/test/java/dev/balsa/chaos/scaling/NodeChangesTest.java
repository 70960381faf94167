package dev.balsa.chaos.scaling;

import static dev.balsa.chaos.testkit.Until.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.chaos.cluster.NodeProcess;
import dev.balsa.chaos.testkit.ThreeNodes;
import dev.balsa.chaos.testkit.Until;
import dev.balsa.chaos.workload.AcknowledgedWrites;
import dev.balsa.node.cli.Balsa;
import dev.balsa.testkit.Nightly;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;

/** Replaces a failed node and then removes a leader, while clients write. */
@Nightly
class NodeChangesTest extends ThreeNodes {
    @Test
    void a_failed_node_is_replaced_and_a_leader_removed_and_nothing_is_lost() throws Exception {
        try (AcknowledgedWrites writes = new AcknowledgedWrites(
                10, attempt -> cluster.node(attempt % 2 + 1).ports())) {
            writes.start();
            Until.acknowledged(writes, 500);
            NodeProcess dead = cluster.node(3);
            dead.kill();
            NodeProcess next = cluster.addNode(cluster.node(1));
            next.start();
            Until.serves(next);
            remove(dead, next);
            // Writes can survive the next removal only if the three remaining nodes form the quorum.
            NodeProcess leader = Until.oneLeads(cluster);
            Until.acknowledged(writes, 500);
            NodeProcess another = cluster.addNode(next);
            another.start();
            Until.serves(another);
            remove(leader, another);
            await().atMost(TIMEOUT).until(() -> !leader.isAlive());
            writes.stop();
            assertThat(writes.verify(another.ports())).as(cluster.logs()).isEmpty();
        }
    }

    private static void remove(NodeProcess node, NodeProcess asked) {
        StringWriter output = new StringWriter();
        int status = Balsa.commandLine()
                .setOut(new PrintWriter(output))
                .setErr(new PrintWriter(output))
                .execute(
                        "cluster",
                        "remove",
                        node.ports().clusterAddress(),
                        "--wait",
                        "60",
                        "--addr",
                        asked.ports().clusterAddress());
        assertThat(status).as(output.toString()).isZero();
    }
}
