package dev.balsa.node.cli;

import dev.balsa.node.cli.error.Failure;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Starts the server commands without picocli, which would take a third of the startup time. Their arguments are a file
 * and directives, which picocli does not parse anyway. Stateless.
 */
final class QuickStart {
    @FunctionalInterface
    interface Serving {
        /** Returns the exit status after the server has stopped. */
        int run(List<String> words) throws Exception;
    }

    private static final Map<String, Serving> COMMANDS =
            Map.of("server", ServerCommand::run, "node", NodeCommand::run, "proxy", ProxyCommand::run);

    private QuickStart() {}

    /** Runs a server command and returns its exit status, or returns null if picocli must parse the arguments. */
    static @Nullable Integer run(String... arguments) {
        Serving command = arguments.length == 0 ? null : COMMANDS.get(arguments[0]);
        List<String> words = List.of(arguments).subList(Math.min(1, arguments.length), arguments.length);
        if (command == null
                || words.stream().anyMatch(QuickStart::isForParser)
                || !words.isEmpty() && words.getFirst().startsWith("@")) {
            return null;
        }
        try {
            return command.run(words);
        } catch (Exception e) {
            return Failure.of(e, arguments[0], new PrintWriter(System.err, true, System.err.charset()));
        }
    }

    /**
     * Picocli handles help and the end-of-options marker. An argument file is recognized only as the first argument; a
     * later one may be a password.
     */
    private static boolean isForParser(String word) {
        return word.equals("-h") || word.equals("--help") || word.equals("--");
    }
}
