package dev.balsa.proxy.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.proxy.FakeCluster;
import dev.balsa.proxy.metrics.Metric;
import dev.balsa.proxy.metrics.MetricsText;
import dev.balsa.proxy.tls.CertificateAuthority;
import dev.balsa.proxy.tls.Tls;
import dev.balsa.proxy.tls.TlsConfig;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.HttpServerCodec;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class HttpPortTest {
    private static final HttpConfig LOCAL = new HttpConfig(0, List.of("127.0.0.1", "-::1"), false, false, Set.of());

    private final FakeCluster cluster = new FakeCluster(1, null);
    private final Reported process = new Reported();
    private final HttpClient client = HttpClient.newHttpClient();
    private HttpPort http;

    /** A source whose values the test controls. */
    private static final class Reported implements MetricsSource {
        private final AtomicInteger written = new AtomicInteger();
        private volatile @Nullable String unready;
        private volatile boolean diskFull;

        @Override
        public @Nullable String unready(boolean needsDiskSpace) {
            return needsDiskSpace && diskFull ? "disk full" : unready;
        }

        @Override
        public void write(MetricsText text) {
            text.all(List.of(Metric.gauge("written", "How often.", AtomicInteger::incrementAndGet)), written);
        }
    }

    @BeforeEach
    void open() throws IOException {
        http = HttpPort.listen(LOCAL, new Tls(), cluster.loops());
    }

    @AfterEach
    void close() {
        client.close();
        http.close();
        cluster.close();
    }

    private HttpResponse<String> get(String path) throws Exception {
        return send(request(path));
    }

    private HttpResponse<String> get(String path, String user) throws Exception {
        String word = Base64.getEncoder().encodeToString(user.getBytes(StandardCharsets.UTF_8));
        return send(request(path).header("authorization", "Basic " + word));
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + http.port() + path));
    }

    private HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
        return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    private static String reported(HttpResponse<String> response) {
        return response.statusCode() + " " + response.body().strip();
    }

    @Test
    void a_starting_or_stopping_process_is_alive_but_not_ready() throws Exception {
        assertThat(reported(get("/livez"))).isEqualTo("200 alive");
        assertThat(reported(get("/metrics"))).isEqualTo("503 this process is starting");
        http.serve(process, cluster.frontend);
        assertThat(reported(get("/readyz"))).isEqualTo("200 ready");
        http.leave();
        assertThat(reported(get("/metrics"))).isEqualTo("503 this process is stopping");
        assertThat(reported(get("/livez"))).isEqualTo("200 alive");
    }

    @Test
    void protected_mode_keeps_remote_clients_from_the_metrics() {
        EmbeddedChannel remote = new EmbeddedChannel() {
            @Override
            protected SocketAddress remoteAddress0() {
                return new InetSocketAddress("192.0.2.9", 1);
            }
        };
        String login = "Basic " + Base64.getEncoder().encodeToString(":dummy".getBytes(StandardCharsets.UTF_8));
        Pages.Visitor anonymous = new Pages.Visitor(null, "192.0.2.9:1", remote, null);
        Pages.Visitor named = new Pages.Visitor(login, "192.0.2.9:1", remote, null);
        cluster.settings.protectedMode(true);
        assertThat(anonymous.refusal(cluster.frontend).join().map(Answer::status))
                .hasValue(403);
        assertThat(named.refusal(cluster.frontend).join().map(Answer::status)).hasValue(403);
        cluster.settings.protectedMode(false);
        assertThat(anonymous.refusal(cluster.frontend).join()).isEmpty();
        cluster.settings.protectedMode(true).requirepass("dummy");
        assertThat(named.refusal(cluster.frontend).join()).isEmpty();
    }

    @Test
    void metrics_and_reasons_need_the_permission_for_info() throws Exception {
        process.unready = "group 1 has no leader";
        http.serve(process, cluster.frontend);
        assertThat(reported(get("/readyz"))).isEqualTo("503 group 1 has no leader");
        assertThat(get("/metrics").body()).contains("\nredis_connected_clients 0\n", "\nwritten 1\n");

        cluster.settings.requirepass("dummy");
        cluster.frontend.users().configure(List.of("prometheus", "on", ">secret", "+info"));
        cluster.frontend.users().configure(List.of("app", "on", ">secret", "~*", "+get"));
        assertThat(reported(get("/readyz")))
                .isEqualTo("503 not ready: log in as a user that may run INFO to see the reason");
        HttpResponse<String> refused = get("/metrics");
        assertThat(refused.statusCode()).isEqualTo(401);
        assertThat(refused.headers().firstValue("www-authenticate"))
                .hasValueSatisfying(scheme -> assertThat(scheme).startsWith("Basic "));
        assertThat(get("/metrics", "prometheus:secret").body()).contains("redis_connected_clients");
        assertThat(get("/metrics", ":dummy").statusCode()).isEqualTo(200);
        assertThat(reported(get("/metrics", "app:secret"))).startsWith("403 user app may not run INFO");
        assertThat(get("/metrics", "prometheus:wrong").statusCode()).isEqualTo(401);
        assertThat(cluster.frontend.aclLog().newest(1))
                .singleElement()
                .satisfies(entry -> assertThat(entry.user()).isEqualTo("prometheus"));
        assertThat(reported(get("/livez"))).isEqualTo("200 alive");
    }

    @Test
    void nothing_else_is_there_and_nothing_can_be_changed() throws Exception {
        assertThat(get("/x").statusCode()).isEqualTo(404);
        HttpResponse<String> refused = send(request("/metrics").POST(HttpRequest.BodyPublishers.ofString("x")));
        assertThat(refused.statusCode()).isEqualTo(405);
        assertThat(refused.headers().firstValue("allow")).hasValue("GET, HEAD");
        assertThat(send(request("/livez").header("x", "x".repeat(9_000))).statusCode())
                .isEqualTo(431);
        assertThat(get("/" + "x".repeat(3_000)).statusCode()).isEqualTo(414);
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), http.port())) {
            socket.getOutputStream().write("*1\r\n$4\r\nPING\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            assertThat(new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII))
                    .startsWith("HTTP/1.1 400 ");
        }
    }

    @Test
    void held_connections_do_not_lock_out_probes() throws Exception {
        Socket[] idle = new Socket[100];
        for (int i = 0; i < idle.length; i++) {
            idle[i] = new Socket(InetAddress.getLoopbackAddress(), http.port());
        }
        assertThat(get("/livez").statusCode()).isEqualTo(200);
        assertThat(idle[0].getInputStream().read()).isEqualTo(-1);
        for (Socket socket : idle) {
            socket.close();
        }
    }

    @Test
    void a_silent_or_endless_request_is_disconnected() {
        Pages pages = new Pages(new LoopWatch(cluster.loops(), cluster.loops().next()), new Tls(), Runnable::run);
        EmbeddedChannel channel = new EmbeddedChannel();
        channel.freezeTime();
        channel.pipeline().addLast(new HttpServerCodec(), new HttpExchange(pages, new Console(LOCAL, _ -> {})));
        channel.writeInbound(Unpooled.copiedBuffer("GET /livez HTTP/1.1\r\nHost: ", StandardCharsets.US_ASCII));
        channel.advanceTimeBy(9, TimeUnit.SECONDS);
        channel.runScheduledPendingTasks();
        assertThat(channel.isOpen()).isTrue();
        channel.advanceTimeBy(2, TimeUnit.SECONDS);
        channel.runScheduledPendingTasks();
        assertThat(channel.isOpen()).isFalse();
        channel.finishAndReleaseAll();
    }

    @Test
    void tls_requests_no_client_certificate(@TempDir Path files) throws Exception {
        CertificateAuthority authority = new CertificateAuthority("test", Duration.ofDays(1));
        Files.writeString(files.resolve("ca.crt"), authority.certificate());
        authority.issue(files, "node", List.of("localhost"));
        TlsConfig config = TlsConfig.of(
                files.resolve("node.crt").toString(),
                files.resolve("node.key").toString(),
                files.resolve("ca.crt").toString());
        TlsConfig visitor = new TlsConfig(
                TlsConfig.Identity.NONE,
                TlsConfig.Identity.NONE,
                config.caFile(),
                "",
                config.authClients(),
                config.protocols(),
                1_000,
                0);
        try (Tls tls = new Tls()) {
            tls.use(config, false);
            HttpConfig secured = new HttpConfig(0, List.of("127.0.0.1"), true, false, Set.of());
            try (HttpPort secure = HttpPort.listen(secured, tls, cluster.loops());
                    HttpClient browser = HttpClient.newBuilder()
                            .sslContext(Tls.forTools(visitor, false))
                            .build()) {
                secure.serve(process, cluster.frontend);
                String body = browser.send(
                                HttpRequest.newBuilder(URI.create("https://localhost:" + secure.port() + "/metrics"))
                                        .build(),
                                HttpResponse.BodyHandlers.ofString())
                        .body();
                assertThat(body).contains("\nbalsa_certificate_expiry_timestamp_seconds ");
            }
        }
    }

    private String raw(String path, String host, String header) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), http.port())) {
            socket.getOutputStream()
                    .write(("GET " + path + " HTTP/1.1\r\nHost: " + host + "\r\n" + header
                                    + "\r\nConnection: close\r\n\r\n")
                            .getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void a_browser_needs_an_allowed_host_name_and_a_scraper_does_not() throws IOException {
        process.unready = "group 1 has no leader";
        http.serve(process, cluster.frontend);
        for (String browser : List.of("User-Agent: Mozilla/5.0", "Accept-Language: ", "Sec-Fetch-Site: none")) {
            assertThat(raw("/metrics", "other.example", browser))
                    .startsWith("HTTP/1.1 403")
                    .contains("http-hosts");
            assertThat(raw("/readyz", "other.example", browser))
                    .startsWith("HTTP/1.1 503")
                    .doesNotContain("leader");
            assertThat(raw("/livez", "other.example", browser)).startsWith("HTTP/1.1 200");
            assertThat(raw("/metrics", "localhost", browser)).startsWith("HTTP/1.1 200");
        }
        for (String scraper : List.of("User-Agent: Prometheus/3.5.0", "Accept-Language: *\r\nSec-Fetch-Mode: cors")) {
            assertThat(raw("/metrics", "other.example", scraper)).startsWith("HTTP/1.1 200");
        }
    }

    @Test
    void a_probe_can_exclude_the_disk() throws Exception {
        process.diskFull = true;
        http.serve(process, cluster.frontend);
        assertThat(reported(get("/readyz"))).isEqualTo("503 disk full");
        assertThat(reported(get("/readyz?exclude=disk"))).isEqualTo("200 ready");
    }
}
