package dev.balsa.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.proxy.config.Directive;
import dev.balsa.proxy.config.Directive.Effect;
import dev.balsa.proxy.config.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** The directive reference page matches the table. -Dbalsa.docs.rewrite=true regenerates it. */
class DirectivesPageTest {
    private static final Path PAGE = Path.of("../../docs/configuration.md");
    private static final String BEGIN = "<!-- made from the table of directives: DirectivesPageTest -->\n";

    @Test
    void the_page_has_every_directive_as_the_table_has_it() throws IOException {
        String page = Files.readString(PAGE);
        assertThat(page).contains(BEGIN);
        String introduction = page.substring(0, page.indexOf(BEGIN) + BEGIN.length());
        if (Boolean.getBoolean("balsa.docs.rewrite")) {
            Files.writeString(PAGE, introduction + tables());
        }
        assertThat(Files.readString(PAGE)).isEqualTo(introduction + tables());
    }

    @Test
    void every_row_has_a_sentence() {
        assertThat(Directives.all()).allMatch(row -> !row.note().isBlank());
    }

    private static String tables() {
        StringBuilder text = new StringBuilder();
        for (Directives.Section section : Directives.SECTIONS) {
            text.append("\n## ").append(section.title()).append("\n\n| | default | counts | |\n|---|---|---|---|\n");
            for (Directive row : section.rows()) {
                text.append("| `").append(row.name()).append("` | ").append(initial(row)).append(" | ")
                        .append(counts(row)).append(" | ").append(row.note().replace("|", "\\|")).append(" |\n");
            }
        }
        return text.toString();
    }

    private static String initial(Directive row) {
        return row.initial().isEmpty() ? ""
                : "`" + (row.kind() instanceof Kind.Bytes ? size(Long.parseLong(row.initial())) : row.initial()) + "`";
    }

    /** Formats a size with its unit, as in a configuration file. */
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

    private static String counts(Directive row) {
        if (row.kind() instanceof Kind.Only) {
            return "no other value";
        }
        return row.effect() == Effect.AT_ONCE ? "at once" : row.effect() == Effect.NONE ? "no effect" : "at the start";
    }
}
