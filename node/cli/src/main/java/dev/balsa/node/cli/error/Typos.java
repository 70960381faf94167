package dev.balsa.node.cli.error;

import dev.balsa.node.config.Spelling;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/** Describes an unknown command or option, and suggests the intended one. Stateless. */
public final class Typos {
    /** Two changes cover a transposition. */
    private static final int CHANGES_MAX = 2;

    private static final List<String> ADDING = List.of("add", "add-node", "join", "meet");

    private Typos() {}

    /** @throws ParameterException if the argument of a command resembles one of its subcommands */
    public static void rejectMisspelledSubcommand(CommandSpec command) {
        String typo = misspelledSubcommand(command);
        if (typo != null) {
            throw new ParameterException(command.commandLine(), typo);
        }
    }

    /** Describes the argument of a command if it resembles a subcommand; otherwise returns null. */
    static @Nullable String misspelledSubcommand(CommandSpec command) {
        return command.positionalParameters().stream()
                .flatMap(parameter -> parameter.stringValues().stream())
                .filter(word -> !nearest(word, command.subcommands().keySet()).isEmpty())
                .findFirst()
                .map(word -> unknownCommand(command, word))
                .orElse(null);
    }

    static String unknownCommand(CommandSpec parent, String word) {
        String prefix = parent.qualifiedName() + " ";
        String unknown = "unknown command '"
                + (prefix + word).substring(parent.root().name().length() + 1) + "'";
        if (parent.name().equals("cluster") && ADDING.contains(word)) {
            return unknown + " (to add a node, start it with 'balsa node --join HOST:PORT')";
        }
        String similar = nearest(word, parent.subcommands().keySet());
        // The same name at another level is a better guess than a similar name.
        String meant = all(parent.root())
                .filter(command -> command.name().equals(word))
                .findFirst()
                .map(CommandSpec::qualifiedName)
                .orElse(similar.isEmpty() ? "" : prefix + similar);
        return unknown + suggestion(meant);
    }

    static String unknownOption(CommandSpec command, String name) {
        // Every short option resembles every other.
        return "unknown option " + name
                + (name.startsWith("--")
                        ? suggestion(nearest(
                                name,
                                command.optionsMap().keySet().stream()
                                        .filter(option -> option.startsWith("--"))
                                        .toList()))
                        : "");
    }

    private static Stream<CommandSpec> all(CommandSpec command) {
        return command.subcommands().values().stream()
                .map(CommandLine::getCommandSpec)
                .flatMap(each -> Stream.concat(Stream.of(each), all(each)));
    }

    private static String nearest(String word, Collection<String> names) {
        String similar = Spelling.nearest(word, names, Math.min(CHANGES_MAX, word.length() / 2));
        return !similar.isEmpty() || word.length() <= CHANGES_MAX
                ? similar
                : names.stream()
                        .filter(name -> name.startsWith(word))
                        .findFirst()
                        .orElse("");
    }

    private static String suggestion(String meant) {
        return meant.isEmpty() ? "" : " (did you mean '" + meant + "'?)";
    }
}
