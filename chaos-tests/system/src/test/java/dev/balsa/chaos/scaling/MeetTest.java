package dev.balsa.chaos.scaling;

import static dev.balsa.chaos.testkit.Until.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.chaos.client.RespSocket;
import dev.balsa.chaos.clients.Tool;
import dev.balsa.chaos.cluster.NodeProcess;
import dev.balsa.chaos.testkit.Cli;
import dev.balsa.chaos.testkit.ThreeNodes;
import dev.balsa.chaos.testkit.Until;
import dev.balsa.chaos.workload.AcknowledgedWrites;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.Prerequisites;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** redis-cli adds a server to a cluster while a node is killed and clients write. */
@Integration
class MeetTest extends ThreeNodes {
    @Test
    void an_empty_server_joins_when_redis_cli_says_so_and_one_with_data_does_not() throws Exception {
        Prerequisites.program("redis-cli");
        // Addressed like any node of the cluster, but started without knowledge of the others.
        NodeProcess.Ports own = cluster.addNode(cluster.node(1)).ports();
        Process server = Cli.start(
                directory.resolve("server.log"),
                List.of(),
                "server",
                "--bind",
                own.host(),
                "--port",
                "" + own.plain(),
                "--cluster-port",
                "" + own.cluster(),
                "--raft-port",
                "" + own.raft(),
                "--dir",
                directory.resolve("server").toString());
        try (AcknowledgedWrites writes = new AcknowledgedWrites(
                5, attempt -> cluster.node(attempt % 2 + 1).ports())) {
            String known = cluster.node(1).ports().clusterAddress();
            await().atMost(TIMEOUT).until(() -> ask(own, "SET", "mine", "1").equals("+OK"));
            assertThat(addNode(own, known)).doesNotContain("New node added correctly");
            assertThat(ask(
                            own,
                            "CLUSTER",
                            "MEET",
                            cluster.node(1).ports().host(),
                            "" + cluster.node(1).ports().cluster()))
                    .contains("balsa node --join " + own.clusterAddress());
            assertThat(ask(own, "DEL", "mine")).isEqualTo(":1");
            writes.start();
            Until.acknowledged(writes, 200);
            await().atMost(TIMEOUT).until(() -> addNode(own, known).contains("New node added correctly"));
            cluster.node(3).kill();
            cluster.node(3).start();
            await().atMost(TIMEOUT)
                    .until(() -> ask(own, "CLUSTER", "INFO").contains("cluster_known_nodes:4")
                            && ask(own, "INCR", "probe-here").startsWith(":"));
            Until.acknowledged(writes, 200);
            writes.stop();
            assertThat(writes.verify(own)).as(cluster.logs()).isEmpty();
            await().atMost(TIMEOUT).until(() -> ask(own, "BALSA", "STATUS").contains("follower"));
        } finally {
            server.destroyForcibly().waitFor();
        }
    }

    private static String addNode(NodeProcess.Ports own, String known) throws IOException, InterruptedException {
        return Tool.run("", List.of("redis-cli", "--cluster", "add-node", own.clusterAddress(), known))
                .output();
    }

    private static String ask(NodeProcess.Ports ports, String... command) {
        try (RespSocket socket = ports.connect(10_000)) {
            return socket.call(command);
        } catch (IOException down) {
            return down.toString();
        }
    }
}
