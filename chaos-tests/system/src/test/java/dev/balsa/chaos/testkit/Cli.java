package dev.balsa.chaos.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.balsa.chaos.cluster.JavaCommand;
import dev.balsa.chaos.cluster.NodeProcess;
import dev.balsa.node.cli.Balsa;
import dev.balsa.testkit.Ports;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Static helpers that run CLI commands. */
public final class Cli {
    private Cli() {}

    /** Runs a command in this process and returns its output. */
    public static String balsa(String... words) {
        return run(words).output;
    }

    public record Result(int status, String output) {}

    /** Like {@link #balsa}, with the exit status. */
    public static Result run(String... words) {
        StringWriter printed = new StringWriter();
        PrintWriter out = new PrintWriter(printed, true);
        int status = Balsa.commandLine().setOut(out).setErr(out).execute(words);
        return new Result(status, printed.toString());
    }

    /** Retries {@code balsa cluster …} against a running node until it succeeds, and returns its output. */
    public static String cluster(NodeProcess asked, String... words) {
        StringWriter printed = new StringWriter();
        List<String> line = new ArrayList<>(List.of("cluster"));
        line.addAll(List.of(words));
        line.addAll(List.of("--addr", asked.ports().clusterAddress()));
        await().atMost(Until.TIMEOUT).untilAsserted(() -> {
            printed.getBuffer().setLength(0);
            PrintWriter out = new PrintWriter(printed, true);
            int status = Balsa.commandLine().setOut(out).setErr(out).execute(line.toArray(String[]::new));
            assertThat(status).as(printed.toString()).isZero();
        });
        return printed.toString();
    }

    /**
     * Starts a command as a separate process, which can be killed.
     *
     * @param log the file to which its output is appended
     */
    public static Process start(Path log, List<String> jvmOptions, String... words) throws IOException {
        List<String> command = JavaCommand.balsa(jvmOptions);
        command.addAll(List.of(words));
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start();
    }

    /** Returns a value for {@code balsa up --port} at which the ports of the proxy and of that many nodes are free. */
    public static int portForUp(int nodes) {
        return Ports.free(IntStream.of(0, 100, 200, 10_000)
                .flatMap(distance -> IntStream.rangeClosed(distance, distance + nodes))
                .toArray());
    }
}
