package dev.balsa.node.system.persistence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.node.client.RespClient;
import dev.balsa.node.testkit.LocalNode;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.Ports;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Integration
class SyncBeforeReplyTest {
    private static final int WRITES = 50;

    private final int httpPort = Ports.free();

    @Test
    void no_value_of_appendfsync_lets_a_reply_precede_the_sync(@TempDir Path directory) throws Exception {
        LocalNode node = LocalNode.start(
                directory, "--appendonly", "no", "--appendfsync", "everysec", "--http-port", "" + httpPort);
        try (RespClient client = node.connect()) {
            assertEachWriteIsSynced(client);
            client.ask("CONFIG", "SET", "appendfsync", "no");
            assertEachWriteIsSynced(client);
        } finally {
            node.stop();
        }
    }

    private void assertEachWriteIsSynced(RespClient client) throws IOException {
        double before = syncs();
        for (int i = 0; i < WRITES; i++) {
            client.ask("INCR", "counter");
        }
        // The metrics are cached briefly.
        await().untilAsserted(() -> assertThat(syncs() - before).isGreaterThanOrEqualTo(WRITES));
    }

    private double syncs() throws IOException {
        try (InputStream page =
                URI.create("http://127.0.0.1:" + httpPort + "/metrics").toURL().openStream()) {
            return new String(page.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.startsWith("balsa_fsync_seconds_count"))
                    .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                    .sum();
        }
    }
}
