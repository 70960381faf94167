package dev.balsa.proxy.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.proxy.FakeCluster;
import dev.balsa.proxy.frontend.Client;
import dev.balsa.proxy.metrics.MetricsText;
import dev.balsa.proxy.tls.Tls;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.net.http.WebSocketHandshakeException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ConsoleTest {
    private static final Path SOURCE = Path.of("src/main/resources/console");
    private static final int PACKED_MAX_BYTES = 100 << 10;
    private static final int TIMEOUT_SECONDS = 30;

    private final FakeCluster cluster = new FakeCluster(1, null);
    private final HttpClient browser = HttpClient.newHttpClient();
    private HttpPort http;

    private static final class Nothing implements MetricsSource {
        @Override
        public @Nullable String unready(boolean needsDiskSpace) {
            return null;
        }

        @Override
        public void write(MetricsText text) {}
    }

    /** Records the received bytes. */
    private static final class Recorded implements WebSocket.Listener {
        private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

        @Override
        public synchronized @Nullable CompletionStage<?> onBinary(WebSocket socket, ByteBuffer data, boolean last) {
            byte[] part = new byte[data.remaining()];
            data.get(part);
            bytes.writeBytes(part);
            socket.request(1);
            return null;
        }

        synchronized String text() {
            return bytes.toString(StandardCharsets.ISO_8859_1);
        }

        void await(String reply) {
            Awaitility.await()
                    .atMost(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                    .untilAsserted(() -> assertThat(text()).isEqualTo(reply));
        }
    }

    @BeforeEach
    void open() throws IOException {
        HttpConfig config = new HttpConfig(0, List.of("127.0.0.1"), false, false, Set.of());
        http = HttpPort.listen(config, new Tls(), cluster.loops());
        http.serve(new Nothing(), cluster.frontend);
    }

    @AfterEach
    void close() {
        http.close();
        browser.shutdownNow();
        cluster.close();
    }

    private WebSocket connect(Recorded received, String origin) {
        return browser.newWebSocketBuilder()
                .header("Origin", origin)
                .buildAsync(URI.create("ws://127.0.0.1:" + http.port() + "/resp"), received)
                .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .join();
    }

    private WebSocket connect(Recorded received) {
        return connect(received, "http://127.0.0.1:" + http.port());
    }

    private static ByteBuffer bytes(String latin) {
        return ByteBuffer.wrap(latin.getBytes(StandardCharsets.ISO_8859_1));
    }

    private static void send(CompletableFuture<?> sent) {
        var _ = sent.orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
    }

    private void awaitNoClients() {
        Awaitility.await()
                .atMost(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .until(() -> cluster.frontend.clients().count() == 0);
    }

    @Test
    void frames_carry_a_stream_of_resp_to_a_client_like_any_other() {
        StringBuilder all = new StringBuilder();
        for (char c = 0; c < 256; c++) {
            all.append(c);
        }
        String value = "$256\r\n" + all + "\r\n";
        Recorded received = new Recorded();
        WebSocket socket = connect(received);
        String set = "*3\r\n$3\r\nSET\r\n$1\r\nk\r\n" + value;
        send(socket.sendBinary(bytes(set.substring(0, 60)), true));
        send(socket.sendBinary(bytes(set.substring(60)), false));
        send(socket.sendBinary(bytes("*2\r\n$3\r\nGET\r\n$1\r\nk\r\n"), true));
        received.await("+OK\r\n" + value);
        assertThat(cluster.frontend.clients().select(_ -> true))
                .map(Client::info)
                .singleElement()
                .asString()
                .contains(" cmd=get ", " addr=127.0.0.1:");
        send(socket.sendClose(WebSocket.NORMAL_CLOSURE, ""));
        awaitNoClients();
    }

    @Test
    void maxclients_and_passwords_count() {
        cluster.settings.requirepass("secret");
        Recorded received = new Recorded();
        WebSocket socket = connect(received);
        send(socket.sendBinary(bytes("GET k\r\n"), true));
        received.await("-NOAUTH Authentication required.\r\n");
        cluster.settings.maxclients(1);
        connect(new Recorded());
        Awaitility.await().until(() -> cluster.frontend.stats().connectionsRejected() == 1);
        assertThat(cluster.frontend.clients().count()).isEqualTo(1);
    }

    @Test
    void other_pages_long_frames_and_text_are_refused() {
        assertThatThrownBy(() -> connect(new Recorded(), "http://evil.example"))
                .isInstanceOf(CompletionException.class)
                .cause()
                .isInstanceOfSatisfying(
                        WebSocketHandshakeException.class,
                        refused ->
                                assertThat(refused.getResponse().statusCode()).isEqualTo(403));
        WebSocket tooMuch = connect(new Recorded());
        Awaitility.await().until(() -> cluster.frontend.stats().connectionsReceived() == 1);
        var _ = tooMuch.sendBinary(ByteBuffer.allocate((1 << 20) + 1), true);
        awaitNoClients();
        var _ = connect(new Recorded()).sendText("PING\r\n", true);
        Awaitility.await().until(() -> cluster.frontend.stats().connectionsReceived() == 2);
        awaitNoClients();
    }

    private HttpResponse<byte[]> get(String path) throws Exception {
        return browser.send(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + http.port() + path))
                        .header("accept-encoding", "gzip, br")
                        .build(),
                HttpResponse.BodyHandlers.ofByteArray());
    }

    /** Follows the page's references transitively to check that no file is missing or large. */
    @Test
    void the_whole_page_is_there_and_small() throws Exception {
        HttpResponse<byte[]> page = get("/");
        assertThat(page.headers().firstValue("content-security-policy"))
                .hasValueSatisfying(policy ->
                        assertThat(policy).startsWith("default-src 'none'").doesNotContain("unsafe"));
        int bytes = page.body().length;
        Pattern imported = Pattern.compile("(?m)^(?:import|\\}) .*from '(.*)';$");
        try (Stream<Path> files = Files.walk(SOURCE)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                HttpResponse<byte[]> answer = get("/" + SOURCE.relativize(file));
                assertThat(answer.statusCode()).as(file.toString()).isEqualTo(200);
                bytes += answer.body().length;
                if (file.toString().endsWith(".js")) {
                    // Otherwise the browser discovers the module late, through another module's import.
                    assertThat(SOURCE.resolve("index.html")).content().contains("\"" + SOURCE.relativize(file) + "\"");
                }
                for (Matcher name = imported.matcher(Files.readString(file)); name.find(); ) {
                    Path other =
                            SOURCE.relativize(file.resolveSibling(name.group(1)).normalize());
                    assertThat(get("/" + other).statusCode())
                            .as(file + " imports " + other)
                            .isEqualTo(200);
                }
            }
        }
        assertThat(bytes).isLessThan(PACKED_MAX_BYTES);
        assertThat(get("/lib/LICENSE").statusCode()).isEqualTo(404);
        assertThat(get("/../console/index.html").statusCode()).isEqualTo(404);
    }

    @Test
    void names_and_values_never_become_html() throws IOException {
        Pattern html =
                Pattern.compile("innerHTML|outerHTML|insertAdjacentHTML|document\\.write|dangerouslySet|\\beval\\(");
        try (Stream<Path> files = Files.walk(SOURCE)) {
            for (Path file :
                    files.filter(file -> file.toString().endsWith(".js")).toList()) {
                assertThat(Files.readString(file)).as(file.toString()).doesNotContainPattern(html);
            }
        }
    }
}
