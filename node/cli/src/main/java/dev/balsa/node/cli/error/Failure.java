package dev.balsa.node.cli.error;

import dev.balsa.node.bootstrap.FencedError;
import dev.balsa.node.client.IoErrors;
import dev.balsa.proto.error.UserError;
import dev.balsa.proxy.config.ConfigFile;
import dev.balsa.raft.RaftStartException;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.channels.UnresolvedAddressException;
import java.nio.file.InvalidPathException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/**
 * Reports the failure of a command: one sentence for an error that the user can fix, a stack trace for a bug. The
 * command line is never echoed, because it may contain passwords. Stateless.
 */
public final class Failure {
    /** The exit status for a user error; picocli uses the same. */
    private static final int MISTAKE = 2;
    /** The service unit does not restart a node after this status. */
    private static final int FENCED = 3;

    /** The replacement character, which Java substitutes for bytes that are invalid in the platform encoding. */
    private static final char UNREADABLE = '\uFFFD';

    private Failure() {}

    /** Reports an exception thrown by a command, and returns the exit status. */
    public static int of(Exception e, CommandLine line, ParseResult unusedParsed) {
        return of(e, line.getCommandName(), line.getErr());
    }

    /** As {@link #of(Exception, CommandLine, ParseResult)}. */
    public static int of(Exception e, String command, PrintWriter err) {
        String sentence = sentence(e);
        if (sentence == null) {
            err.println("balsa: " + command + " failed");
            e.printStackTrace(err);
            return 1;
        }
        err.println("balsa: " + sentence);
        if (e instanceof FencedError) {
            return FENCED;
        }
        return e instanceof ConfigFile.ConfigException || e instanceof UserError ? MISTAKE : 1;
    }

    /** Reports an invalid command line, and returns the exit status. */
    public static int of(ParameterException e, String[] unusedArguments) {
        CommandLine line = e.getCommandLine();
        CommandSpec command = line.getCommandSpec();
        String what = Objects.requireNonNullElse(
                Typos.misspelledSubcommand(command),
                e instanceof UnmatchedArgumentException unmatched
                        ? unmatched(command, unmatched.getUnmatched())
                        : String.valueOf(e.getMessage()));
        CommandLine parent = line.getParent();
        String help = parent == null
                ? "balsa help"
                : parent.getParent() == null ? "balsa help " + command.name() : command.qualifiedName() + " --help";
        line.getErr().println("balsa: " + what + "; see '" + help + "'");
        return MISTAKE;
    }

    private static String unmatched(CommandSpec command, List<String> words) {
        String word = words.getFirst();
        if (word.startsWith("-")) {
            return Typos.unknownOption(command, optionName(word));
        }
        // A surplus argument of any other command may be a password.
        return !command.subcommands().isEmpty()
                        && command.positionalParameters().isEmpty()
                ? Typos.unknownCommand(command, word)
                : "too many arguments for '" + command.qualifiedName() + "'";
    }

    /** Strips the option's value, which may be a password: {@code --pas=secret}, {@code -psecret}. */
    private static String optionName(String word) {
        return word.startsWith("--") ? word.replaceFirst("=.*", "") : word.substring(0, Math.min(2, word.length()));
    }

    /** Returns an error message if an argument or the working directory cannot be decoded, otherwise null. */
    public static @Nullable String unreadable(String... arguments) {
        String remedy = " in this machine's encoding (" + System.getProperty("sun.jnu.encoding")
                + "): start Balsa with LC_ALL=C.UTF-8, and use UTF-8 file names";
        if (System.getProperty("user.dir", "").indexOf(UNREADABLE) >= 0) {
            return "the name of the working directory is invalid" + remedy;
        }
        for (int i = 0; i < arguments.length; i++) {
            if (arguments[i].indexOf(UNREADABLE) >= 0) {
                return "argument " + (i + 1) + " of the command line is invalid" + remedy;
            }
        }
        return null;
    }

    /** Returns the message for an error that the user can fix, or null for a bug. */
    static @Nullable String sentence(Throwable e) {
        Throwable cause = e.getCause();
        return switch (e) {
            case ConfigFile.ConfigException _, UserError _, RaftStartException _ -> e.getMessage();
            case UncheckedIOException _, ExecutionException _, CompletionException _
            when cause != null -> sentence(cause);
            case UnresolvedAddressException _ -> "a host name cannot be resolved";
            case InvalidPathException path -> "'" + path.getInput() + "' is not a valid file name: " + path.getReason();
            case IOException io -> IoErrors.reason(io);
            default -> null;
        };
    }
}
