package dev.balsa.node.system.connections;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.node.testkit.LocalNode;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.RawClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A blocked XREADGROUP CLAIM is served without a new entry. */
@Integration
class BlockedClaimTest {
    @Test
    void idle_and_released_entries_serve_it_behind_a_consumer_that_does_not_claim(@TempDir Path directory)
            throws Exception {
        LocalNode node = LocalNode.start(directory, "--groups", "3");
        try (RawClient client = RawClient.connect(node.port());
                RawClient plain = RawClient.connect(node.port());
                RawClient claiming = RawClient.connect(node.port())) {
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> client.call("DBSIZE").startsWith(":"));
            client.call("XGROUP CREATE s g 0 MKSTREAM");
            client.call("XADD s 1-1 f v");
            client.call("XREADGROUP GROUP g first STREAMS s >");
            plain.send("XREADGROUP", "GROUP", "g", "plain", "BLOCK", "0", "STREAMS", "s", ">");
            awaitBlocked(client, 1);

            // Each claim resets the idle time, so the second call certainly blocks.
            for (String consumer : List.of("second", "third")) {
                assertThat(claiming.call("XREADGROUP GROUP g " + consumer + " BLOCK 0 CLAIM 400 STREAMS s >"))
                        .contains("1-1");
                assertThat(client.call("XPENDING s g")).contains(consumer);
            }

            claiming.send("XREADGROUP", "GROUP", "g", "fourth", "BLOCK", "0", "CLAIM", "9000000", "STREAMS", "s", ">");
            awaitBlocked(client, 2);
            assertThat(client.call("XNACK s g FAIL IDS 1 1-1")).isEqualTo(":1");
            assertThat(claiming.reply()).contains("1-1");
            client.call("XADD s 2-1 f v");
            assertThat(plain.reply()).contains("2-1").doesNotContain("1-1");
        } finally {
            node.stop();
        }
    }

    private static void awaitBlocked(RawClient client, int count) {
        await().atMost(Duration.ofMinutes(1))
                .until(() -> client.call("INFO clients").contains("blocked_clients:" + count));
    }
}
