package dev.balsa.node.cli;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Static helpers that run Balsa in a separate process, with the flags that {@code up} gives its nodes. */
public final class LocalProcess {
    private LocalProcess() {}

    /**
     * Returns a builder for the process.
     *
     * @param log the file to which its output is appended
     * @param more additional JVM flags
     */
    public static ProcessBuilder balsa(Path log, List<String> more, List<String> arguments) {
        List<String> command = new ArrayList<>(JvmFlags.command(arguments, false));
        command.addAll(command.indexOf("-cp"), more);
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
    }
}
