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
 * Each directive that requires a restart is read by name somewhere. A node checks the dynamic ones itself at startup.
 */
class DirectivesAreReadTest {
    private static final List<String> TABLES =
            List.of("Directives.java", "ConnectionDirectives.java", "TlsDirectives.java");

    @Test
    void no_directive_is_only_a_row() throws IOException {
        StringBuilder code = new StringBuilder();
        for (String module : List.of("node", "client-proxy")) {
            try (Stream<Path> files = Files.walk(Path.of("../..", module))) {
                for (Path file :
                        files.filter(DirectivesAreReadTest::isProductCode).toList()) {
                    code.append(TABLES.contains(file.getFileName().toString()) ? "" : Files.readString(file));
                }
            }
        }
        assertThat(Directives.TABLE.all())
                // A directive that accepts only its default has a note to that effect.
                .filteredOn(row ->
                        row.effect() == Directive.Effect.AT_START && row.note().isEmpty())
                .extracting(Directive::name)
                .filteredOn(name -> code.indexOf('"' + name + '"') < 0)
                .isEmpty();
    }

    private static boolean isProductCode(Path file) {
        return file.toString().contains("/src/main/java/") && Files.isRegularFile(file);
    }
}
