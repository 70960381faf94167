package dev.balsa.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.proxy.config.ConfigFile;
import dev.balsa.proxy.config.ConfigFile.ConfigException;
import dev.balsa.proxy.config.Settings;
import dev.balsa.proxy.config.Settings.Change;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Every directive of Redis 7.2 behaves the same in a file, as an argument and with CONFIG SET. */
class RedisDirectivesTest {
    private static final Path TABLE = Path.of("src/test/resources/config/redis-7.2.directives");

    /**
     * A line of the table.
     *
     * @param fate counts, ignored or refused
     * @param fixed whether CONFIG SET rejects any other value
     */
    record Row(String fate, boolean fixed, String name, List<String> values) {
        static Row of(String line) {
            List<String> words = List.of(line.split(" \\| ", -1));
            return new Row(
                    words.get(0).replaceFirst(" .*", ""),
                    words.get(0).endsWith(" fixed"),
                    words.get(1),
                    words.subList(2, words.size()));
        }

        @Override
        public String toString() {
            return name;
        }
    }

    static Stream<Row> rows() throws IOException {
        return Files.readAllLines(TABLE).stream()
                .filter(line -> !line.startsWith("#"))
                .map(Row::of);
    }

    @Test
    void the_table_is_whole() throws IOException {
        assertThat(rows()).hasSize(201);
    }

    @ParameterizedTest
    @MethodSource("rows")
    void each_is_read_alike_everywhere(Row row) {
        for (String shown : row.values) {
            boolean always = shown.startsWith("[");
            String value = always ? shown.substring(1, shown.length() - 1) : shown.replaceFirst("^!", "");
            List<String> words = ConfigFile.split(value);
            List<String> arguments = new ArrayList<>(List.of("--" + row.name));
            arguments.addAll(words);
            boolean refused =
                    shown.startsWith("!") || row.fate.equals("refused") && !value.equals("\"\"") && !value.equals("no");
            if (refused) {
                assertThatThrownBy(() -> file(row.name + " " + value))
                        .isInstanceOf(ConfigException.class)
                        .hasMessageContaining("is not supported");
                assertThatThrownBy(() -> NodeConfig.load(null, arguments)).hasMessageContaining("is not supported");
            } else {
                NodeConfig config = file(row.name + " " + value);
                NodeConfig same = NodeConfig.load(null, arguments);
                if (row.fate.equals("ignored") && !always) {
                    assertThat(config.warnings()).singleElement().asString().contains(": " + row.name + " ");
                } else {
                    assertThat(config.warnings()).isEmpty();
                }
                assertThat(same.warnings()).isEqualTo(config.warnings());
                assertThat(same.settings().matching(List.of(row.name)))
                        .isNotEmpty()
                        .isEqualTo(config.settings().matching(List.of(row.name)));
            }
            if (!row.name.equals("user")) {
                set(row, String.join(" ", words), refused);
            }
        }
    }

    private static NodeConfig file(String line) {
        return NodeConfig.of(ConfigFile.parse(line, "redis.conf"), null);
    }

    private static void set(Row row, String value, boolean refused) {
        Settings settings = NodeConfig.load(null, List.of()).settings();
        String before = settings.matching(List.of(row.name)).getOrDefault(row.name, "");
        String answer = settings.set(List.of(new Change(row.name, value)));
        if (refused || row.fixed && !value.equals(before)) {
            assertThat(answer).startsWith("ERR CONFIG SET failed (possibly related to argument '" + row.name + "') - ");
        } else {
            assertThat(answer).isNull();
        }
    }
}
