package dev.balsa.proxy.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.proxy.FakeCluster;
import dev.balsa.proxy.backend.Mode;
import dev.balsa.testkit.RawClient;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;

/**
 * Clients that write a whole pipeline before reading the first reply. No pipeline here fits into the socket buffers.
 */
@Timeout(value = 60, threadMode = ThreadMode.SEPARATE_THREAD)
class LongPipelineTest {
    private static final int REQUESTS = 100_000;
    private static final String KEY = "{k}" + "k".repeat(300);
    private static final String VALUE = "v".repeat(400);

    private final FakeCluster cluster = new FakeCluster(3, null);

    @AfterEach
    void stop() {
        cluster.close();
    }

    @BeforeEach
    void noLimit() {
        // As on nodes: clients get backpressure and are not disconnected.
        cluster.settings.outputLimit(0, 0, 0);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }

    private static byte[] repeated(int times, byte[]... frames) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (int i = 0; i < times; i++) {
            all.writeBytes(frames[i % frames.length]);
        }
        return all.toByteArray();
    }

    /** Writes all of {@code requests}, and then reads {@code replies}. */
    static void writeThenRead(Socket socket, byte[] requests, byte[] replies) throws IOException {
        socket.getOutputStream().write(requests);
        read(socket, replies);
    }

    private static void read(Socket socket, byte[] replies) throws IOException {
        socket.setSoTimeout(20_000);
        int at = 0;
        while (at < replies.length) {
            int length = Math.min(1 << 16, replies.length - at);
            byte[] got = socket.getInputStream().readNBytes(length);
            assertThat(Arrays.equals(got, Arrays.copyOfRange(replies, at, at + length)))
                    .as("replies from byte " + at)
                    .isTrue();
            at += length;
        }
    }

    private RawClient connect() throws IOException {
        RawClient client = new RawClient(cluster.listen(Mode.PLAIN));
        assertThat(client.call("SET " + KEY + " " + VALUE)).isEqualTo("+OK");
        return client;
    }

    @Test
    void reads_are_all_answered() throws IOException {
        try (RawClient client = connect()) {
            writeThenRead(
                    client.socket(),
                    repeated(REQUESTS, RawClient.frame("GET", KEY)),
                    repeated(REQUESTS, bytes("$400\r\n" + VALUE + "\r\n")));
            assertThat(client.call("PING")).isEqualTo("+PONG");
            await().atMost(20, TimeUnit.SECONDS)
                    .until(() -> cluster.frontend.replyMemory().bytes() < 1 << 20);
        }
    }

    @Test
    void a_client_that_half_closes_gets_all_replies() throws IOException {
        try (RawClient client = connect()) {
            client.socket().getOutputStream().write(repeated(REQUESTS, RawClient.frame("GET", KEY)));
            client.socket().shutdownOutput();
            read(client.socket(), repeated(REQUESTS, bytes("$400\r\n" + VALUE + "\r\n")));
            assertThat(client.isClosedByServer()).isTrue();
        }
    }

    @Test
    void reads_of_several_groups_between_writes_are_all_answered() throws IOException {
        try (RawClient client = connect()) {
            writeThenRead(
                    client.socket(),
                    repeated(
                            REQUESTS, RawClient.frame("MGET", KEY, "a", "b"), RawClient.frame("SET", KEY + "2", VALUE)),
                    repeated(REQUESTS, bytes("*3\r\n$400\r\n" + VALUE + "\r\n$-1\r\n$-1\r\n"), bytes("+OK\r\n")));
            assertThat(client.call("PING")).isEqualTo("+PONG");
        }
    }

    @Test
    void requests_after_quit_are_not_awaited() throws IOException {
        try (RawClient client = connect()) {
            byte[] gets = repeated(REQUESTS / 2, RawClient.frame("GET", KEY));
            ByteArrayOutputStream requests = new ByteArrayOutputStream();
            requests.writeBytes(gets);
            requests.writeBytes(RawClient.frame("QUIT"));
            requests.writeBytes(gets);
            ByteArrayOutputStream replies = new ByteArrayOutputStream();
            replies.writeBytes(repeated(REQUESTS / 2, bytes("$400\r\n" + VALUE + "\r\n")));
            replies.writeBytes(bytes("+OK\r\n"));
            writeThenRead(client.socket(), requests.toByteArray(), replies.toByteArray());
            assertThat(client.isClosedByServer()).isTrue();
        }
    }

    @Test
    void one_that_never_reads_is_cut_off_when_the_memory_for_replies_is_used_up() throws Exception {
        int port = cluster.listen(Mode.PLAIN);
        try (RawClient good = new RawClient(port);
                Socket bad = new Socket(InetAddress.getLoopbackAddress(), port)) {
            assertThat(good.call("SET " + KEY + " " + VALUE)).isEqualTo("+OK");
            byte[] gets = repeated(10_000, RawClient.frame("GET", KEY));
            Thread writer = Thread.ofVirtual().start(() -> {
                try {
                    while (true) {
                        bad.getOutputStream().write(gets);
                    }
                } catch (IOException expected) {
                    // The client was disconnected.
                }
            });
            await().atMost(40, TimeUnit.SECONDS)
                    .until(() -> cluster.frontend.stats().outputLimitDisconnections() == 1);
            writer.join();
            assertThat(good.call("PING")).isEqualTo("+PONG");
            await().atMost(20, TimeUnit.SECONDS)
                    .until(() -> cluster.frontend.replyMemory().bytes() < 1 << 20);
        }
    }
}
