package dev.balsa.chaos.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.health.Check;
import dev.balsa.testkit.GeneratedPage;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.yaml.snakeyaml.Yaml;

/** Generates the alert reference from the Prometheus rules. */
class AlertsPageTest {
    @Test
    void the_page_has_every_alert() throws IOException {
        GeneratedPage page = new GeneratedPage().table("Alert", "Severity", "Fires after", "Message", "Remedy");
        for (Map<String, Object> rule : rules()) {
            String alert = String.valueOf(rule.get("alert"));
            page.row(
                    "[`" + alert + "`](../guides/runbook.md#" + alert.toLowerCase(Locale.ROOT) + ")",
                    text(rule, "labels", "severity"),
                    String.valueOf(rule.getOrDefault("for", "0s")),
                    text(rule, "annotations", "summary"),
                    text(rule, "annotations", "description"));
        }
        page.check("alerts.md", AlertsPageTest.class);
    }

    @Test
    void every_health_check_has_an_alert_and_every_alert_has_a_runbook_entry() throws IOException {
        List<String> alerts =
                rules().stream().map(rule -> String.valueOf(rule.get("alert"))).toList();

        assertThat(alerts)
                .containsAll(Arrays.stream(Check.values()).map(Check::alert).toList());
        assertThat(Files.readAllLines(GeneratedPage.root().resolve("docs/guides/runbook.md")))
                .containsAll(alerts.stream().map(alert -> "### " + alert).toList());
        for (Check check : Check.values()) {
            String expression =
                    String.valueOf(rules().get(alerts.indexOf(check.alert())).get("expr"));
            assertThat(!expression.contains("balsa_health_problem") || expression.contains('"' + check.label() + '"'))
                    .as(expression)
                    .isTrue();
        }
    }

    private static List<Map<String, Object>> rules() throws IOException {
        Map<String, List<Map<String, List<Map<String, Object>>>>> file =
                new Yaml().load(Files.readString(GeneratedPage.root().resolve("deploy/helm/balsa/files/alerts.yaml")));
        return file.get("groups").getFirst().get("rules");
    }

    /** Returns a label or annotation, with placeholders in angle brackets. */
    private static String text(Map<String, Object> rule, String section, String name) {
        return String.valueOf(((Map<?, ?>) rule.get(section)).get(name))
                .replaceAll("\\{\\{ \\$(?:labels\\.)?(\\w+)[^}]*}}", "<$1>");
    }
}
