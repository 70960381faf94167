package dev.balsa.node.admin;

import dev.balsa.node.metrics.InfoLayout;
import dev.balsa.node.metrics.NodeSample;
import dev.balsa.node.metrics.NodeTable;
import dev.balsa.proxy.metrics.FrontendMetrics;
import dev.balsa.proxy.metrics.InfoText;
import dev.balsa.proxy.metrics.Metric;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** INFO: renders the metric tables in Redis' sections. Immutable. */
record InfoReport(Supplier<NodeSample> readings) {
    private static final Map<String, List<Metric<NodeSample>>> SECTIONS = InfoLayout.sections(Stream.concat(
                    FrontendMetrics.ALL.stream().map(figure -> figure.from(NodeSample::frontend)),
                    NodeTable.ALL.stream())
            .toList());
    private static final Set<String> ONLY_WHEN_ASKED = Set.of("commandstats", "latencystats");

    List<AdminRow> table() {
        return List.of(new AdminRow("info", this::info));
    }

    // INFO [section ...]
    private void info(AdminCall call) {
        call.reply()
                .verbatim("txt", text(Set.copyOf(call.words(1)), call.request().database()));
    }

    /** @param wanted names of sections, or {@code default}, {@code all}, {@code everything}; empty = default */
    private String text(Set<String> wanted, int database) {
        NodeSample now = readings.get().inDatabase(database);
        InfoText text = new InfoText();
        SECTIONS.forEach((title, figures) -> {
            if (isWanted(title.toLowerCase(Locale.ROOT), wanted)) {
                text.section(title);
                figures.forEach(figure -> figure.info(now, text));
            }
        });
        return text.toString();
    }

    private static boolean isWanted(String section, Set<String> wanted) {
        return wanted.contains("everything")
                || wanted.contains(section)
                || (wanted.contains("all") && !section.equals("modules"))
                || ((wanted.isEmpty() || wanted.contains("default")) && !ONLY_WHEN_ASKED.contains(section));
    }
}
