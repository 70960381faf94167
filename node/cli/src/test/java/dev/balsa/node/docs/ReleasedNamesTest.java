package dev.balsa.node.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.cli.Balsa;
import dev.balsa.node.config.Directives;
import dev.balsa.proxy.metrics.Metric;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** Every name that a script could use with a released commit still exists. The list never shrinks. */
class ReleasedNamesTest {
    private static final Path RESOURCES = Path.of("src/test/resources");
    private static final Path RECORDED = Path.of("../server/src/test/resources/figures");

    private static List<String> released(String kind) throws IOException {
        List<String> names = Files.readAllLines(RESOURCES.resolve("released-names.txt")).stream()
                .filter(line -> line.startsWith(kind + " "))
                .map(line -> line.substring(kind.length() + 1))
                .toList();
        assertThat(names).isNotEmpty();
        return names;
    }

    @Test
    void commands_and_options_exist() throws IOException {
        List<String> names = new ArrayList<>();
        collect("balsa", Balsa.commandLine(), names);
        assertThat(names).containsAll(released("cli"));
    }

    private static void collect(String path, CommandLine command, List<String> names) {
        names.add(path);
        command.getCommandSpec().optionsMap().keySet().forEach(option -> names.add(path + " " + option));
        command.getSubcommands().forEach((name, sub) -> collect(path + " " + name, sub, names));
    }

    @Test
    void directives_exist() throws IOException {
        assertThat(released("directive")).allMatch(name -> Directives.find(name) != null);
    }

    @Test
    void metrics_exist() throws IOException {
        assertThat(MetricsPageTest.families()).map(Metric.Family::name).containsAll(released("metric"));
    }

    /** {@code PrometheusTest} compares these recordings with a running cluster. */
    @Test
    void status_keys_and_info_fields_exist() throws IOException {
        assertThat(Files.readAllLines(RECORDED.resolve("status"))).containsAll(released("status"));
        assertThat(Files.readAllLines(RECORDED.resolve("info")))
                .map(line -> line.replaceFirst(":.*", ""))
                .containsAll(released("info"));
    }
}
