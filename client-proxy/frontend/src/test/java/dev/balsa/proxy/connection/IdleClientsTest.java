package dev.balsa.proxy.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.proxy.FakeCluster;
import dev.balsa.proxy.backend.Mode;
import dev.balsa.proxy.backend.Request;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.RawClient;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The clients that {@code timeout} closes, and the time that a closing client has to read its last replies. */
@Timeout(60)
@Integration
class IdleClientsTest {
    private static final int LARGE_BYTES = 16 << 20;

    private final FakeCluster cluster = new FakeCluster(1, null);

    @AfterEach
    void stop() {
        cluster.close();
    }

    /**
     * Waits until two idle clients of {@code port} were closed in turn, so earlier connections have exceeded the
     * timeout.
     */
    private static void outlive(int port) throws IOException {
        for (int i = 0; i < 2; i++) {
            try (RawClient idle = new RawClient(port)) {
                assertThat(idle.isClosedByServer()).isTrue();
            }
        }
    }

    private static String ping(RawClient client) {
        try {
            return client.call("PING");
        } catch (IOException closed) {
            return closed.toString();
        }
    }

    @Test
    void subscribers_and_monitors_are_not_idle() throws IOException {
        int port = cluster.listen(Mode.PLAIN);
        try (RawClient channel = new RawClient(port);
                RawClient pattern = new RawClient(port);
                RawClient monitor = new RawClient(port);
                RawClient other = new RawClient(port)) {
            assertThat(channel.call("SUBSCRIBE news")).contains("subscribe");
            assertThat(pattern.call("PSUBSCRIBE n*")).contains("psubscribe");
            assertThat(monitor.call("MONITOR")).isEqualTo("+OK");
            cluster.settings.timeoutSeconds(1);
            outlive(port);
            cluster.settings.timeoutSeconds(0);
            assertThat(channel.call("PING")).contains("pong");
            assertThat(pattern.call("PING")).contains("pong");
            assertThat(other.isClosedByServer()).isTrue();
            try (RawClient again = new RawClient(port)) {
                again.call("GET seen");
                await().atMost(20, TimeUnit.SECONDS).until(() -> monitor.reply().contains("seen"));
            }
        }
    }

    @Test
    void a_client_that_was_just_answered_is_not_idle() throws Exception {
        CompletableFuture<Request> asked = new CompletableFuture<>();
        cluster.groups.getFirst().refuse = (request, _) -> asked.complete(request);
        int port = cluster.listen(Mode.PLAIN);
        try (RawClient waiting = new RawClient(port)) {
            waiting.send("GET", "a");
            Request request = asked.get(20, TimeUnit.SECONDS);
            cluster.settings.timeoutSeconds(2);
            outlive(port);
            cluster.settings.timeoutSeconds(4);
            byte[] reply = "$1\r\nx\r\n".getBytes(StandardCharsets.US_ASCII);
            long answered = System.nanoTime();
            request.loop().execute(() -> request.reply(reply, 0, reply.length));
            assertThat(waiting.reply()).isEqualTo("$1 x");
            // Longer than one sweep over all connections, and shorter than the idle timeout.
            await().pollDelay(1, TimeUnit.SECONDS).until(() -> true);
            String alive = ping(waiting);
            // If the machine has stalled, the client has timed out by now.
            if (System.nanoTime() - answered < TimeUnit.SECONDS.toNanos(4)) {
                assertThat(alive).isEqualTo("+PONG");
            }
            assertThat(waiting.isClosedByServer()).isTrue();
        }
    }

    /** The client reads part of its last reply every two seconds, for six seconds. */
    @Test
    void a_slow_reader_gets_everything_before_it_is_closed() throws IOException {
        int port = cluster.listen(Mode.PLAIN);
        try (Socket slow = new Socket();
                RawClient writer = new RawClient(port, LARGE_BYTES * 2)) {
            assertThat(writer.call("SET large " + "x".repeat(LARGE_BYTES))).isEqualTo("+OK");
            slow.setReceiveBufferSize(64 << 10);
            slow.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            slow.getOutputStream().write("GET large\r\n*1\r\n$x\r\n".getBytes(StandardCharsets.US_ASCII));
            InputStream in = slow.getInputStream();
            byte[] head = ("$" + LARGE_BYTES + "\r\n").getBytes(StandardCharsets.US_ASCII);
            assertThat(in.readNBytes(head.length)).isEqualTo(head);
            for (int i = 0; i < 3; i++) {
                await().pollDelay(2, TimeUnit.SECONDS).until(() -> true);
                in.skipNBytes(LARGE_BYTES / 8);
            }
            in.skipNBytes(LARGE_BYTES / 8 * 5 + 2);
            assertThat(new String(in.readAllBytes(), StandardCharsets.US_ASCII))
                    .isEqualTo("-ERR Protocol error: invalid bulk length\r\n");
        }
    }
}
