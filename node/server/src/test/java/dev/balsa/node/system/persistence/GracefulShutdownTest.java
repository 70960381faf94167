package dev.balsa.node.system.persistence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.node.testkit.LocalNode;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.Ports;
import dev.balsa.testkit.RawClient;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

@Integration
class GracefulShutdownTest {
    @TempDir(cleanup = CleanupMode.NEVER)
    Path directory;

    /** A process whose Pub/Sub link is refused concludes that the node publishes no more messages. */
    @Test
    void the_cluster_port_stays_open_while_the_node_waits_for_a_client() throws Exception {
        int port = Ports.free();
        LocalNode.start(directory, "--cluster-port", Integer.toString(port));
        try (RawClient slow = RawClient.connect(port);
                RawClient operator = RawClient.connect(port)) {
            await().until(() -> slow.call("SETRANGE large 30000000 x").startsWith(":"));
            slow.send("GET", "large");
            await().until(slow::hasMore);

            long began = System.nanoTime();
            operator.send("SHUTDOWN", "NOSAVE");
            await().atMost(Duration.ofMinutes(1))
                    .pollInterval(Duration.ofMillis(500))
                    .until(() -> refuses(port));

            assertThat(Duration.ofNanos(System.nanoTime() - began)).isGreaterThanOrEqualTo(Duration.ofSeconds(2));
        }
    }

    private static boolean refuses(int port) throws IOException {
        try {
            new RawClient(port).close();
            return false;
        } catch (ConnectException _) {
            return true;
        }
    }
}
