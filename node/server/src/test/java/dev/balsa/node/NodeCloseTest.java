package dev.balsa.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.node.config.NodeConfig;
import dev.balsa.proxy.frontend.Client;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.Ports;
import dev.balsa.testkit.RawClient;
import io.netty.channel.Channel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Integration
class NodeCloseTest {
    private static final int LOOPS = 4;

    @Test
    void client_connections_are_closed_while_the_event_loops_still_accept_tasks(@TempDir Path directory)
            throws Exception {
        int port = Ports.free();
        Path file = Files.write(
                directory.resolve("balsa.conf"),
                List.of(
                        "dir " + directory.resolve("data"),
                        "bind 127.0.0.1",
                        "port " + port,
                        "raft-port " + Ports.free(),
                        "io-threads " + LOOPS));
        List<RawClient> clients = new ArrayList<>();
        List<Boolean> closedByItsLoop = new CopyOnWriteArrayList<>();
        try (Node node = NodeBuilder.start(NodeConfig.load(file, List.of()))) {
            for (int i = 0; i < LOOPS; i++) {
                RawClient client = new RawClient(port);
                clients.add(client);
                await().atMost(Duration.ofMinutes(1))
                        .until(() -> client.call("CLIENT TRACKING on").equals("+OK"));
            }
            for (Client client : node.state().frontend().clients().applications()) {
                Channel channel = client.peer().channel();
                var _ = channel.closeFuture()
                        .addListener(
                                _ -> closedByItsLoop.add(channel.eventLoop().isShuttingDown()));
            }
        } finally {
            for (RawClient client : clients) {
                client.close();
            }
        }

        assertThat(closedByItsLoop).hasSize(LOOPS).containsOnly(false);
    }
}
