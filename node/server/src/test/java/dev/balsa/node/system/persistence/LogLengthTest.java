package dev.balsa.node.system.persistence;

import static dev.balsa.node.testkit.LocalServer.ask;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.client.RespClient;
import dev.balsa.node.testkit.LocalNode;
import dev.balsa.testkit.Integration;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code snapshot-log-bytes} takes effect at startup; without it the log would fill the disk. */
@Integration
class LogLengthTest {
    private static final String NEVER = "aof_last_rewrite_time_sec:-1";

    @TempDir
    private Path directory;

    @Test
    void a_long_log_is_compacted_automatically() throws Exception {
        LocalNode node = LocalNode.start(directory, "--snapshot-log-bytes", "1mb");
        try (RespClient client = node.connect()) {
            assertThat(ask(client, "INFO", "persistence")).contains(NEVER);
            for (int i = 0; i < 30; i++) {
                assertThat(ask(client, "SET", "k", "x".repeat(100_000))).contains("OK");
            }
            Awaitility.await()
                    .atMost(30, TimeUnit.SECONDS)
                    .until(() -> !ask(client, "INFO", "persistence").contains(NEVER));
            node.stop(client);
        }
    }
}
