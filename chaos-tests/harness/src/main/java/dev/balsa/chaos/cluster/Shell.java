package dev.balsa.chaos.cluster;

import java.io.IOException;
import java.nio.charset.StandardCharsets;

/** Runs external programs. Stateless. */
final class Shell {
    private Shell() {}

    /** The exit status and output of a program. */
    record Ended(int status, String printed) {}

    /** Runs a program to completion, and throws an exception with its output if it fails. */
    static void run(String... command) throws IOException {
        Ended ended = end(command);
        if (ended.status() != 0) {
            throw new IOException(String.join(" ", command) + ": " + ended.printed());
        }
    }

    /** Runs a program to completion and returns the result, whatever the exit status. */
    static Ended end(String... command) throws IOException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Ended(process.onExit().join().exitValue(), printed.strip());
    }
}
