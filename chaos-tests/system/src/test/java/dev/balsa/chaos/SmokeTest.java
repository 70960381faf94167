package dev.balsa.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.chaos.cluster.NodeProcess;
import dev.balsa.chaos.testkit.ThreeNodes;
import dev.balsa.chaos.testkit.Until;
import dev.balsa.chaos.workload.AcknowledgedWrites;
import org.junit.jupiter.api.Test;

/** The only test of the unit tier that starts node processes. */
class SmokeTest extends ThreeNodes {
    @Test
    void three_nodes_keep_every_acknowledged_write_when_the_leader_is_killed() throws Exception {
        try (AcknowledgedWrites writes = new AcknowledgedWrites(
                10, attempt -> cluster.node(attempt % 3 + 1).ports())) {
            writes.start();
            Until.acknowledged(writes, 500);
            NodeProcess leader = Until.oneLeads(cluster);
            leader.kill();
            Until.acknowledged(writes, 500);
            leader.start();
            Until.serves(leader);
            writes.stop();
            assertThat(writes.verify(leader.ports())).as(cluster.logs()).isEmpty();
        }
        Until.allAreSame(cluster);
    }
}
