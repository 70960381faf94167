package dev.balsa.node.system.connections;

import static dev.balsa.node.testkit.LocalServer.ask;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.balsa.node.client.RespClient;
import dev.balsa.node.testkit.LocalNode;
import dev.balsa.proxy.config.ConfigFile.ConfigException;
import dev.balsa.proxy.transport.IoTransport;
import dev.balsa.testkit.Integration;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A node serves clients with every I/O transport. */
@Integration
class IoTransportTest {
    private static final int PIPELINED = 20_000;

    @TempDir
    private Path root;

    @ParameterizedTest
    @EnumSource(IoTransport.class)
    void a_node_serves_short_and_long_requests(IoTransport transport) throws Exception {
        assumeTrue(isHere(transport), transport + " is not available on this machine");
        LocalNode node = LocalNode.start(root, "--io-transport", transport.toString());
        String value = "0123456789".repeat(300_000);
        try (RespClient client = node.connect()) {
            assertThat(ask(client, "INFO", "server")).contains("multiplexing_api:" + transport + "\\r\\n");
            assertThat(ask(client, "SET", "long", value)).isEqualTo("OK");
            assertThat(ask(client, "GET", "long")).isEqualTo(quoted(value));
            pipelined(node.port());
            assertThat(ask(client, "GET", "count")).isEqualTo(quoted(Integer.toString(PIPELINED)));
        }
        node.stop();
    }

    private static String quoted(String text) {
        return "\"" + text + "\"";
    }

    private static boolean isHere(IoTransport transport) {
        try {
            return IoTransport.named(transport.toString()) == transport;
        } catch (ConfigException absent) {
            assertThatThrownBy(() -> IoTransport.named(transport.toString())).hasMessageContaining("use auto");
            return false;
        }
    }

    /** Sends all requests in one write and expects the replies in order. */
    private static void pipelined(int port) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.getOutputStream().write("INCR count\r\n".repeat(PIPELINED).getBytes(StandardCharsets.US_ASCII));
            StringBuilder expected = new StringBuilder();
            for (int i = 1; i <= PIPELINED; i++) {
                expected.append(':').append(i).append("\r\n");
            }
            byte[] replies = new byte[expected.length()];
            new DataInputStream(socket.getInputStream()).readFully(replies);
            assertThat(new String(replies, StandardCharsets.US_ASCII)).isEqualTo(expected.toString());
        }
    }
}
