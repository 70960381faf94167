package dev.balsa.chaos.limits;

import static dev.balsa.chaos.testkit.Until.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.chaos.client.RespSocket;
import dev.balsa.chaos.cluster.ProxyProcess;
import dev.balsa.chaos.cluster.TestCluster;
import dev.balsa.chaos.testkit.FirstLine;
import dev.balsa.chaos.testkit.Until;
import dev.balsa.testkit.Nightly;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The limits that keep a node with little memory alive. */
@Nightly
class MemoryLimitsTest {
    private static final List<String> SMALL_HEAP = List.of("-Xmx72m", "-Xmn12m");

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @Test
    void a_full_arena_refuses_large_results_and_then_all_growth() throws Exception {
        try (TestCluster cluster = create(1, 1, "arena-max-bytes 64mb");
                RespSocket client = connect(cluster)) {
            assertThat(client.call("SETRANGE", "k", "100000000", "v"))
                    .startsWith("-OOM")
                    .contains("available");
            assertThat(client.call("SETRANGE", "k", "9999999", "v")).isEqualTo(":10000000");
            assertThat(client.calls(IntStream.range(0, 20)
                            .mapToObj(i -> List.of("COPY", "k", "c" + i))
                            .toList()))
                    .contains(":1")
                    .last()
                    .asString()
                    .startsWith("-OOM");

            String reply = "+OK";
            for (int i = 0; reply.equals("+OK"); i++) {
                reply = client.call("SET", "s" + i, "v".repeat(100_000));
            }

            assertThat(reply).startsWith("-OOM").contains("arena-max-bytes");
            assertThat(client.call("DEL", "k")).isEqualTo(":1");
            await().atMost(TIMEOUT).until(() -> client.call("SET", "again", "1"), "+OK"::equals);
        }
    }

    @ParameterizedTest
    @CsvSource({"1, false", "1, true", "3, false"})
    void a_slow_snapshot_does_not_retain_much_more_than_maxmemory(int nodes, boolean byScript) throws Exception {
        try (TestCluster cluster = create(
                        nodes,
                        1,
                        "maxmemory 64mb",
                        "maxmemory-policy allkeys-lru",
                        "rdbcompression no",
                        "snapshot-bytes-per-second-max 2mb",
                        "snapshot-log-bytes 1mb",
                        "busy-wait-millis 500");
                RespSocket client = connect(cluster)) {
            long most = 0;
            for (int i = 0; i < 3_000; i++) {
                String value = "v".repeat(100_000);
                assertThat(
                                !byScript
                                        ? client.call("HSET", "h" + i, "f", value)
                                        : client.call(
                                                "EVAL",
                                                "return redis.call('HSET', KEYS[1], 'f', ARGV[1])",
                                                "1",
                                                "h" + i,
                                                value))
                        .isEqualTo(":1");
                if (i % 10 == 0) {
                    most = Math.max(
                            most,
                            Long.parseLong(
                                    client.call("INFO", "memory").replaceFirst("(?s).*?used_memory:(\\d+).*", "$1")));
                }
            }
            assertThat(most >> 20).isBetween(70L, 85L);
            Until.allAreSame(cluster);
        }
    }

    @Test
    void replies_of_several_groups_and_subscriptions_are_limited() throws Exception {
        try (TestCluster cluster = create(1, 3);
                RespSocket client = connect(cluster)) {
            for (String key : List.of("a", "b", "c")) {
                assertThat(client.call("SETRANGE", key, "4999999", "v")).isEqualTo(":5000000");
            }
            assertThat(client.call("MGET", "a", "b", "c")).startsWith("-ERR the reply is too long");

            String name = "n".repeat(100_000);
            String reply = "";
            for (int i = 0; !reply.startsWith("-"); i++) {
                reply = client.call("SUBSCRIBE", name + i);
            }
            assertThat(reply).startsWith("-OOM the subscriptions");
            client.call("UNSUBSCRIBE", name + 10);
            assertThat(client.call("SUBSCRIBE", name)).doesNotStartWith("-");
        }
    }

    @Test
    void a_node_serves_a_proxy_whose_subscriptions_exceed_its_heap() throws Exception {
        try (TestCluster cluster = create(1, 1)) {
            ProxyProcess proxy = cluster.addProxy();
            proxy.jvmOptions(List.of("-Xmx2g"));
            try (RespSocket publisher = connect(cluster)) {
                await().atMost(TIMEOUT).ignoreExceptions().until(() -> askProxy(proxy, "DEL k"), ":0"::equals);
                String name = "n".repeat(100_000);
                try (RespSocket subscriber = RespSocket.connect(
                        proxy.address().getHostString(), proxy.address().getPort(), (int) TIMEOUT.toMillis())) {
                    for (int i = 1; i <= 800; i++) {
                        assertThat(subscriber.call("SUBSCRIBE", name + i)).endsWith(" :" + i);
                    }

                    assertThat(publisher.call("PUBLISH", name + 1, "counted")).isEqualTo(":1");
                    assertThat(publisher.call("PUBLISH", name + 800, "uncounted"))
                            .isEqualTo(":0");
                    assertThat(subscriber.call("PING")).endsWith("$counted");
                    assertThat(subscriber.call("PING")).endsWith("$uncounted");
                    assertThat(cluster.logs()).contains("count too few subscribers");
                }
            }
        }
    }

    @Test
    void a_proxy_forwards_replies_that_exceed_its_heap() throws Exception {
        try (TestCluster cluster = TestCluster.create(directory, 1, 1)) {
            ProxyProcess proxy = cluster.addProxy();
            cluster.jvmOptions(SMALL_HEAP);
            cluster.startAll();
            Until.allServe(cluster);
            await().atMost(TIMEOUT).ignoreExceptions().until(() -> askProxy(proxy, "DEL k"), ":0"::equals);
            for (int i = 1; i <= 100; i++) {
                assertThat(askProxy(proxy, "RPUSH k" + (" " + "v".repeat(100_000)).repeat(10)))
                        .isEqualTo(":" + 10 * i);
            }

            assertThat(askProxy(proxy, "LRANGE k 0 -1")).isEqualTo("*1000");
            assertThat(askProxy(proxy, "SORT_RO k BY nosort")).isEqualTo("*1000");
            assertThat(askProxy(proxy, "DUMP k")).startsWith("-ERR the reply is too long");
            assertThat(askProxy(proxy, "LPOP k 999")).isEqualTo("*999");
            assertThat(askProxy(proxy, "LLEN k")).isEqualTo(":1");
        }
    }

    private static String askProxy(ProxyProcess proxy, String command) throws IOException {
        try (Socket client =
                new Socket(proxy.address().getAddress(), proxy.address().getPort())) {
            client.setSoTimeout((int) TIMEOUT.toMillis());
            return FirstLine.call(client, List.of(command.split(" ")));
        }
    }

    private TestCluster create(int nodes, int groups, String... directives) throws IOException {
        TestCluster cluster = TestCluster.create(directory, nodes, groups, directives);
        cluster.jvmOptions(SMALL_HEAP);
        return cluster;
    }

    private static RespSocket connect(TestCluster cluster) throws IOException {
        cluster.startAll();
        Until.allServe(cluster);
        return cluster.node(1).ports().connect((int) TIMEOUT.toMillis());
    }
}
