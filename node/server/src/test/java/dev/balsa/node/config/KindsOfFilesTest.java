package dev.balsa.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Typical Redis and Valkey configuration files start a node unchanged, whichever editor saved them. */
class KindsOfFilesTest {
    private static final Path KINDS = Path.of("src/test/resources/config/kinds");

    @TempDir
    private Path directory;

    private static Map<String, String> values(NodeConfig config) {
        Map<String, String> values = new TreeMap<>();
        Directives.all().forEach(row -> values.put(row.name(), config.value(row.name())));
        return values;
    }

    @ParameterizedTest
    @ValueSource(strings = {"redis-3.conf", "redis-6.conf", "redis-7.conf"})
    void each_starts_with_one_warning_and_says_the_same_in_every_spelling(String name) throws IOException {
        NodeConfig config = NodeConfig.load(KINDS.resolve(name), List.of());
        assertThat(config.warnings()).hasSize(1);

        String text = Files.readString(KINDS.resolve(name));
        Map<String, byte[]> spellings = new LinkedHashMap<>();
        spellings.put("Windows", text.replace("\n", "\r\n").getBytes(StandardCharsets.UTF_8));
        spellings.put("old Macintosh", text.replace('\n', '\r').getBytes(StandardCharsets.UTF_8));
        spellings.put("a mark at the beginning", ("\uFEFF" + text).getBytes(StandardCharsets.UTF_8));
        spellings.put("UTF-16 with a mark", text.getBytes(StandardCharsets.UTF_16));
        spellings.put("UTF-16", text.getBytes(StandardCharsets.UTF_16LE));
        spellings.put("Latin-1", ("# Größe\n" + text).getBytes(StandardCharsets.ISO_8859_1));
        spellings.put(
                "tabs",
                text.lines()
                        .map(line -> "\t" + (line.contains("\"") ? line : line.replace(" ", "\t ")) + " \t")
                        .collect(Collectors.joining("\n"))
                        .getBytes(StandardCharsets.UTF_8));
        spellings.put(
                "capitals",
                text.lines()
                        .map(line -> line.replaceFirst(
                                "^[^ ]+", line.replaceFirst(" .*", "").toUpperCase(Locale.ROOT)))
                        .collect(Collectors.joining("\n"))
                        .getBytes(StandardCharsets.UTF_8));
        for (Map.Entry<String, byte[]> spelling : spellings.entrySet()) {
            Path file = Files.write(directory.resolve("redis.conf"), spelling.getValue());
            assertThat(values(NodeConfig.load(file, List.of())))
                    .as(spelling.getKey())
                    .isEqualTo(values(config));
        }
    }

    @Test
    void the_unit_of_debian_overrides_what_its_file_says() throws IOException {
        // The include path is relative to the working directory, which is different here.
        Path file = Files.writeString(
                directory.resolve("redis.conf"),
                Files.readString(KINDS.resolve("debian.conf")).replace("conf.d", KINDS.toAbsolutePath() + "/conf.d"));
        NodeConfig config = NodeConfig.load(file, List.of("--supervised", "systemd", "--daemonize", "no"));
        assertThat(config.warnings()).isEmpty();
        assertThat(config.maxMemoryBytes()).isEqualTo(33L << 20);
        assertThat(NodeConfig.load(file, List.of()).warnings())
                .singleElement()
                .asString()
                .contains("daemonize yes (the server always runs in the foreground");
    }
}
