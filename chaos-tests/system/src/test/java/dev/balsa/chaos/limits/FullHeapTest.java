package dev.balsa.chaos.limits;

import static dev.balsa.chaos.testkit.Until.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.chaos.client.RespSocket;
import dev.balsa.chaos.cluster.NodeProcess;
import dev.balsa.chaos.cluster.TestCluster;
import dev.balsa.chaos.testkit.Until;
import dev.balsa.testkit.Nightly;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Fills a node with a small heap. Streams exhaust it, and the node then behaves as at {@code maxmemory}. */
@Nightly
class FullHeapTest {
    private static final int AT_ONCE = 1_000;
    /** The metadata of this many streams would exceed the heap. */
    private static final int KEYS_MAX = 500_000;

    private static final String STREAM = "redis.call('XADD', key, '1-1', 'f', 'v')";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @Test
    void writes_are_refused_until_keys_are_deleted_or_may_be_evicted() throws Exception {
        try (TestCluster cluster = TestCluster.create(directory, 1, 2)) {
            cluster.jvmOptions(List.of("-Xmx72m", "-Xmn12m"));
            cluster.startAll();
            Until.allServe(cluster);
            try (RespSocket client = cluster.node(1).ports().connect((int) TIMEOUT.toMillis())) {
                int next = 0;
                String reply = "+OK";
                for (; reply.equals("+OK") && next < KEYS_MAX; next += AT_ONCE) {
                    reply = write(client, next, STREAM);
                }
                assertThat(reply).startsWith("-OOM ");
                assertThat(client.call("SET", "more", "1")).startsWith("-OOM ").contains("Java heap", "-Xmx");
                assertThat(next).isGreaterThan(20_000);
                assertThat(client.call("MEMORY", "DOCTOR")).contains("metadata of values");
                assertThat(client.call("SAVE")).isEqualTo("+OK");

                for (int i = 0; i < 2 * AT_ONCE; i++) {
                    assertThat(client.call("DEL", key(i))).isEqualTo(":1");
                }
                await().atMost(TIMEOUT)
                        .until(() -> client.call("SET", "again", "1").equals("+OK"));

                assertThat(client.call("CONFIG", "SET", "maxmemory-policy", "allkeys-random"))
                        .isEqualTo("+OK");
                int most = next;
                for (; next < most + 50 * AT_ONCE; next += AT_ONCE) {
                    assertThat(write(client, next, STREAM)).isEqualTo("+OK");
                }
                await().atMost(TIMEOUT)
                        .until(
                                () -> Integer.parseInt(client.call("DBSIZE").substring(1)),
                                keys -> keys > most - 10 * AT_ONCE && keys < most + AT_ONCE);
            }
        }
    }

    @Test
    void neither_one_script_nor_a_pipeline_of_scripts_can_overrun_the_heap() throws Exception {
        try (TestCluster cluster = TestCluster.create(directory, 1, 1)) {
            cluster.jvmOptions(List.of("-Xmx72m", "-Xmn12m"));
            cluster.startAll();
            Until.allServe(cluster);
            String script = "for i = 1, ARGV[2] do local key = ARGV[1] .. i " + STREAM + " end";
            try (RespSocket client = cluster.node(1).ports().connect((int) TIMEOUT.toMillis())) {
                assertThat(client.call("EVAL", script, "0", "one", "" + KEYS_MAX))
                        .startsWith("-OOM ");
                for (int round = 0; client.call("SET", "room", "1").equals("+OK"); round++) {
                    String prefix = round + ":";
                    assertThat(client.calls(IntStream.range(0, KEYS_MAX / AT_ONCE)
                                    .mapToObj(i -> List.of("EVAL", script, "0", prefix + i + ":", "" + AT_ONCE))
                                    .toList()))
                            .last()
                            .asString()
                            .startsWith("-OOM ");
                }

                await().atMost(TIMEOUT)
                        .until(() -> cluster.node(1)
                                .ports()
                                .ask("SUBSCRIBE", "s".repeat(256 << 10))
                                .startsWith("-OOM the subscriptions"));
                assertThat(client.call("FLUSHALL")).isEqualTo("+OK");
                await().atMost(TIMEOUT)
                        .until(() ->
                                client.call("XADD", "again", "1-1", "f", "v").contains("1-1"));
            }
        }
    }

    @Test
    void keys_ttls_hashes_sets_and_sorted_sets_need_no_heap() throws Exception {
        String all = "local long = string.rep('x', 80) redis.call('SET', key, 1, 'EX', 9999)"
                + " redis.call('HSETEX', key .. 'h', 'EX', 9999, 'FIELDS', 1, 'f', long)"
                + " redis.call('SADD', key .. 's', long) redis.call('ZADD', key .. 'z', 1, long)";
        try (TestCluster cluster = TestCluster.create(directory, 1, 2)) {
            cluster.jvmOptions(List.of("-Xmx72m", "-Xmn12m"));
            cluster.startAll();
            Until.allServe(cluster);
            NodeProcess node = cluster.node(1);
            try (RespSocket client = node.ports().connect((int) TIMEOUT.toMillis())) {
                for (int next = 0; next < 300_000; next += AT_ONCE) {
                    assertThat(write(client, next, all)).isEqualTo("+OK");
                }
            }

            node.kill();
            node.start();
            Until.serves(node);

            // The probe has written one more key.
            await().atMost(TIMEOUT).until(() -> node.ports().ask("DBSIZE"), ":1200001"::equals);
        }
    }

    /** Runs Lua statements for each of the next keys. */
    private static String write(RespSocket client, int first, String statements) throws IOException {
        return client.call(
                "EVAL",
                "for i = 0, " + (AT_ONCE - 1) + " do local key = KEYS[1] .. i " + statements
                        + " end return redis.status_reply('OK')",
                "1",
                "{" + first / AT_ONCE + "}");
    }

    /** The keys of one command share a slot. */
    private static String key(int number) {
        return "{" + number / AT_ONCE + "}" + number % AT_ONCE;
    }
}
