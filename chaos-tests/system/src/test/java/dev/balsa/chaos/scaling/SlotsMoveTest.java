package dev.balsa.chaos.scaling;

import static dev.balsa.chaos.testkit.Until.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.chaos.cluster.NodeProcess;
import dev.balsa.chaos.cluster.TestCluster;
import dev.balsa.chaos.testkit.Cli;
import dev.balsa.chaos.testkit.Until;
import dev.balsa.chaos.workload.AcknowledgedWrites;
import dev.balsa.proto.slot.Slots;
import dev.balsa.testkit.Nightly;
import java.io.IOException;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Migrates slots between groups and back while the source or target leader is killed and clients write. */
@Nightly
class SlotsMoveTest {
    private static final int GROUPS = 2;

    @TempDir(cleanup = CleanupMode.NEVER)
    Path directory;

    @Test
    void slots_move_while_leaders_die_and_nothing_is_lost() throws Exception {
        try (TestCluster cluster = TestCluster.create(directory, 3, GROUPS);
                AcknowledgedWrites writes = new AcknowledgedWrites(
                        10, attempt -> cluster.node(attempt % 3 + 1).ports())) {
            cluster.startAll();
            Until.allServe(cluster);
            writes.start();
            Until.acknowledged(writes, 500);
            for (int target = 1; target >= 0; target--) {
                move(cluster, target, 0);
                NodeProcess leader = Until.oneLeads(cluster);
                leader.kill();
                Until.acknowledged(writes, 200);
                leader.start();
                Until.allServe(cluster);
                move(cluster, target, 60);
            }
            Until.acknowledged(writes, 200);
            writes.stop();
            assertThat(writes.verify(cluster.node(1).ports()))
                    .as(cluster.logs())
                    .isEmpty();
            assertEachSlotIsInOneGroup(cluster);
            Until.allAreSame(cluster);
        }
    }

    /** @param timeout 0 requests the migration and returns without waiting */
    private static void move(TestCluster cluster, int target, int timeout) {
        Cli.cluster(
                cluster.node(1),
                "move",
                "0-16383",
                "--to",
                Integer.toString(target),
                "--wait",
                Integer.toString(timeout));
    }

    private static void assertEachSlotIsInOneGroup(TestCluster cluster) throws IOException {
        BitSet all = new BitSet();
        int count = 0;
        for (int group = 0; group < GROUPS; group++) {
            String asked = Integer.toString(group);
            String shown = await().atMost(TIMEOUT).until(() -> show(cluster, asked), text -> text.startsWith("*"));
            // *$version $held ...
            String held = shown.split(" ", -1)[1].substring(1);
            BitSet slots = Slots.parse(held);
            all.or(slots);
            count += slots.cardinality();
        }
        assertThat(count).isEqualTo(Slots.COUNT);
        assertThat(all.cardinality()).isEqualTo(Slots.COUNT);
    }

    /** Returns the reply of the group's leader to SLOTS SHOW. */
    private static String show(TestCluster cluster, String group) throws IOException {
        String shown = "";
        for (NodeProcess node : cluster.nodes()) {
            try (var socket = node.ports().connectCluster(5_000)) {
                String reply = socket.call("BALSA", "GROUP", group, "BALSA", "SLOTS", "SHOW");
                shown = Pattern.compile("^[*]").matcher(reply).find() ? reply : shown;
            }
        }
        return shown;
    }
}
