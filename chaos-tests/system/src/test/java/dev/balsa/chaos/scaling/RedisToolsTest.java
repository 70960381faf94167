package dev.balsa.chaos.scaling;

import static dev.balsa.chaos.testkit.Until.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.chaos.client.RespSocket;
import dev.balsa.chaos.clients.Tool;
import dev.balsa.chaos.cluster.NodeProcess;
import dev.balsa.chaos.cluster.TestCluster;
import dev.balsa.chaos.testkit.Cli;
import dev.balsa.chaos.testkit.Until;
import dev.balsa.chaos.workload.AcknowledgedWrites;
import dev.balsa.testkit.Nightly;
import dev.balsa.testkit.Prerequisites;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Familiar Redis Cluster operations: checking with redis-cli, failing over to a replica and forgetting a dead node. */
@Nightly
class RedisToolsTest {
    private static final Pattern SLOTS_OF_A_MASTER = Pattern.compile("\\| (\\d+) slots \\|");

    @TempDir(cleanup = CleanupMode.NEVER)
    Path directory;

    @Test
    void redis_cli_checks_and_changes_a_cluster_whose_slots_move_and_nothing_is_lost() throws Exception {
        Prerequisites.program("redis-cli");
        try (TestCluster cluster = TestCluster.create(directory, 3, 2);
                AcknowledgedWrites writes = new AcknowledgedWrites(
                        5, attempt -> cluster.node(attempt % 3 + 1).ports())) {
            cluster.startAll();
            Until.allServe(cluster);
            writes.start();
            Until.acknowledged(writes, 200);
            Cli.cluster(cluster.node(1), "move", "0-4000", "--to", "1");
            awaitGoodCheck(cluster.node(1));
            NodeProcess replica = await().atMost(TIMEOUT).until(() -> failedOver(cluster), Objects::nonNull);
            await().atMost(TIMEOUT).until(() -> ask(replica, "CLUSTER", "NODES").contains("myself,master"));
            NodeProcess dead = cluster.node(replica.number() % 3 + 1);
            String id = ask(dead, "CLUSTER", "MYID").substring(1);
            assertThat(ask(replica, "CLUSTER", "FORGET", id)).contains("balsa cluster drain");
            dead.kill();
            Until.acknowledged(writes, 200);
            for (NodeProcess node : cluster.nodes()) {
                if (node != dead) {
                    await().atMost(TIMEOUT).until(() -> ask(node, "CLUSTER", "FORGET", id), "+OK"::equals);
                }
            }
            awaitGoodCheck(replica);
            assertThat(ask(replica, "CLUSTER", "NODES")).doesNotContain(id);
            Until.acknowledged(writes, 200);
            writes.stop();
            assertThat(writes.verify(replica.ports())).as(cluster.logs()).isEmpty();
        }
    }

    /** Returns the replica that accepted CLUSTER FAILOVER, or null if no node is currently a replica. */
    private static @Nullable NodeProcess failedOver(TestCluster cluster) {
        for (NodeProcess node : cluster.nodes()) {
            if (ask(node, "CLUSTER", "FAILOVER").equals("+OK")) {
                return node;
            }
        }
        return null;
    }

    private static String ask(NodeProcess node, String... command) {
        try (RespSocket socket = node.ports().connectCluster(10_000)) {
            return socket.call(command);
        } catch (IOException down) {
            return down.toString();
        }
    }

    /** Nodes may disagree briefly during a leader change. */
    private static void awaitGoodCheck(NodeProcess node) {
        await().atMost(TIMEOUT).untilAsserted(() -> {
            assertThat(redisCli("--cluster", "check", node.ports().clusterAddress()))
                    .contains("[OK] All nodes agree about slots configuration", "[OK] All 16384 slots covered")
                    .doesNotContain("[ERR]", "[WARNING]");
            String info = redisCli("--cluster", "info", node.ports().clusterAddress());
            assertThat(info).contains("[OK]");
            int slots = SLOTS_OF_A_MASTER
                    .matcher(info)
                    .results()
                    .mapToInt(row -> Integer.parseInt(row.group(1)))
                    .sum();
            assertThat(slots).as(info).isEqualTo(16384);
        });
    }

    private static String redisCli(String... words) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("redis-cli"));
        command.addAll(List.of(words));
        return Tool.run("", command).output();
    }
}
