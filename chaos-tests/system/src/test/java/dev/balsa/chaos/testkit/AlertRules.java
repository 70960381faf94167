package dev.balsa.chaos.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.chaos.clients.Tool;
import dev.balsa.testkit.GeneratedPage;
import dev.balsa.testkit.Prerequisites;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.yaml.snakeyaml.Yaml;

/** Evaluates the shipped alert rules with promtool, on metrics that were scraped from running nodes. */
public final class AlertRules {

    private static final Pattern SAMPLE = Pattern.compile("(\\w+)(?:\\{(.*)})? (\\S+)");

    private final Map<String, Integer> httpPorts;
    private final Path file;
    private final List<Map<String, String>> scrapes = new ArrayList<>();

    /** @param httpPorts by host */
    public AlertRules(Map<String, Integer> httpPorts, Path directory) {
        this.httpPorts = httpPorts;
        this.file = directory.resolve("alerts-test.yaml");
    }

    /** Records the current metrics of all nodes. */
    public AlertRules scrape() throws InterruptedException {
        Map<String, String> values = new TreeMap<>();
        try (HttpClient client = HttpClient.newHttpClient()) {
            for (Map.Entry<String, Integer> node : httpPorts.entrySet()) {
                String target = "namespace=\"tested\",job=\"balsa\",instance=\"" + node.getKey() + "\"";
                values.put("up{" + target + "}", "0");
                URI page = URI.create("http://" + node.getKey() + ":" + node.getValue() + "/metrics");
                try {
                    client.send(
                                    HttpRequest.newBuilder(page)
                                            .timeout(Duration.ofSeconds(5))
                                            .build(),
                                    HttpResponse.BodyHandlers.ofLines())
                            .body()
                            .map(SAMPLE::matcher)
                            .filter(line -> line.matches() && !line.group(1).endsWith("_bucket"))
                            .forEach(line -> values.put(
                                    line.group(1) + "{" + target + (line.group(2) == null ? "" : "," + line.group(2))
                                            + "}",
                                    line.group(3)));
                    values.put("up{" + target + "}", "1");
                } catch (IOException _) {
                    // The node is down, as its series 'up' shows.
                }
            }
        }
        scrapes.add(values);
        return this;
    }

    /** Like {@link #scrape}, but not during a change of leader, which would then seem to last for minutes. */
    public void scrapeWithLeaders() {
        await().atMost(Until.TIMEOUT).until(() -> {
            boolean allLed = scrape().scrapes.getLast().entrySet().stream()
                    .filter(sample -> sample.getKey().startsWith("balsa_group_has_leader{"))
                    .allMatch(sample -> sample.getValue().equals("1"));
            if (!allLed) {
                scrapes.removeLast();
            }
            return allLed;
        });
    }

    /** Adds the last scrape of {@code other} to the scrapes so far, as a cluster with the same job in another namespace. */
    public AlertRules beside(AlertRules other) {
        other.scrapes
                .getLast()
                .forEach((series, value) ->
                        scrapes.forEach(scrape -> scrape.put(series.replace("\"tested\"", "\"other\""), value)));
        return this;
    }

    /** Asserts whether an alert with these labels fires at any time, if each scrape stands for that many minutes. */
    public void assertFiring(String labels, int minutes, boolean expected) throws IOException, InterruptedException {
        int total = minutes * scrapes.size();
        List<Map<String, String>> series = scrapes.stream()
                .flatMap(scrape -> scrape.keySet().stream())
                .distinct()
                .map(name -> Map.of(
                        "series",
                        name,
                        "values",
                        scrapes.stream()
                                .map(scrape -> scrape.containsKey(name)
                                        ? scrape.get(name) + "x" + (minutes - 1)
                                        : "stale _x" + (minutes - 1))
                                .collect(Collectors.joining(" "))))
                .toList();
        Map<String, Object> query = Map.of(
                "eval_time",
                (total - 1) + "m",
                "expr",
                "group(max_over_time(ALERTS{alertstate=\"firing\"," + labels + "}[" + total + "m]))",
                "exp_samples",
                expected ? List.of(Map.of("labels", "{}", "value", 1)) : List.of());
        Files.writeString(
                file,
                new Yaml()
                        .dump(Map.of(
                                "evaluation_interval",
                                "1m",
                                "rule_files",
                                List.of(GeneratedPage.root()
                                        .resolve("deploy/helm/balsa/files/alerts.yaml")
                                        .toString()),
                                "tests",
                                List.of(Map.of(
                                        "interval",
                                        "1m",
                                        "input_series",
                                        series,
                                        "promql_expr_test",
                                        List.of(query))))));
        Tool.Result result = Tool.run("", List.of(Prerequisites.program("promtool"), "test", "rules", file.toString()));
        assertThat(result.status()).as(result.output()).isZero();
    }
}
