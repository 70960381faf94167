package dev.balsa.chaos.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import org.junit.jupiter.api.Test;

class ClientTest {
    @Test
    void a_subscriber_probes_a_silent_connection_and_takes_the_reply_for_no_message() throws IOException {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                Client client = Client.connect((InetSocketAddress) server.getLocalSocketAddress(), false, 10_000);
                Socket peer = server.accept()) {
            await().until(() ->
                    client.messages(100).isEmpty() && peer.getInputStream().available() > 0);
            assertThat(peer.getInputStream().readNBytes(Wire.text("PING").length))
                    .isEqualTo(Wire.text("PING"));

            peer.getOutputStream().write(Wire.text("pong", ""));
            peer.getOutputStream().write(Wire.text("message", "channel", "text"));

            assertThat(await().until(() -> client.messages(100), texts -> !texts.isEmpty()))
                    .containsExactly("text");
        }
    }
}
