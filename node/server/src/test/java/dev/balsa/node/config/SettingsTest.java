package dev.balsa.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.proxy.config.ConfigRewrite;
import dev.balsa.proxy.config.Directive;
import dev.balsa.proxy.config.DirectiveTable;
import dev.balsa.proxy.config.Settings;
import dev.balsa.proxy.config.Settings.Change;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SettingsTest {
    private final Settings settings = NodeConfig.load(null, List.of()).settings();

    @Test
    void several_settings_change_together_and_reach_their_listeners() {
        List<String> received = new ArrayList<>();
        settings.onChange("timeout", value -> {
            received.add(value);
            return null;
        });
        assertThat(settings.set(List.of(new Change("timeout", "7"), new Change("maxmemory", "1mb"))))
                .isNull();
        assertThat(received).containsExactly("0", "7");
        assertThat(settings.matching(List.of("maxmem*", "timeout")))
                .containsEntry("maxmemory", "1048576")
                .containsEntry("timeout", "7")
                .containsKey("maxmemory-policy");
    }

    @Test
    void one_bad_value_leaves_all_as_they_were() {
        List<String> received = new ArrayList<>();
        settings.onChange("timeout", value -> {
            received.add(value);
            return null;
        });
        settings.onChange("maxmemory", value -> value.equals("0") ? null : "not now");
        assertThat(settings.set(List.of(new Change("timeout", "7"), new Change("maxclients", "0"))))
                .isEqualTo("ERR CONFIG SET failed (possibly related to argument 'maxclients') - "
                        + "argument must be between 1 and 4294967295 inclusive");
        assertThat(settings.set(List.of(new Change("timeout", "8"), new Change("maxmemory", "5"))))
                .isEqualTo("ERR CONFIG SET failed (possibly related to argument 'maxmemory') - not now");
        assertThat(settings.value("timeout")).isEqualTo("0");
        assertThat(received).containsExactly("0", "8", "0");
    }

    @Test
    void refusals_are_in_redis_words() {
        assertThat(settings.set(List.of(new Change("nonsense", "1"))))
                .isEqualTo("ERR Unknown option or number of arguments for CONFIG SET - 'nonsense'");
        assertThat(settings.set(List.of(new Change("databases", "3"))))
                .isEqualTo("ERR CONFIG SET failed (possibly related to argument 'databases') - can't set immutable "
                        + "config");
        assertThat(settings.set(List.of(new Change("timeout", "1"), new Change("timeout", "2"))))
                .isEqualTo("ERR CONFIG SET failed (possibly related to argument 'timeout') - duplicate parameter");
        assertThat(settings.set(List.of(new Change("appendfsync", "x"))))
                .endsWith("argument(s) must be one of the following: always, everysec, no");
    }

    @Test
    void directives_without_effect_are_accepted_where_redis_accepts_them() {
        assertThat(settings.set(List.of(new Change("rdbchecksum", "yes")))).isNull();
        assertThat(settings.set(List.of(new Change("hz", "20"), new Change("appendonly", "no"))))
                .isNull();
        assertThat(settings.value("hz") + settings.value("appendonly")).isEqualTo("20no");
        assertThat(settings.set(List.of(new Change("rdbchecksum", "no")))).contains("can't set immutable config");
        assertThat(settings.set(List.of(new Change("dir", "/tmp")))).contains("can't set protected config");
        assertThat(settings.set(List.of(new Change("hz", "often")))).contains("couldn't be parsed into an integer");
    }

    @Test
    void every_displayed_value_is_accepted_as_input() {
        settings.matching(List.of("*"))
                .forEach((name, value) -> assertThat(settings.set(List.of(new Change(name, value))))
                        .as(name)
                        .isNull());
        assertThat(settings.matching(List.of("*")))
                .doesNotContainKey("key-load-delay")
                .containsKeys("slaveof", "replicaof", "server_cpulist");
        assertThat(settings.matching(List.of("key-load-delay"))).containsEntry("key-load-delay", "0");
    }

    @Test
    void changed_settings_override_included_files(@TempDir Path directory) throws Exception {
        Path other = Files.writeString(directory.resolve("other.conf"), "timeout 6\n");
        byte[] text = ("# Gr\u00F6\u00DFe\ntimeout 5\ninclude " + other + "\n").getBytes(StandardCharsets.ISO_8859_1);
        Path file = Files.write(directory.resolve("node.conf"), text);
        Settings ours = NodeConfig.load(file, List.of()).settings();
        assertThat(ours.set(List.of(new Change("timeout", "9"), new Change("hz", "20"))))
                .isNull();
        ConfigRewrite.rewrite(file, ours.table(), ours.toKeep(), NodeConfig.load(file, List.of())::value);
        assertThat(Files.readAllLines(file, StandardCharsets.ISO_8859_1))
                .containsExactly(
                        "# Gr\u00F6\u00DFe", "include " + other, "# Generated by CONFIG REWRITE", "timeout 9", "hz 20");
        assertThat(NodeConfig.load(file, List.of()).timeoutSeconds()).isEqualTo(9);
    }

    @Test
    void no_value_becomes_a_directive_of_its_own_when_it_is_rewritten(@TempDir Path directory) throws Exception {
        DirectiveTable table = NodeConfig.load(null, List.of()).settings().table();
        for (Directive directive : Directives.all()) {
            Path file = Files.writeString(directory.resolve("node.conf"), "");
            ConfigRewrite.rewrite(file, table, Map.of(directive.name(), "a\nforged yes"), _ -> "");
            assertThat(Files.readAllLines(file)).as(directive.name()).noneMatch(line -> line.startsWith("forged"));
        }
    }

    @Test
    void rewriting_changes_lines_in_place_and_keeps_the_rest(@TempDir Path directory) throws Exception {
        Path file = directory.resolve("node.conf");
        Files.writeString(file, "# my server\nport 7000\n\ntimeout 5\ntimeout 6\n# the end\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
        Settings ours = NodeConfig.load(file, List.of()).settings();
        assertThat(ours.set(List.of(new Change("timeout", "9"), new Change("requirepass", "a b"))))
                .isNull();
        ConfigRewrite.rewrite(file, ours.table(), ours.toKeep(), NodeConfig.load(file, List.of())::value);
        assertThat(Files.readAllLines(file))
                .containsExactly(
                        "# my server",
                        "port 7000",
                        "",
                        "timeout 9",
                        "# the end",
                        "# Generated by CONFIG REWRITE",
                        "requirepass \"a b\"");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-r-----");
        NodeConfig again = NodeConfig.load(file, List.of());
        assertThat(again.requirepass()).isEqualTo("a b");
        assertThat(again.timeoutSeconds()).isEqualTo(9);
        assertThat(again.settings().toKeep()).isEqualTo(Map.of("port", "7000", "timeout", "9", "requirepass", "a b"));
    }
}
