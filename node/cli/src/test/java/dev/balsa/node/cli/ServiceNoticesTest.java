package dev.balsa.node.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.channel.epoll.Epoll;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.channel.unix.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServiceNoticesTest {
    @TempDir
    private Path directory;

    @Test
    void systemd_learns_when_clients_are_served() throws Exception {
        assumeTrue(Epoll.isAvailable());
        String address = directory.resolve("notify").toString();
        Socket systemd = Socket.newSocketDomainDgram();
        try {
            systemd.bind(new DomainSocketAddress(address));
            int status = ServiceNotices.follow(
                    serving -> {
                        assertThat(read(systemd)).startsWith("STATUS=starting");
                        serving.run();
                        assertThat(read(systemd)).contains("READY=1\n");
                        return 3;
                    },
                    address);
            assertThat(status).isEqualTo(3);
        } finally {
            systemd.close();
        }
    }

    @Test
    void an_unread_socket_does_not_block_the_start() throws Exception {
        assertThat(ServiceNotices.follow(
                        serving -> {
                            serving.run();
                            return 0;
                        },
                        directory.resolve("gone").toString()))
                .isZero();
    }

    private static String read(Socket socket) {
        ByteBuffer buffer = ByteBuffer.allocateDirect(1024);
        var from = Awaitility.await()
                .atMost(Duration.ofSeconds(30))
                .until(() -> socket.recvFromDomainSocket(buffer, 0, buffer.capacity()), Objects::nonNull);
        byte[] text = new byte[from.receivedAmount()];
        buffer.get(0, text);
        return new String(text, StandardCharsets.UTF_8);
    }
}
