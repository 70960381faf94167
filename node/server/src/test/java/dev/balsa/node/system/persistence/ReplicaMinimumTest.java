package dev.balsa.node.system.persistence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.node.client.RespClient;
import dev.balsa.node.testkit.LocalNode;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.RawClient;
import dev.balsa.testkit.RedisServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Integration
class ReplicaMinimumTest {
    private static final String REFUSED = "-NOREPLICAS Not enough good replicas to write.";

    @TempDir
    Path directory;

    private static void awaitReply(RawClient client, String command, String reply) {
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(client.call(command)).isEqualTo(reply));
    }

    @Test
    void a_standalone_server_accepts_writes_only_while_it_has_a_redis_replica() throws Exception {
        LocalNode node = LocalNode.start(directory.resolve("balsa"), "--groups", "2", "--min-replicas-to-write", "1");
        try (RawClient client = RawClient.connect(node.port())) {
            awaitReply(client, "MGET a b", "*2 $-1 $-1");
            for (String write : List.of(
                    "SET a 1", "MSET a 1 b 2", "RENAME a b", "EVAL redis.call('incr',KEYS[1]) 1 a", "FLUSHALL")) {
                assertThat(client.call(write)).as(write).isEqualTo(REFUSED);
            }
            client.send("MULTI");
            client.send("SET", "a", "1");
            client.send("SET", "b", "1");
            client.send("EXEC");
            assertThat(client.replies(4).getLast()).contains("NOREPLICAS");
            assertThat(client.call("EXISTS a b")).isEqualTo(":0");

            try (RedisServer _ = RedisServer.start(
                    Files.createDirectory(directory.resolve("redis")), "--replicaof", "127.0.0.1", "" + node.port())) {
                awaitReply(client, "MSET a 1 b 2", "+OK");
            }
            awaitReply(client, "SET a 2", REFUSED);
            assertThat(client.call("CONFIG SET min-replicas-max-lag 0")).isEqualTo("+OK");
            assertThat(client.call("SET a 3")).isEqualTo("+OK");
        } finally {
            node.stop();
        }
    }

    @Test
    void followers_count_and_the_setting_can_be_lowered_while_writes_are_refused() throws Exception {
        List<LocalNode> nodes = LocalNode.startCluster(
                directory, LocalNode.members(3), "--min-replicas-to-write", "2", "--election-timeout-millis", "1000");
        try (RawClient client = RawClient.connect(nodes.getFirst().port())) {
            awaitReply(client, "SET a 1", "+OK");
            nodes.removeLast().stop();
            awaitReply(client, "SET a 2", REFUSED);
            assertThat(client.call("CONFIG SET min-replicas-to-write 1")).isEqualTo("+OK");
            assertThat(client.call("SET a 3")).isEqualTo("+OK");
        } finally {
            for (LocalNode node : nodes) {
                try (RespClient client = new RespClient("127.0.0.1", node.port(), 60_000)) {
                    node.stop(client);
                }
            }
        }
    }
}
