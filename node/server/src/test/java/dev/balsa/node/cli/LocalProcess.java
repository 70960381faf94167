package dev.balsa.node.cli;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Balsa in a process of its own, with the flags that {@code up} gives its nodes. Functions. */
public final class LocalProcess {
    private LocalProcess() {}

    /**
     * Not started yet.
     *
     * @param log what it says is added there
     * @param more flags of the JVM
     */
    public static ProcessBuilder balsa(Path log, List<String> more, List<String> arguments) {
        List<String> command = new ArrayList<>(JvmFlags.command(arguments, false));
        command.addAll(command.indexOf("-cp"), more);
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
    }
}
