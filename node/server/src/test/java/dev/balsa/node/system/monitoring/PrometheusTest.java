package dev.balsa.node.system.monitoring;

import static dev.balsa.node.testkit.LocalServer.ask;
import static dev.balsa.node.testkit.LocalServer.connect;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.client.RespClient;
import dev.balsa.node.config.NodeConfig;
import dev.balsa.node.testkit.LocalNode;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.Ports;
import dev.balsa.testkit.Prerequisites;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes as seen by health probes and by Debian's Prometheus. */
@Integration
class PrometheusTest {
    private static final Path DASHBOARD = Path.of("../../deploy/helm/balsa/files/dashboard.json");
    /** Expressions from the dashboards and alerts of redis_exporter, and from Balsa's alerts. */
    private static final List<String> EXPRESSIONS = List.of(
            "max(max_over_time(redis_uptime_in_seconds[1m]))",
            "sum(redis_connected_clients)",
            "100 * redis_memory_used_bytes / redis_total_system_memory_bytes",
            "redis_keyspace_hits_total + redis_keyspace_misses_total",
            "sum(redis_commands_total) by (cmd)",
            "sum(redis_db_keys) by (db) - sum(redis_db_keys_expiring) by (db)",
            "count(redis_instance_info{role=\"master\"})",
            "time() - redis_rdb_last_save_timestamp_seconds",
            "redis_cluster_state == 1",
            "max by (group) (balsa_follower_lag_entries)",
            "histogram_quantile(0.99, sum by (le) (balsa_command_seconds_bucket))",
            "balsa_fsync_seconds_count > 0",
            "balsa_commit_seconds_count > 0",
            "balsa_read_round_seconds_count > 0",
            "balsa_disk_free_bytes > balsa_disk_reserve_bytes");

    @TempDir
    private Path root;

    private final HttpClient client = HttpClient.newHttpClient();
    private final List<Integer> ports = new ArrayList<>();
    private final List<Integer> clusterPorts = new ArrayList<>();
    private final List<Integer> httpPorts = new ArrayList<>();
    private final List<CompletableFuture<Integer>> nodes = new ArrayList<>();

    @BeforeEach
    void start() {
        List<String> members = new ArrayList<>();
        for (int i = 1; i <= 3; i++) {
            ports.add(Ports.free());
            clusterPorts.add(Ports.free());
            httpPorts.add(Ports.free());
            members.addAll(List.of(
                    "--cluster-node",
                    Integer.toString(i).repeat(40),
                    "127.0.0.1",
                    "" + ports.getLast(),
                    "" + clusterPorts.getLast(),
                    "" + Ports.free()));
        }
        for (int i = 1; i <= 3; i++) {
            List<String> arguments = new ArrayList<>(members);
            arguments.addAll(List.of(
                    "--node-id",
                    Integer.toString(i).repeat(40),
                    "--dir",
                    root.resolve("n" + i).toString(),
                    "--http-port",
                    "" + httpPorts.get(i - 1)));
            NodeConfig config = NodeConfig.load(null, arguments);
            nodes.add(CompletableFuture.supplyAsync(() -> LocalNode.run(config), Thread::startVirtualThread));
        }
    }

    @AfterEach
    void stop() throws Exception {
        for (int i = 0; i < nodes.size(); i++) {
            stop(i);
        }
        client.close();
    }

    private void stop(int node) throws Exception {
        if (!nodes.get(node).isDone()) {
            try (RespClient admin = new RespClient("127.0.0.1", ports.get(node), 20_000)) {
                admin.send(
                        "SHUTDOWN".getBytes(StandardCharsets.US_ASCII), "NOSAVE".getBytes(StandardCharsets.US_ASCII));
            }
            nodes.get(node).get(60, TimeUnit.SECONDS);
        }
    }

    private static ConditionFactory await() {
        return Awaitility.await().atMost(Duration.ofSeconds(60)).ignoreExceptions();
    }

    /** Returns the status and the body. */
    private String get(int port, String path) throws IOException, InterruptedException {
        HttpResponse<String> answer = client.send(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        return answer.statusCode() + " " + answer.body().strip();
    }

    @Test
    void nodes_are_scraped_and_say_when_they_have_no_leader() throws Exception {
        for (int port : httpPorts) {
            await().until(() -> get(port, "/readyz").equals("200 ready"));
        }
        try (RespClient plain = connect(ports.getFirst())) {
            ask(plain, "SET", "a", "b");
            ask(plain, "GET", "a");
        }
        metricsAreThoseRecorded();
        scrape();
        stop(0);
        stop(1);
        await().until(() -> get(httpPorts.get(2), "/readyz").startsWith("503 group 0 has no leader"));
        assertThat(get(httpPorts.get(2), "/livez")).isEqualTo("200 alive");
        assertThat(get(httpPorts.get(2), "/metrics")).contains("\nbalsa_group_has_leader{group=\"0\"} 0\n");
    }

    private void metricsAreThoseRecorded() throws Exception {
        for (int i = 0; i < ports.size(); i++) {
            try (RespClient client = connect(clusterPorts.get(i))) {
                if (info(client, "replication").contains("role:master")) {
                    metricsAreThoseRecorded(client, httpPorts.get(i));
                } else {
                    RecordedMetrics.check("info-replica", RecordedMetrics.info(info(client, "replication")));
                    assertThat(get(httpPorts.get(i), "/metrics")).contains("\nredis_master_link_up 1\n");
                }
            }
        }
    }

    private void metricsAreThoseRecorded(RespClient leader, int http) throws Exception {
        ask(leader, "GET");
        // The leader's view of the other nodes may lag briefly.
        await().atMost(Duration.ofSeconds(15))
                .untilAsserted(() -> RecordedMetrics.check("info", RecordedMetrics.info(info(leader, "everything"))));
        await().atMost(Duration.ofSeconds(15))
                .untilAsserted(() -> RecordedMetrics.check("metrics", RecordedMetrics.metrics(get(http, "/metrics"))));
        ask(leader, "HELLO", "3");
        RecordedMetrics.check("status", RecordedMetrics.reply(leader.ask("BALSA", "STATUS")));
    }

    private static String info(RespClient client, String section) throws IOException {
        return client.ask("INFO", section) instanceof RespReply.Bulk text ? text.text() : "";
    }

    private void scrape() throws Exception {
        assertThat(lint(get(httpPorts.getFirst(), "/metrics"))).isEmpty();
        int port = Ports.free();
        String targets =
                httpPorts.stream().map(http -> "'127.0.0.1:" + http + "'").collect(Collectors.joining(", "));
        Path config = Files.writeString(root.resolve("prometheus.yml"), """
                global: {scrape_interval: 1s}
                scrape_configs: [{job_name: balsa, static_configs: [{targets: [%s]}]}]
                """.formatted(targets));
        Process prometheus = new ProcessBuilder(
                        Prerequisites.program("prometheus"),
                        "--config.file=" + config,
                        "--storage.tsdb.path=" + root.resolve("tsdb"),
                        "--web.listen-address=127.0.0.1:" + port)
                .redirectErrorStream(true)
                .redirectOutput(root.resolve("prometheus.log").toFile())
                .start();
        try {
            await().until(() -> query(port, "sum(up) == 3"));
            for (String expression :
                    Stream.concat(EXPRESSIONS.stream(), ofPanels().stream()).toList()) {
                await().alias(expression).until(() -> query(port, expression));
            }
        } finally {
            prometheus.destroy();
            assertThat(prometheus.waitFor(30, TimeUnit.SECONDS)).isTrue();
        }
    }

    /** Returns the queries of the panels in Balsa's dashboard, as Grafana would send them. */
    private static List<String> ofPanels() throws IOException {
        Pattern one = Pattern.compile("\"expr\": \"((?:[^\"\\\\]|\\\\.)*)\"");
        List<String> found = one.matcher(Files.readString(DASHBOARD))
                .results()
                .map(expr -> expr.group(1)
                        .replace("\\\"", "\"")
                        .replace("$job", ".*")
                        .replace("$__rate_interval", "10s"))
                .toList();
        assertThat(found).hasSizeGreaterThan(20).noneMatch(expression -> expression.contains("$"));
        return found;
    }

    /** Returns whether the expression has a result. */
    private boolean query(int port, String expression) throws IOException, InterruptedException {
        String answer = get(port, "/api/v1/query?query=" + URLEncoder.encode(expression, StandardCharsets.UTF_8));
        return answer.startsWith("200 ") && answer.contains("\"value\":");
    }

    /** Returns promtool's findings for Balsa's own metrics; the Redis metrics keep their established names. */
    private String lint(String metrics) throws Exception {
        Path ours = Files.writeString(
                root.resolve("metrics"),
                metrics.lines()
                        .filter(line -> line.matches("(# (HELP|TYPE) )?balsa_.*"))
                        .collect(Collectors.joining("\n", "", "\n")));
        Process promtool = new ProcessBuilder(Prerequisites.program("promtool"), "check", "metrics")
                .redirectErrorStream(true)
                .redirectInput(ours.toFile())
                .start();
        String output = new String(promtool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(promtool.waitFor()).as(output).isZero();
        return output;
    }
}
