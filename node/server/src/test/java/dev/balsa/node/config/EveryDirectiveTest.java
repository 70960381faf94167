package dev.balsa.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.proxy.ProxyConfig;
import dev.balsa.proxy.config.ConfigFile;
import dev.balsa.proxy.config.Directive;
import dev.balsa.proxy.config.Directive.Effect;
import dev.balsa.proxy.config.Harmless;
import dev.balsa.proxy.config.Kind;
import dev.balsa.proxy.config.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Every directive works, is refused, or states why ignoring it is safe. A starting process itself checks that each
 * dynamic directive has a listener.
 */
class EveryDirectiveTest {
    /** A value that Redis obeys, and that would be unsafe to ignore, for each row with a limit. */
    private static final Map<String, String> UNSAFE = Map.ofEntries(
            Map.entry("bind-source-addr", "192.0.2.1"),
            Map.entry("import-mode", "yes"),
            Map.entry("locale-collate", "de_DE.UTF-8"),
            Map.entry("rdb-del-sync-files", "yes"),
            Map.entry("slowlog-entry-max-argc", "2"),
            Map.entry("slowlog-entry-max-string-len", "8"),
            Map.entry("socket-mark-id", "7"),
            Map.entry("stream-idmp-duration", "3600"),
            Map.entry("stream-idmp-maxsize", "1000"),
            Map.entry("tls-session-cache-timeout", "60"),
            Map.entry("tls-session-caching", "no"));

    @Test
    void a_row_without_effect_states_why_its_default_is_harmless() {
        for (Directive row : Directives.all()) {
            Harmless harmless = row.harmless();
            boolean ignored = row.effect() == Effect.NONE || row.effect() == Effect.ALWAYS;
            assertThat(harmless != null).as(row.name()).isEqualTo(ignored);
            if (harmless != null && harmless.limit() != null) {
                assertThat(harmless.limit().allows()).as(row.name()).accepts(row.initial());
                assertThat(UNSAFE).containsKey(row.name());
            }
        }
    }

    @Test
    void an_unsafe_value_is_refused_by_nodes_and_proxies_and_changes_nothing() {
        UNSAFE.forEach((name, value) -> {
            String line = name + " " + value;
            assertThatThrownBy(() -> NodeConfig.of(ConfigFile.parse(line, "redis.conf"), null), line)
                    .hasMessageStartingWith("redis.conf:1: '" + line + "' is not supported: ");
            assertThatThrownBy(() -> ProxyConfig.parse(ConfigFile.parse(line + "\nseeds a:1", "proxy.conf")), line)
                    .hasMessageContaining(name);
            Settings settings = NodeConfig.load(null, List.of()).settings();
            assertThat(settings.set(List.of(new Settings.Change(name, value))))
                    .as(line)
                    .startsWith("ERR CONFIG SET failed");
            assertThat(settings.value(name))
                    .isEqualTo(Objects.requireNonNull(Directives.find(name)).initial());
        });
    }

    @Test
    void the_code_reads_every_directive_that_takes_effect_at_startup() throws IOException {
        Set<String> read = new HashSet<>();
        Pattern literal = Pattern.compile("\"([a-z][-a-z0-9]+)\"");
        for (String module : List.of(".", "../cli", "../../client-proxy/frontend", "../../client-proxy/runtime")) {
            try (Stream<Path> files = Files.walk(Path.of(module, "src/main/java"))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    if (!file.toString().matches(".*/(config|tls)/\\w*Directives.java")) {
                        literal.matcher(Files.readString(file)).results().forEach(found -> read.add(found.group(1)));
                    }
                }
            }
        }
        // Its values are kinds of supervision, which the server detects by itself.
        read.add("supervised");
        assertThat(Directives.all())
                .filteredOn(row -> row.effect() == Effect.AT_START && !(row.kind() instanceof Kind.Only))
                .map(Directive::name)
                .isSubsetOf(read);
    }
}
