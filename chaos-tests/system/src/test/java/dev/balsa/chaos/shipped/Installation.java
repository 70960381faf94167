package dev.balsa.chaos.shipped;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.chaos.testkit.Until;
import dev.balsa.testkit.Ports;
import dev.balsa.testkit.Prerequisites;
import dev.balsa.testkit.RawClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** An unpacked tar. Its programs run with an empty environment and no programs on {@code PATH}. */
final class Installation {
    private final Path root;
    private final Path tar;

    private Installation(Path root, Path tar) {
        this.root = root;
        this.tar = tar;
    }

    /** Packages the current build in {@code work} and unpacks it in {@code root}. */
    static Installation build(Path work, Path root) throws IOException, InterruptedException {
        List<String> build = List.of(
                Prerequisites.program("bash"),
                "../../deploy/package/build",
                "tar",
                "--out=" + work,
                "--jdk=" + System.getProperty("java.home"));
        // The installer takes the whole standard output as a path, also if the runtime has yet to be linked.
        Process process = new ProcessBuilder(build)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        Path tar = Path.of(process.inputReader().readAllAsString().strip());
        assertThat(process.waitFor()).isZero();
        assertThat(tar).isRegularFile();
        Files.createDirectories(root.resolve("path"));
        succeed(new ProcessBuilder("tar", "-xzf", tar.toString(), "-C", root.toString()));
        return new Installation(root, Files.move(tar, root.resolve("balsa.tar.gz")));
    }

    Path tar() {
        return tar;
    }

    Path home() {
        return root.resolve("balsa");
    }

    ProcessBuilder command(Map<String, String> environment, String... arguments) {
        ProcessBuilder builder = new ProcessBuilder(home().resolve("bin/balsa").toString());
        builder.command().addAll(List.of(arguments));
        builder.environment().clear();
        builder.environment().put("PATH", root.resolve("path").toString());
        builder.environment().put("BALSA_JAVA_OPTS", "-XX:TieredStopAtLevel=1");
        builder.environment().putAll(environment);
        return builder.directory(root.toFile()).redirectErrorStream(true);
    }

    /** Runs a subcommand that must succeed, and returns its output. */
    String run(Map<String, String> environment, String... arguments) throws IOException, InterruptedException {
        return succeed(command(environment, arguments));
    }

    private static String succeed(ProcessBuilder builder) throws IOException, InterruptedException {
        Process process = builder.redirectErrorStream(true).start();
        String output = process.inputReader().readAllAsString();
        assertThat(process.waitFor()).as("%s: %s", builder.command(), output).isZero();
        return output;
    }

    /** Starts a standalone server and waits until it serves. */
    Server serve(Path directory, Map<String, String> environment, String... directives) throws IOException {
        int port = Ports.free();
        Path log = Files.createDirectories(directory).resolve("server.log");
        ProcessBuilder builder = command(
                environment,
                "server",
                "--bind",
                "127.0.0.1",
                "--port",
                "" + port,
                "--dir",
                directory.resolve("data").toString());
        builder.command().addAll(List.of(directives));
        Server server = new Server(builder.redirectOutput(log.toFile()).start(), port, log);
        await().atMost(Until.TIMEOUT)
                .ignoreExceptions()
                .until(() ->
                        !server.process().isAlive() || server.call("DBSIZE").startsWith(":"));
        assertThat(server.process().isAlive()).as(server.output()).isTrue();
        return server;
    }

    /** A running server. Closing kills it. */
    record Server(Process process, int port, Path log) implements AutoCloseable {
        String address() {
            return "127.0.0.1:" + port;
        }

        String call(String line) throws IOException {
            try (RawClient client = new RawClient(port)) {
                return client.call(line);
            }
        }

        String output() throws IOException {
            return Files.readString(log);
        }

        @Override
        public void close() throws IOException {
            process.destroyForcibly().onExit().join();
            assertThat(output()).doesNotContain("NoClassDefFoundError", "UnsatisfiedLinkError");
        }
    }
}
