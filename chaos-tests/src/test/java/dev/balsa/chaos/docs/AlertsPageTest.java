package dev.balsa.chaos.docs;

import dev.balsa.testkit.GeneratedPage;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.yaml.snakeyaml.Yaml;

/** Generates the alert reference from the Prometheus rules. */
class AlertsPageTest {
    @Test
    void the_page_has_every_alert() throws IOException {
        Map<String, List<Map<String, List<Map<String, Object>>>>> file = new Yaml().load(
                Files.readString(GeneratedPage.root().resolve("deploy/helm/balsa/files/alerts.yaml")));
        GeneratedPage page = new GeneratedPage().table("Alert", "Severity", "Fires after", "Message", "Remedy");
        for (Map<String, Object> rule : file.get("groups").getFirst().get("rules")) {
            page.row("`" + rule.get("alert") + "`", text(rule, "labels", "severity"),
                    String.valueOf(rule.getOrDefault("for", "0s")), text(rule, "annotations", "summary"),
                    text(rule, "annotations", "description"));
        }
        page.check("alerts.md", AlertsPageTest.class);
    }

    /** Returns a label or annotation, with placeholders in angle brackets. */
    private static String text(Map<String, Object> rule, String section, String name) {
        return String.valueOf(((Map<?, ?>) rule.get(section)).get(name))
                .replaceAll("\\{\\{ \\$(?:labels\\.)?(\\w+)[^}]*}}", "<$1>");
    }
}
