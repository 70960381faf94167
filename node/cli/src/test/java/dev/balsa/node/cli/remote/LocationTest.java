package dev.balsa.node.cli.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.node.client.ConnectOptions;
import dev.balsa.proto.error.UserError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** The sources and forms of a tool's address. No test connects to one. */
class LocationTest {
    @TempDir
    Path directory;

    private Location of(@Nullable String option, Map<String, String> environment) {
        return Location.of(option, environment, directory.resolve("packaged.conf"));
    }

    private Location inFile(String text) throws IOException {
        return of(
                null,
                Map.of(
                        "BALSA_CONFIG_FILE",
                        Files.writeString(directory.resolve("own.conf"), text).toString()));
    }

    @Test
    void the_option_precedes_the_environment_which_precedes_the_files() throws IOException {
        assertThat(of(null, Map.of()).address()).isEqualTo("127.0.0.1:6379");
        Files.writeString(directory.resolve("packaged.conf"), "port 7001");
        assertThat(of(null, Map.of()).address()).isEqualTo("127.0.0.1:7001");
        assertThat(inFile("port 7002").address()).isEqualTo("127.0.0.1:7002");
        Map<String, String> both = Map.of("BALSA_ADDR", "redis://db3:7003", "BALSA_CONFIG_FILE", "missing.conf");
        assertThat(of(null, both).address()).isEqualTo("db3:7003");
        assertThat(of("db4:7004", both).address()).isEqualTo("db4:7004");
        assertThatThrownBy(() -> of(
                        null,
                        Map.of(
                                "BALSA_CONFIG_FILE",
                                directory.resolve("missing.conf").toString())))
                .isInstanceOf(UserError.class)
                .hasMessageContaining("missing.conf");
    }

    @Test
    void an_address_has_many_forms() {
        Map.of(
                        "db_1",
                        "db_1:6379",
                        ":7000",
                        "127.0.0.1:7000",
                        "[::1]:7000",
                        "[::1]:7000",
                        "::1:7000",
                        "::1:7000",
                        "redis://db1",
                        "db1:6379",
                        "REDIS://db1:7000/0",
                        "db1:7000")
                .forEach((given, meant) ->
                        assertThat(of(given, Map.of()).address()).isEqualTo(meant));
        assertThat(of("rediss://ops:p%40ss:w+rd@db1:7000/", Map.of()))
                .isEqualTo(new Location("db1:7000", true, "ops", "p@ss:w+rd", Map.of()));
    }

    @Test
    void an_invalid_address_is_refused_without_being_quoted() {
        for (String given : List.of(
                "",
                "db1:x",
                "db1:70000",
                "db1:0",
                "http://db1:80",
                "redis://:secret@db1/3",
                "redis://:secret%@db1",
                "redis://:secret@db1:x")) {
            assertThatThrownBy(() -> of(given, Map.of()))
                    .as(given)
                    .isInstanceOf(UserError.class)
                    .hasMessageStartingWith("the address ")
                    .hasMessageNotContaining("secret");
        }
    }

    @Test
    void a_file_supplies_the_port_of_its_node_or_proxy() throws IOException {
        assertThat(inFile("bind 10.0.0.7 -::1\nport 7000").address()).isEqualTo("10.0.0.7:7000");
        assertThat(inFile("bind * -::*\nseeds db1:6479\nport 7001").address()).isEqualTo("127.0.0.1:7001");
        assertThat(inFile("cluster-members localhost:7001 localhost:7002\nnode-name localhost:7002")
                        .address())
                .isEqualTo("127.0.0.1:7002");
        Location secure = inFile("port 0\ntls-port 7003");
        assertThat(secure.address()).isEqualTo("127.0.0.1:7003");
        assertThat(secure.tls()).isTrue();
    }

    @Test
    void the_password_of_a_file_applies_only_without_other_credentials() throws IOException {
        Location file = inFile("requirepass of-the-file");

        assertThat(access(file, "-a", "").password()).isEqualTo("of-the-file");
        assertThat(access(file, "-a", "given").password()).isEqualTo("given");
        assertThat(access(file, "-a", "", "--user", "ops").password()).isEmpty();
    }

    private static ConnectOptions access(Location at, String... options) {
        return CommandLine.populateCommand(new AccessOptions(), options)
                .endpoint(at, false)
                .access();
    }
}
