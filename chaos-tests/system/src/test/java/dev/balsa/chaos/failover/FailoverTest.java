package dev.balsa.chaos.failover;

import static dev.balsa.chaos.testkit.Until.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.chaos.client.RespSocket;
import dev.balsa.chaos.cluster.NodeProcess;
import dev.balsa.chaos.testkit.ThreeNodes;
import dev.balsa.chaos.testkit.Until;
import dev.balsa.chaos.workload.AcknowledgedWrites;
import dev.balsa.testkit.Chaos;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Three processes, fifty clients that record acknowledged writes, and kill -9. */
@Chaos
class FailoverTest extends ThreeNodes {
    /** The number of leader kills; use {@code -Dbalsa.kills=10} for a meaningful median. */
    private static final int KILLS = Integer.getInteger("balsa.kills", 3);

    @Test
    void kill_9_of_a_leader_loses_nothing_that_was_acknowledged() throws Exception {
        List<Long> gaps = new ArrayList<>();
        try (AcknowledgedWrites writes = load()) {
            for (int round = 0; round < KILLS; round++) {
                Until.acknowledged(writes, 2_000);
                NodeProcess leader = Until.oneLeads(cluster);
                leader.kill();
                long killed = System.nanoTime();
                await().atMost(TIMEOUT)
                        .pollInterval(Duration.ofMillis(5))
                        .until(() -> writes.lastAcknowledgedNanos() - killed > 50_000_000);
                gaps.add((writes.lastAcknowledgedNanos() - killed) / 1_000_000);
                Until.acknowledged(writes, 500);
                leader.start();
                Until.serves(leader);
            }
            writes.stop();
            assertThat(writes.verify(cluster.node(1).ports()))
                    .as(cluster.logs())
                    .isEmpty();
        }
        System.out.println("milliseconds from kill -9 of the leader to writes again: " + gaps);
    }

    @Test
    void kill_9_of_all_nodes_at_once_loses_nothing_that_was_acknowledged() throws Exception {
        try (AcknowledgedWrites writes = load()) {
            Until.acknowledged(writes, 5_000);
            for (NodeProcess node : cluster.nodes()) {
                node.kill();
            }
            writes.stop();
            cluster.startAll();
            Until.allServe(cluster);
            assertThat(writes.verify(cluster.node(2).ports()))
                    .as(cluster.logs())
                    .isEmpty();
        }
    }

    @Test
    void a_leader_that_stands_still_for_ten_seconds_loses_nothing_and_answers_nothing_stale() throws Exception {
        try (AcknowledgedWrites writes = load()) {
            Until.acknowledged(writes, 2_000);
            NodeProcess old = Until.oneLeads(cluster);
            NodeProcess other = cluster.node(old.number() % 3 + 1);
            old.pause();
            long paused = System.nanoTime();
            await().atMost(TIMEOUT).until(() -> set(other, "after-pause", "new"));
            await().atMost(Duration.ofSeconds(15)).until(() -> System.nanoTime() - paused > 10_000_000_000L);
            old.resume();
            // An error is acceptable while the node is still locating the leader.
            await().atMost(TIMEOUT).until(() -> old.ports().ask("GET", "after-pause"), answer -> {
                assertThat(answer).matches("\\$new|-.*");
                return answer.equals("$new");
            });
            Until.acknowledged(writes, 500);
            writes.stop();
            assertThat(writes.verify(old.ports())).as(cluster.logs()).isEmpty();
        }
    }

    private AcknowledgedWrites load() {
        AcknowledgedWrites writes = new AcknowledgedWrites(
                50, attempt -> cluster.node(attempt % 3 + 1).ports());
        writes.start();
        return writes;
    }

    private static boolean set(NodeProcess node, String key, String value) {
        try (RespSocket socket = node.ports().connect(2_000)) {
            return socket.call("SET", key, value).equals("+OK");
        } catch (IOException notYet) {
            return false;
        }
    }
}
