package dev.balsa.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.proxy.config.Directive;
import dev.balsa.proxy.config.Directive.Effect;
import dev.balsa.proxy.config.Harmless;
import dev.balsa.proxy.config.Kind;
import dev.balsa.testkit.GeneratedPage;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Generates the configuration reference from the table of directives. */
class DirectivesPageTest {
    @Test
    void the_page_has_every_directive_as_the_table_has_it() throws IOException {
        GeneratedPage page = new GeneratedPage();
        for (Directives.Section section : Directives.SECTIONS) {
            List<Directive> rows =
                    section.rows().stream().filter(row -> !isIgnored(row)).toList();
            if (section.rows().equals(RedisDirectives.ONE_MEANING)) {
                page.heading(section.title())
                        .block("Any other value stops the server at startup.")
                        .table("Directive", "Accepted value", "Reason for refusing other values");
                rows.forEach(row -> page.row(names(row), initial(row), row.note()));
            } else if (section.rows().equals(RedisDirectives.ALWAYS)) {
                page.heading(section.title())
                        .block("Other values are accepted and have no effect.")
                        .table("Directive", "Effective value", "Reason");
                rows.forEach(row -> page.row(names(row), initial(row), row.note()));
            } else if (!rows.isEmpty()) {
                page.heading(section.title()).table("Directive", "Default", "Change", "Description");
                rows.forEach(row -> page.row(names(row), initial(row), change(row), description(row)));
            }
        }
        page.heading("Directives without effect")
                .block(
                        "These directives are accepted with a warning, because ignoring them is at least as safe as what Redis does.");
        for (Harmless.Ground ground : Harmless.Ground.values()) {
            page.block(
                            switch (ground) {
                                case SAFER -> "Balsa already behaves at least as safely as with any accepted value:";
                                case INERT ->
                                    "Redis also ignores these without `replicaof` or `cluster-enabled yes`, which Balsa refuses:";
                                case TUNING -> "These concern only speed, resource use or diagnostics:";
                            })
                    .table("Directives", "Reason");
            Map<String, String> byReason = Directives.all().stream()
                    .filter(row -> isIgnored(row) && harmless(row).ground() == ground)
                    .collect(Collectors.groupingBy(
                            DirectivesPageTest::reason,
                            LinkedHashMap::new,
                            Collectors.mapping(DirectivesPageTest::names, Collectors.joining(", "))));
            byReason.forEach((reason, names) -> page.row(names, reason));
        }
        page.check("configuration.md", DirectivesPageTest.class);
    }

    @Test
    void every_row_has_a_sentence() {
        assertThat(Directives.all()).allMatch(row -> !row.note().isBlank());
    }

    private static Harmless harmless(Directive row) {
        return Objects.requireNonNull(row.harmless());
    }

    private static String reason(Directive row) {
        Harmless.Limit limit = harmless(row).limit();
        return row.note() + (limit == null ? "" : "; **accepted only with " + limit.values() + "**");
    }

    private static boolean isIgnored(Directive row) {
        return row.effect() == Effect.NONE && !(row.kind() instanceof Kind.Only);
    }

    private static String names(Directive row) {
        return "`" + row.name() + "`"
                + (row.releasedName().equals(row.name()) ? "" : " (alias `" + row.releasedName() + "`)");
    }

    private static String description(Directive row) {
        return row.kind() instanceof Kind.Choice(List<String> choices)
                ? row.note() + " Values: `" + String.join("`, `", choices) + "`."
                : row.note();
    }

    private static String initial(Directive row) {
        return row.initial().isEmpty()
                ? "empty"
                : "`" + (row.kind() instanceof Kind.Bytes ? size(Long.parseLong(row.initial())) : row.initial()) + "`";
    }

    private static String size(long bytes) {
        String[] units = {"", "kb", "mb", "gb"};
        int unit = 0;
        long count = bytes;
        while (count != 0 && count % 1024 == 0 && unit < units.length - 1) {
            count /= 1024;
            unit++;
        }
        return count + units[unit];
    }

    private static String change(Directive row) {
        boolean replicated = Scope.isClusterWide(row) || row.name().equals("requirepass");
        return row.effect() == Effect.AT_ONCE ? replicated ? "cluster" : "process" : "restart";
    }
}
