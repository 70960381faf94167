package dev.balsa.chaos;

import static dev.balsa.chaos.Until.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.chaos.client.RespSocket;
import dev.balsa.chaos.cluster.TestCluster;
import dev.balsa.testkit.Nightly;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Writes more keys than the heap can hold tables for. The node survives and behaves as at {@code maxmemory}. */
@Nightly
class FullHeapTest {
    private static final int AT_ONCE = 1_000;
    /** The tables for this many keys would exceed the heap. */
    private static final int KEYS_MAX = 8_000_000;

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
                    reply = set(client, next);
                }
                assertThat(reply).startsWith("-OOM ").contains("Java heap", "-Xmx");
                assertThat(next).isGreaterThan(1_000_000);
                assertThat(client.call("MEMORY", "DOCTOR")).contains("key tables");
                assertThat(client.call("SAVE")).isEqualTo("+OK");

                for (int i = 0; i < 2 * AT_ONCE; i++) {
                    assertThat(client.call("DEL", key(i))).isEqualTo(":1");
                }
                await().atMost(TIMEOUT).until(() -> client.call("SET", "again", "1").equals("+OK"));

                assertThat(client.call("CONFIG", "SET", "maxmemory-policy", "allkeys-random")).isEqualTo("+OK");
                int most = next;
                for (; next < most + 50 * AT_ONCE; next += AT_ONCE) {
                    assertThat(set(client, next)).isEqualTo("+OK");
                }
                await().atMost(TIMEOUT).until(() -> Integer.parseInt(client.call("DBSIZE").substring(1)),
                        keys -> keys > most - 10 * AT_ONCE && keys < most + AT_ONCE);
            }
        }
    }

    private static String set(RespSocket client, int first) throws IOException {
        String[] words = new String[1 + 2 * AT_ONCE];
        words[0] = "MSET";
        for (int i = 0; i < AT_ONCE; i++) {
            words[1 + 2 * i] = key(first + i);
            words[2 + 2 * i] = "1";
        }
        return client.call(words);
    }

    /** The keys of one command share a slot. */
    private static String key(int number) {
        return "{" + number / AT_ONCE + "}" + number % AT_ONCE;
    }
}
