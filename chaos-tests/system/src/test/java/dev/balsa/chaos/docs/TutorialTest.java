package dev.balsa.chaos.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.chaos.clients.NodePackages;
import dev.balsa.chaos.testkit.Cli;
import dev.balsa.testkit.GeneratedPage;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.Prerequisites;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the commands of the tutorial on free ports and compares their standard output with the page. The output of
 * clients must be exact. In the output of {@code ./balsa}, numbers, IDs, paths and spacing may differ, and a line
 * {@code ...} stands for any lines.
 */
@Integration
class TutorialTest {
    private static final Pattern BLOCK = Pattern.compile("(?s)(?:as `([\\w.]+)`[^\n]*\n\n)?```(\\w*)\n(.*?)```");
    private static final Pattern STEP = Pattern.compile("(?m)^\\$ (.*)\n((?:(?!\\$ ).*\n)*)");
    private static final Pattern PORT = Pattern.compile("\\b1?6[345][78]\\d\\b");
    private static final Pattern JEDIS_JAR =
            Pattern.compile("(jedis|commons-pool2|gson|json-\\d|redis-authx|slf4j-api).*");
    private static final int FIRST_PORT = 6379;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private final Deque<Process> servers = new ArrayDeque<>();
    private final int port = Cli.portForUp(4);

    @Test
    void the_commands_print_what_the_tutorial_shows() throws Exception {
        installPrograms();
        String page = PORT.matcher(Files.readString(GeneratedPage.root().resolve("docs/start/tutorial.md")))
                .replaceAll(found -> Integer.toString(Integer.parseInt(found.group()) - FIRST_PORT + port));
        int steps = 0;
        for (Matcher block = BLOCK.matcher(page); block.find(); ) {
            if (block.group(1) != null) {
                Files.writeString(directory.resolve(block.group(1)), block.group(3));
            }
            for (Matcher step = STEP.matcher(block.group(3)); step.find(); steps++) {
                check(step.group(1), step.group(2));
            }
        }
        assertThat((long) steps)
                .isPositive()
                .isEqualTo(page.lines().filter(line -> line.startsWith("$ ")).count());
    }

    private void installPrograms() throws Exception {
        Prerequisites.program("redis-cli");
        NodePackages.install();
        Files.createSymbolicLink(
                directory.resolve("balsa"), GeneratedPage.root().resolve("balsa"));
        Files.createSymbolicLink(
                directory.resolve("node_modules"),
                Path.of(NodePackages.program("node_modules")).toAbsolutePath());
        Path lib = Files.createDirectory(directory.resolve("lib"));
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            Path jar = Path.of(entry);
            if (JEDIS_JAR.matcher(String.valueOf(jar.getFileName())).matches()) {
                Files.createSymbolicLink(lib.resolve(jar.getFileName()), jar);
            }
        }
    }

    private void check(String command, String expected) throws Exception {
        if (command.matches("(BALSA_.* )?\\./balsa (up|node) .*")) {
            Path output = Files.createTempFile(directory, "server", ".out");
            servers.push(start("exec env " + command, output));
            await().atMost(TIMEOUT).untilAsserted(() -> matches(command, Files.readString(output), expected));
        } else if (command.startsWith("./balsa status")) {
            // The cluster needs some time to reach the state that the page shows.
            await().atMost(TIMEOUT).untilAsserted(() -> matches(command, run(command), expected));
        } else if (command.startsWith("./balsa")) {
            matches(command, run(command), expected);
        } else {
            assertThat(run(command)).as(command).isEqualTo(expected);
        }
    }

    private static void matches(String command, String output, String expected) {
        String regex = normalized(expected).stream()
                .map(line -> line.equals("...") ? "(?s:.*)" : Pattern.quote(line) + "\n")
                .collect(Collectors.joining());
        assertThat(String.join("\n", normalized(output)) + "\n")
                .as("%s%n%s", command, output)
                .matches(regex);
    }

    private static List<String> normalized(String output) {
        // Lines with a timestamp or only a size report progress, which depends on the speed of the machine.
        return output.lines()
                .filter(line -> !line.matches("\\d\\d:\\d\\d[:. ].*| +[\\d.,]+ (bytes|[kKMG]i?B)"))
                .map(line -> line.replaceAll("(?<!\\S)/\\S+", "PATH")
                        .replaceAll("\\b[0-9a-f]{8}\\b|[^\\s,(]*\\d[^\\s,)]*", "N")
                        .replaceAll(" +", " ")
                        .strip())
                .toList();
    }

    private String run(String command) throws Exception {
        Path output = Files.createTempFile(directory, "command", ".out");
        Process process = start(command, output);
        try {
            assertThat(process.waitFor(TIMEOUT)).as(command).isTrue();
            assertThat(process.exitValue())
                    .as("%s%n%s", command, Files.readString(output))
                    .isZero();
            return Files.readString(output);
        } finally {
            process.destroyForcibly();
        }
    }

    /** Starts a command. redis-cli formats replies as it does in a terminal, unless its output goes into a pipe. */
    private Process start(String command, Path output) throws IOException {
        String line = command.replaceFirst("^redis-cli", "redis-cli --no-raw");
        ProcessBuilder builder = new ProcessBuilder("bash", "-c", line)
                .directory(directory.toFile())
                .redirectOutput(output.toFile())
                .redirectError(Path.of(output + ".errors").toFile());
        // Debian's Python has the redis package.
        builder.environment()
                .put(
                        "PATH",
                        Path.of(System.getProperty("java.home"), "bin")
                                + File.pathSeparator
                                + (command.startsWith("python3") ? "/usr/bin" : System.getenv("PATH")));
        return builder.start();
    }

    @AfterEach
    void stop() throws InterruptedException {
        for (Process server : servers) {
            server.destroy();
            if (!server.waitFor(30, TimeUnit.SECONDS)) {
                server.descendants().forEach(ProcessHandle::destroyForcibly);
                server.destroyForcibly();
            }
        }
    }
}
