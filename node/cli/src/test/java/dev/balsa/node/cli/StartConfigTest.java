package dev.balsa.node.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.node.config.NodeConfig;
import dev.balsa.proto.error.UserError;
import dev.balsa.proxy.config.ConfigFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StartConfigTest {
    @TempDir
    private Path directory;

    private static NodeConfig node(Map<String, String> environment, String... words) {
        return StartConfig.of(List.of(words), environment).node();
    }

    private String file(String name, String text) throws IOException {
        return Files.writeString(directory.resolve(name), text).toString();
    }

    @Test
    void arguments_win_over_the_environment_and_that_over_the_file() throws Exception {
        String file = file("balsa.conf", "port 1001\nmaxclients 1\ntimeout 1\n");
        NodeConfig config = node(Map.of("BALSA_PORT", "1002", "BALSA_MAXCLIENTS", "2"), file, "--port", "1003");
        assertThat(List.of(config.value("port"), config.value("maxclients"), config.value("timeout")))
                .containsExactly("1003", "2", "1");
    }

    @Test
    void every_kind_of_value_can_stand_in_the_environment() {
        NodeConfig config = node(Map.of(
                "BALSA_MAXMEMORY",
                "4gb",
                "BALSA_REQUIREPASS",
                "--my 'own' \"word\"",
                "BALSA_BIND",
                "10.0.0.1 -::1",
                "BALSA_SAVE",
                "",
                "BALSA_TLS_CERT_FILE",
                "/a b/node.crt",
                "BALSA_USER",
                "alice on >a ~* +@all\n\nbob on >b ~* +@read"));
        assertThat(config.value("maxmemory")).isEqualTo(Long.toString(4L << 30));
        assertThat(config.requirepass()).isEqualTo("--my 'own' \"word\"");
        assertThat(config.bind()).containsExactly("10.0.0.1", "-::1");
        assertThat(config.value("save")).isEmpty();
        assertThat(config.value("tls-cert-file")).isEqualTo("/a b/node.crt");
        assertThat(config.users()).extracting(user -> user.values().getFirst()).containsExactly("alice", "bob");
    }

    @Test
    void a_secret_stands_in_a_file_and_its_line_end_is_none_of_it() throws Exception {
        assertThat(node(Map.of("BALSA_REQUIREPASS_FILE", file("secret", "my word \r\n")))
                        .requirepass())
                .isEqualTo("my word ");
    }

    @Test
    void a_secret_that_is_not_there_is_no_empty_password() throws Exception {
        String missing = directory.resolve("missing").toString();
        assertThatThrownBy(() -> node(Map.of("BALSA_REQUIREPASS_FILE", missing)))
                .isInstanceOf(UserError.class)
                .hasMessageContainingAll("BALSA_REQUIREPASS_FILE", missing, "no such file", "Mount the file");
        String empty = file("empty", "\n");
        assertThatThrownBy(() -> node(Map.of("BALSA_REQUIREPASS_FILE", empty))).hasMessageContaining("is empty");
        assertThatThrownBy(() -> node(Map.of("BALSA_REQUIREPASS_FILE", empty, "BALSA_REQUIREPASS", "secret")))
                .hasMessageContaining("both set")
                .hasMessageNotContaining("secret");
    }

    @Test
    void a_misspelled_variable_is_named_without_its_value() {
        assertThatThrownBy(() -> node(Map.of("BALSA_REQUIREPAS", "secret")))
                .isInstanceOf(ConfigFile.ConfigException.class)
                .hasMessageContainingAll("BALSA_REQUIREPAS", "did you mean 'requirepass'")
                .hasMessageNotContaining("secret");
        assertThatThrownBy(() -> node(Map.of("BALSA_PORT", "many")))
                .hasMessageContainingAll("BALSA_PORT", "0 to 65535");
    }

    @Test
    void other_variables_and_what_kubernetes_says_of_a_service_named_balsa_set_nothing() {
        NodeConfig config = node(Map.of(
                "BALSA_JAVA_OPTS",
                "-Xmx1g",
                "BALSA_PASSWORD",
                "secret",
                "PORT",
                "1",
                "BALSA_PORT",
                "tcp://10.0.0.7:6379",
                "BALSA_SERVICE_HOST",
                "10.0.0.7",
                "BALSA_SERVICE_PORT_REDIS",
                "6379",
                "BALSA_PORT_6379_TCP_ADDR",
                "10.0.0.7",
                "BALSA_NODES_PORT",
                "tcp://10.0.0.8:6379"));
        assertThat(config.given()).isEmpty();
    }

    @Test
    void a_byte_order_mark_is_not_part_of_a_secret() throws Exception {
        assertThat(node(Map.of("BALSA_REQUIREPASS_FILE", file("marked", "\uFEFFword\n")))
                        .requirepass())
                .isEqualTo("word");
    }
}
