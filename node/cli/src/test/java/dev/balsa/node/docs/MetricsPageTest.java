package dev.balsa.node.docs;

import dev.balsa.node.metrics.NodeTable;
import dev.balsa.proxy.http.Pages;
import dev.balsa.proxy.metrics.FrontendMetrics;
import dev.balsa.proxy.metrics.Metric;
import dev.balsa.testkit.GeneratedPage;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Generates the metrics reference from the tables of metrics. */
class MetricsPageTest {
    /** Returns every Prometheus family of a node, sorted by name. */
    static List<Metric.Family> families() {
        return Stream.<List<? extends Metric<?>>>of(NodeTable.ALL, FrontendMetrics.ALL, Pages.OWN)
                .flatMap(List::stream)
                .flatMap(metric -> metric.families().stream())
                .sorted(Comparator.comparing(Metric.Family::name))
                .toList();
    }

    @Test
    void the_page_has_every_metric() throws IOException {
        GeneratedPage page = new GeneratedPage().table("Metric", "Type", "Description");
        families().forEach(family -> page.row("`" + family.name() + "`", family.type(), family.help()));
        page.check("metrics.md", MetricsPageTest.class);
    }
}
