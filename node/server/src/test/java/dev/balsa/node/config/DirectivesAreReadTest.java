package dev.balsa.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.proxy.config.Directive;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Each directive that counts at the start is asked for by its name somewhere. Of those that count at once, a node
 * checks it when it starts.
 */
class DirectivesAreReadTest {
    private static final List<String> TABLES = List.of("Directives.java", "ConnectionDirectives.java", "TlsDirectives.java");

    @Test
    void no_directive_is_only_a_row() throws IOException {
        StringBuilder code = new StringBuilder();
        for (String module : List.of("node", "client-proxy")) {
            try (Stream<Path> files = Files.walk(Path.of("../..", module))) {
                for (Path file : files.filter(DirectivesAreReadTest::isProductCode).toList()) {
                    code.append(TABLES.contains(file.getFileName().toString()) ? "" : Files.readString(file));
                }
            }
        }
        assertThat(Directives.TABLE.all())
                // What takes no other value than its default says so in a note.
                .filteredOn(row -> row.effect() == Directive.Effect.AT_START && row.note().isEmpty())
                .extracting(Directive::name)
                .filteredOn(name -> code.indexOf('"' + name + '"') < 0)
                .isEmpty();
    }

    private static boolean isProductCode(Path file) {
        return file.toString().contains("/src/main/java/") && Files.isRegularFile(file);
    }
}
