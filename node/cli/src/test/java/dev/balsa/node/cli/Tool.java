package dev.balsa.node.cli;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.stream.Stream;

/** Runs the CLI in this process. */
public final class Tool {
    private Tool() {}

    /** Runs a command against the server on a local port and returns its output. */
    public static String at(int port, String... words) {
        return run(Stream.concat(Stream.of(words), Stream.of("--addr", "127.0.0.1:" + port))
                .toArray(String[]::new));
    }

    public static String run(String... words) {
        StringWriter output = new StringWriter();
        PrintWriter out = new PrintWriter(output, true);
        int _ = Balsa.commandLine().setOut(out).setErr(out).execute(words);
        return output.toString();
    }
}
