package dev.balsa.node.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.balsa.node.config.Directives;
import dev.balsa.proxy.config.ConfigFile;
import dev.balsa.proxy.config.Directive;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the {@code balsa} script with a fake java that prints its arguments. File names appear only in shell scripts,
 * because this process may be unable to encode them.
 */
class LauncherTest {
    private static final Path SHELL = Path.of("/bin/sh");

    /** Creates an installation in the new directory $at. */
    private static final String INSTALL = """
            mkdir -p "$at/node/target/lib" jdk/bin
            cp launcher "$at/balsa"
            : > "$at/node/target/balsa-node-1.jar"
            printf 'JAVA_VERSION="25.0.1"\\n' > jdk/release
            printf '#!/bin/sh\\necho "locale $LC_ALL"\\necho "stops threads by $_JAVA_SR_SIGNUM"\\n' > jdk/bin/java
            echo 'for word; do echo "<$word>"; case $word in *Output=*) : > "${word#*=}";; esac; done' >> jdk/bin/java
            chmod +x jdk/bin/java "$at/balsa"
            """;

    @TempDir
    private Path directory;

    @BeforeEach
    void copyLauncher() throws IOException {
        assumeTrue(Files.isExecutable(SHELL));
        Path root = Path.of("").toAbsolutePath();
        while (!Files.exists(root.resolve("balsa"))) {
            root = Objects.requireNonNull(root.getParent());
        }
        Files.copy(root.resolve("balsa"), directory.resolve("launcher"));
    }

    private String shell(Map<String, String> environment, String script) throws Exception {
        Path file = Files.writeString(directory.resolve("script"), script);
        ProcessBuilder builder = new ProcessBuilder(SHELL.toString(), file.toString())
                .directory(directory.toFile())
                .redirectErrorStream(true);
        builder.environment().keySet().removeAll(List.of("LC_ALL", "LC_CTYPE", "LANG", "HOME", "BALSA_JAVA_OPTS"));
        builder.environment().put("BALSA_JAVA_HOME", directory.resolve("jdk").toString());
        builder.environment().putAll(environment);
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        process.waitFor();
        return output;
    }

    @Test
    void names_with_blanks_and_umlauts_work_where_no_language_is_set() throws Exception {
        for (Map<String, String> locale : List.of(Map.<String, String>of(), Map.of("LC_ALL", "C"))) {
            assertThat(shell(locale, "at='my büro'\n" + INSTALL + "\"$at/balsa\" server --dir 'my büro/data'"))
                    .contains(
                            "locale C.UTF-8\n",
                            "<dev.balsa.node.cli.Balsa>\n<server>\n<--dir>\n<my büro/data>\n",
                            "/my büro/node/target/balsa-node-1.jar:");
        }
    }

    @Test
    void system_errors_are_not_translated() throws Exception {
        assertThat(shell(Map.of("LANGUAGE", "de"), "at=balsa-1\n" + INSTALL + "echo env >jdk/bin/java; $at/balsa node"))
                .contains("LANGUAGE=C\n");
    }

    @Test
    void secrets_reach_the_program_but_not_the_process_list() throws Exception {
        List<List<String>> lines = new ArrayList<>(List.of(
                List.of("server", "--user", "app", "on", ">hunter2", "~*", "", "--port", "7000"),
                List.of("server", "--rename-command", "CONFIG", "hunter2"),
                List.of("proxy", "--RequirePass", "--hunter2 $HOME * \"x\""),
                List.of("up", "--", "--requirepass", "hunter2"),
                List.of("status", "-a", "hunter2"),
                List.of("status", "-ahunter2"),
                List.of("status", "--password=hunter2"),
                List.of("status", "rediss://app:hunter2@db1:6379")));
        Directives.all().stream()
                .map(Directive::name)
                .filter(ConfigFile::isSecret)
                .forEach(name -> lines.add(List.of("node", "--" + name, "hunter2")));
        shell(Map.of(), "at=balsa-1\n" + INSTALL + "echo 'env | grep ^_BALSA_' >>jdk/bin/java");
        for (List<String> line : lines) {
            List<String> output = shell(Map.of(), "balsa-1/balsa '" + String.join("' '", line) + "'")
                    .lines()
                    .dropWhile(word -> !word.equals("<dev.balsa.node.cli.Balsa>"))
                    .skip(1)
                    .toList();
            String[] visible = output.stream()
                    .filter(word -> word.startsWith("<"))
                    .map(word -> word.substring(1, word.length() - 1))
                    .toArray(String[]::new);
            Map<String, String> environment = output.stream()
                    .filter(word -> word.startsWith("_BALSA_"))
                    .map(variable -> variable.split("=", 2))
                    .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
            assertThat(visible).startsWith(line.getFirst()).noneMatch(word -> word.contains("hunter2"));
            assertThat(HiddenArguments.restore(visible, environment)).containsExactlyElementsOf(line);
        }
    }

    @Test
    void links_and_cdpath_lead_to_the_same_place() throws Exception {
        assertThat(shell(
                        Map.of("CDPATH", "elsewhere:."),
                        "at='my place'\n" + INSTALL
                                + "mkdir -p elsewhere/links links && ln -s '../my place/balsa' links/b && ln -s b links/balsa\n"
                                + "links/balsa help"))
                .contains("/my place/node/target/balsa-node-1.jar:")
                .contains("<help>");
    }

    @Test
    void a_place_that_java_cannot_name_is_refused_with_a_reason() throws Exception {
        assertThat(shell(Map.of(), "at='a:b'\n" + INSTALL + "\"$at/balsa\" help"))
                .contains("takes a colon");
        assertThat(shell(Map.of(), "at=$(printf 'b\\374ro')\n" + INSTALL + "\"$at/balsa\" help"))
                .contains("not valid UTF-8");
    }

    @Test
    void the_flight_recorder_has_a_signal_that_jraft_does_not_take() throws Exception {
        assumeTrue(Files.exists(Path.of("/proc/self")));
        assertThat(shell(Map.of(), "at=balsa-1\n" + INSTALL + "\"$at/balsa\" server"))
                .contains("stops threads by 45\n");
    }

    @Test
    void an_archive_of_classes_that_is_not_whole_is_found_out() throws Exception {
        assertThat(shell(Map.of(), "at=balsa-1\n" + INSTALL + "\"$at/balsa\" server"))
                .contains("/node/target/server.jsa>\n", "<-XX:+VerifySharedSpaces>\n");
    }

    @ParameterizedTest
    @CsvSource({
        "server, BALSA_JAVA_OPTS, -Xmx2g -javaagent:metrics.jar=9404",
        "up, JAVA_TOOL_OPTIONS, -agentpath:profiler.so",
        "status, JDK_JAVA_OPTIONS, -agentlib:jdwp=server=y",
        "proxy, _JAVA_OPTIONS, -Xrunjdwp:server=y"
    })
    void a_process_with_an_agent_creates_no_archive(String command, String variable, String options) throws Exception {
        assertThat(shell(
                        Map.of(variable, options),
                        "at=balsa-1\n" + INSTALL + "flags=$at/node/target/classes/dev/balsa/node/cli\n"
                                + "mkdir -p $flags && : >$flags/server.flags && $at/balsa " + command))
                .contains("<dev.balsa.node.cli.Balsa>\n<" + command + ">")
                .containsSubsequence(
                        "<-XX:SharedArchiveFile=", "<-XX:+AutoCreateSharedArchive>", "<-XX:-AutoCreateSharedArchive>");
    }

    @Test
    void a_rebuild_is_requested_until_any_jar_is_newer_than_the_sources() throws Exception {
        String edited = "at=balsa-1\n" + INSTALL + """
                mkdir -p $at/node/server/src/main
                touch -d '1 hour ago' $at/node/server/src/main/Edited.java
                touch -d '2 hours ago' $at/node/target/balsa-node-1.jar $at/node/target/lib/balsa-engine-1.jar
                """;
        assertThat(shell(Map.of(), edited + "$at/balsa help")).contains("the sources are newer", "<help>");
        assertThat(shell(Map.of(), edited + "touch $at/node/target/lib/balsa-engine-1.jar; $at/balsa help"))
                .contains("<help>")
                .doesNotContain("the sources are newer");
    }

    @Test
    void an_archive_of_another_build_goes() throws Exception {
        String archives = "at=balsa-1\n" + INSTALL + "cd $at/node/target && touch -d '1 hour ago' balsa-node-1.jar && "
                + "touch server.jsa tool.jsa && touch -d '2 hours ago' node.jsa && cd - >/dev/null && ";
        assertThat(shell(Map.of(), archives + "\"$at/balsa\" server; ls $at/node/target"))
                .contains("\nserver.jsa\ntool.jsa")
                .doesNotContain("\nnode.jsa");
        assertThat(shell(
                        Map.of(),
                        "at=balsa-2\n" + INSTALL + "mv jdk $at/runtime && mkdir $at/lib $at/cache\n"
                                + ": > $at/lib/balsa-node-2.jar; echo 2 >$at/version; cd $at/cache\n"
                                + "touch server-1.jsa node-2.jsa; cd - >/dev/null\n"
                                + "\"$at/balsa\" server; ls $at/cache"))
                .contains("/balsa-2/cache/server-2.jsa>", "\nnode-2.jsa")
                .doesNotContain("\nserver-1.jsa");
    }

    @Test
    void servers_use_the_training_cache_of_their_build() throws Exception {
        assertThat(shell(
                        Map.of(),
                        "at=balsa-1\n" + INSTALL + "\"$at/balsa\" train; \"$at/balsa\" node; ls $at/node/target"))
                .contains("<-XX:AOTCache=", "/node/target/server.aot>\n<-XX:+VerifySharedSpaces>\n", "\nserver.aot\n")
                .doesNotContain(".jsa", ".log");
        assertThat(shell(
                        Map.of(),
                        "at=balsa-2\n" + INSTALL + "touch -d '1 hour ago' $at/node/target/server.aot\n"
                                + "\"$at/balsa\" node; ls $at/node/target"))
                .contains("server.jsa>")
                .doesNotContain("server.aot");
    }

    @Test
    void a_package_runs_on_the_runtime_beside_it_and_asks_for_no_java() throws Exception {
        assertThat(shell(
                        Map.of("BALSA_JAVA_HOME", "/nowhere"),
                        "at=balsa-1\n" + INSTALL
                                + "mv jdk \"$at/runtime\" && mkdir \"$at/lib\" && : > \"$at/lib/balsa-node-2.jar\"\n"
                                + "PATH= \"$at/balsa\" server --port 1\n"))
                .contains("/balsa-1/lib/server.flags>", "/balsa-1/lib/balsa-node-2.jar:", "<server>\n<--port>\n<1>\n");
    }

    /** Creates a package of version 2 in the directory balsa, with the link bin/balsa. */
    private static final String PACKAGE = "at=balsa\n" + INSTALL + """
            mv jdk balsa/runtime && mkdir balsa/lib balsa/bin balsa/cache && ln -s ../balsa balsa/bin/balsa
            : > balsa/lib/balsa-node-2.jar && echo 2 > balsa/version
            """;

    @Test
    void a_package_needs_only_shell_builtins() throws Exception {
        assertThat(shell(Map.of(), PACKAGE + ": > balsa/cache/server-2.aot; PATH= balsa/bin/balsa server"))
                .contains("/balsa/lib/server.flags>", "<-XX:+AOTCompileEagerly>", "<-Dbalsa.version=2>")
                .doesNotContain("not found");
    }

    @Test
    void only_the_tools_that_process_data_get_the_optimizing_compiler() throws Exception {
        assertThat(shell(Map.of(), PACKAGE + "balsa/bin/balsa status; balsa/bin/balsa restore"))
                .containsOnlyOnce("TieredStopAtLevel")
                .containsSubsequence("<status>", "tool.flags>\n<-XX:TieredStopAtLevel=4>", "<restore>");
    }

    @Test
    void an_unknown_link_is_refused_with_a_remedy_if_readlink_is_missing() throws Exception {
        assertThat(shell(Map.of(), PACKAGE + "ln -s balsa/balsa link; PATH= ./link server; echo status $?"))
                .contains("add readlink to PATH", "status 1")
                .doesNotContain("<server>");
    }
}
