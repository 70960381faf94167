package dev.balsa.node.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Ports that a cluster needs but that are already in use. */
class PortCheckTest {
    private static final String HOST = "127.0.0.1";
    private static final PortRange OUTGOING = PortRange.USUAL;

    @Test
    void a_server_that_has_the_port_is_named() throws IOException {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            assertThatThrownBy(() -> PortCheck.requireFree(HOST, server.getLocalPort(), "port", "Go away"))
                    .hasMessageMatching("port " + server.getLocalPort() + " \\(port\\) is in use( by java.* \\(pid "
                            + ProcessHandle.current().pid() + "\\))?\\. Go away\\.");
        }
    }

    @Test
    void a_connection_that_has_the_port_is_waited_for() throws Exception {
        CompletableFuture<Void> waiting;
        // The side that closes first holds its port in TIME_WAIT. That is harmless for the last socket in this list.
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                Socket outgoing = new Socket(InetAddress.getLoopbackAddress(), server.getLocalPort());
                Socket _ = server.accept()) {
            int port = outgoing.getLocalPort();
            assertThatThrownBy(() -> PortCheck.requireFree(HOST, port, "port", "Go away", 0))
                    .hasMessageContaining("is in use");
            waiting = CompletableFuture.runAsync(() -> PortCheck.requireFree(HOST, port, "port", "Go away"));
        }
        waiting.get(30, TimeUnit.SECONDS);
    }

    private static UpOptions options(int port, Path directory) {
        return new UpOptions(3, 1, port, HOST, directory, false, true);
    }

    @Test
    void ports_for_replication_stay_clear_of_outgoing_connections() {
        Path any = Path.of("any");
        assertThat(options(6379, any).raftPort(1, OUTGOING)).isEqualTo(16_380);
        assertThat(options(26_379, any).raftPort(1, OUTGOING)).isEqualTo(26_580);
        assertThat(options(32_600, any).raftPort(3, OUTGOING)).isEqualTo(22_603);
        assertThat(options(45_000, any).raftPort(1, OUTGOING)).as("all alike").isEqualTo(55_001);
    }

    @Test
    void a_cluster_that_never_began_may_begin_on_another_port(@TempDir Path directory) throws IOException {
        UpFiles.open(options(7000, directory)).close();
        try (UpFiles files = UpFiles.open(options(8000, directory))) {
            assertThat(files.configs().getFirst().clientPort()).isEqualTo(8001);
            Files.writeString(directory.resolve("node2/node-id"), "1".repeat(40));
        }
        try (UpFiles files = UpFiles.open(options(7000, directory))) {
            assertThat(files.configs().getFirst().clientPort())
                    .as("one that has data moves")
                    .isEqualTo(7001);
        }
        Files.delete(directory.resolve("node1/node.conf"));
        assertThatThrownBy(() -> UpFiles.open(options(8000, directory))).hasMessageContaining("node.conf is missing");
    }
}
