package dev.balsa.node.cli;

import dev.balsa.node.cli.error.Failure;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Starts what serves without the parser of the command line, which would take a third of the time until a node answers.
 * The words of such commands are a file and directives, and none of its business. Stateless.
 */
final class QuickStart {
    /** A command that serves. */
    @FunctionalInterface
    interface Serving {
        /** Returns the exit status when it was told to stop. */
        int run(List<String> words) throws Exception;
    }

    private static final Map<String, Serving> COMMANDS =
            Map.of("server", ServerCommand::run, "node", NodeCommand::run, "proxy", ProxyCommand::run);

    private QuickStart() {}

    /** Runs a command that serves. @return its exit status; null: the words are for the parser */
    static @Nullable Integer run(String... arguments) {
        Serving command = arguments.length == 0 ? null : COMMANDS.get(arguments[0]);
        List<String> words = List.of(arguments).subList(Math.min(1, arguments.length), arguments.length);
        if (command == null || words.stream().anyMatch(QuickStart::isForParser)
                || !words.isEmpty() && words.getFirst().startsWith("@")) {
            return null;
        }
        try {
            return command.run(words);
        } catch (Exception e) {
            return Failure.of(e, arguments[0], new PrintWriter(System.err, true, System.err.charset()));
        }
    }

    /** It shows the help, and knows where options end. A file of arguments comes first: later it may be a password. */
    private static boolean isForParser(String word) {
        return word.equals("-h") || word.equals("--help") || word.equals("--");
    }
}
