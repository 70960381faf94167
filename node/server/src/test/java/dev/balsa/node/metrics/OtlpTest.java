package dev.balsa.node.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.balsa.proxy.config.ConfigFile;
import dev.balsa.proxy.config.Kind;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Test;

class OtlpTest {
    private final Queue<String> received = new ConcurrentLinkedQueue<>();
    private final List<Long> pauses = new ArrayList<>();

    private static String url(String directive, String... variables) {
        Map<String, String> environment = new HashMap<>();
        for (int i = 0; i < variables.length; i += 2) {
            environment.put("OTEL_" + variables[i], variables[i + 1]);
        }
        return String.valueOf(OtlpTarget.of(directive, "", environment));
    }

    /** Posts to a collector that gives these responses in turn, each as "status,Retry-After,body". */
    private String post(String... responses) throws IOException, InterruptedException {
        Queue<String> left = new ConcurrentLinkedQueue<>(List.of(responses));
        HttpServer collector = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        collector.createContext("/", exchange -> {
            received.add(exchange.getRequestURI() + " "
                    + exchange.getRequestHeaders().getFirst("Authorization") + " "
                    + new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
            String[] response = left.remove().split(",", 3);
            if (response[0].equals("disconnect")) {
                exchange.close();
                return;
            }
            exchange.getResponseHeaders().add("Retry-After", response[1]);
            exchange.sendResponseHeaders(Integer.parseInt(response[0]), 0);
            exchange.getResponseBody().write(response[2].getBytes(StandardCharsets.UTF_8));
            exchange.close();
        });
        collector.start();
        try {
            OtlpTarget target = OtlpTarget.of(
                    "http://127.0.0.1:" + collector.getAddress().getPort() + "/otlp",
                    "Authorization=Basic%20a+b=",
                    Map.of());
            return new OtlpClient(Objects.requireNonNull(target), pauses::add).post(new byte[] {'{', '}'});
        } finally {
            collector.stop(0);
        }
    }

    @Test
    void a_base_url_gets_the_path_for_traces() {
        assertThat(url("http://c:4318")).isEqualTo("http://c:4318/v1/traces");
        assertThat(url("http://c/otlp/")).isEqualTo("http://c/otlp/v1/traces");
        assertThat(url("http://c/v1/traces", "EXPORTER_OTLP_ENDPOINT", "http://d"))
                .isEqualTo("http://c/v1/traces");
        assertThat(url("", "EXPORTER_OTLP_ENDPOINT", "http://d/x")).isEqualTo("http://d/x/v1/traces");
        assertThat(url("", "EXPORTER_OTLP_ENDPOINT", "http://d", "EXPORTER_OTLP_TRACES_ENDPOINT", "http://e/y"))
                .isEqualTo("http://e/y");
    }

    @Test
    void variables_that_are_unusable_or_say_so_disable_tracing() {
        assertThat(url("")).isEqualTo("null");
        assertThat(url("", "EXPORTER_OTLP_ENDPOINT", "d:4318")).isEqualTo("null");
        Map.of(
                        "SDK_DISABLED",
                        "true",
                        "TRACES_EXPORTER",
                        "none",
                        "EXPORTER_OTLP_PROTOCOL",
                        "grpc",
                        "EXPORTER_OTLP_HEADERS",
                        "token")
                .forEach((name, value) -> assertThat(url("", "EXPORTER_OTLP_ENDPOINT", "http://d", name, value))
                        .isEqualTo("null"));
    }

    @Test
    void headers_are_decoded_validated_and_secret() {
        OtlpTarget target = OtlpTarget.of(
                "http://c",
                "",
                Map.of("OTEL_EXPORTER_OTLP_HEADERS", "a=1", "OTEL_EXPORTER_OTLP_TRACES_HEADERS", " b = x%2Cy , c=,"));
        assertThat(Objects.requireNonNull(target).headers()).isEqualTo(Map.of("b", "x,y", "c", ""));
        for (String malformed : List.of("token", "a b=c", "a=100%", "a=b%0D%0Ac: d")) {
            assertThat(Kind.Headers.parse(malformed)).as(malformed).isNull();
        }
        assertThat(ConfigFile.isSecret("trace-headers")).isTrue();
    }

    @Test
    void a_busy_collector_gets_the_same_request_again() throws Exception {
        assertThat(post("429,7,", "503,soon,", "200,,{}")).isEmpty();
        assertThat(received).hasSize(3).containsOnly("/otlp/v1/traces Basic a+b= {}");
        assertThat(pauses.getFirst()).isEqualTo(7_000);
        assertThat(pauses.getLast()).isBetween(1_000L, 2_000L);
    }

    @Test
    void retries_end() throws Exception {
        assertThat(post("502,,", "504,,", "503,,", "503,,", "503,,", "503,,")).isEqualTo("HTTP status 503");
        assertThat(pauses).hasSize(5).isSorted();
    }

    @Test
    void a_lost_connection_is_retried() throws Exception {
        // The JDK itself repeats a request once.
        assertThat(post("disconnect", "disconnect", "200,,")).isEmpty();
        assertThat(pauses).isNotEmpty();
    }

    @Test
    void a_rejection_is_reported_and_not_retried() throws Exception {
        assertThat(post("403,,")).contains("403", "trace-headers");
        assertThat(post("500,1,")).isEqualTo("HTTP status 500");
        assertThat(post("200,,{\"partialSuccess\":{\"rejectedSpans\":\"3\"}}")).contains("rejected 3 spans");
        assertThat(pauses).isEmpty();
    }
}
