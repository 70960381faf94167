package dev.balsa.node.system.groups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.node.testkit.LocalNode;
import dev.balsa.testkit.Nightly;
import dev.balsa.testkit.RawClient;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** All groups of a node share {@code maxmemory}. */
@Nightly
class GroupEvictionTest {
    private static final int PIPELINE = 50;

    @Test
    void a_group_without_keys_to_evict_gets_its_space_from_the_others(@TempDir Path directory) throws Exception {
        LocalNode node =
                LocalNode.start(directory, "--groups", "3", "--maxmemory", "4mb", "--maxmemory-policy", "allkeys-lru");
        try (RawClient client = RawClient.connect(node.port())) {
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> client.call("DBSIZE").startsWith(":"));
            // Each of these tags is in another group.
            for (String tag : new String[] {"{a}", "{b}", "{c}"}) {
                for (int first = 0; first < 6_000; first += PIPELINE) {
                    for (int i = first; i < first + PIPELINE; i++) {
                        client.send("SET", tag + i, "x".repeat(1_000));
                    }
                    assertThat(client.replies(PIPELINE)).as(tag + first).containsOnly("+OK");
                }
            }
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> Long.parseLong(client.call("DBSIZE").substring(1)) < 4_500);
        }
        node.stop();
    }
}
