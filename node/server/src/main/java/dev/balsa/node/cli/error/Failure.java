package dev.balsa.node.cli.error;

import dev.balsa.node.client.IoErrors;
import dev.balsa.proxy.config.ConfigFile;
import dev.balsa.proxy.config.UserError;
import dev.balsa.raft.RaftStartException;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.channels.UnresolvedAddressException;
import java.nio.file.InvalidPathException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/**
 * What a command says when it fails: one sentence if the user can mend it, a trace if it is our fault. The command line
 * is never repeated, because passwords stand in it. Stateless.
 */
public final class Failure {
    /** A user's mistake; picocli ends with the same status. */
    private static final int MISTAKE = 2;

    /** What Java makes of bytes that are no text in the encoding it was started with. */
    private static final char UNREADABLE = '\uFFFD';

    private Failure() {}

    /** A command threw {@code e}; returns the exit status. */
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
        return e instanceof ConfigFile.ConfigException || e instanceof UserError ? MISTAKE : 1;
    }

    /** The words of a command line do not fit; returns the exit status. */
    public static int of(ParameterException e, String[] unusedArguments) {
        CommandLine line = e.getCommandLine();
        boolean first = line.getParent() == null;
        String what = String.valueOf(e.getMessage());
        if (e instanceof UnmatchedArgumentException unmatched) {
            String word = unmatched.getUnmatched().getFirst();
            what = word.startsWith("-") ? "unknown option " + optionName(word)
                    : first ? "there is no command '" + word + "'"
                    : "there are more words than '" + line.getCommandSpec().qualifiedName() + "' takes";
        }
        line.getErr().println("balsa: " + what + "; see 'balsa help" + (first ? "" : " " + line.getCommandName()) + "'");
        return MISTAKE;
    }

    /** What stands behind it may be a password: {@code --pas=secret}, {@code -psecret}. */
    private static String optionName(String word) {
        return word.startsWith("--") ? word.replaceFirst("=.*", "") : word.substring(0, Math.min(2, word.length()));
    }

    /** What is wrong with a command line before anybody looks at what it means; null: nothing. */
    public static @Nullable String unreadable(String... arguments) {
        String way = " in this machine's encoding (" + System.getProperty("sun.jnu.encoding")
                + "): start Balsa with LC_ALL=C.UTF-8, and give files names in UTF-8";
        if (System.getProperty("user.dir", "").indexOf(UNREADABLE) >= 0) {
            return "the name of this directory is no text" + way;
        }
        for (int i = 0; i < arguments.length; i++) {
            if (arguments[i].indexOf(UNREADABLE) >= 0) {
                return "word " + (i + 1) + " of the command line is no text" + way;
            }
        }
        return null;
    }

    /** What the user can mend; null: it is our fault. */
    static @Nullable String sentence(Throwable e) {
        Throwable cause = e.getCause();
        return switch (e) {
            case ConfigFile.ConfigException _, UserError _, RaftStartException _ -> e.getMessage();
            case UncheckedIOException _, ExecutionException _, CompletionException _ when cause != null ->
                    sentence(cause);
            case UnresolvedAddressException _ -> "an address is unknown to this machine";
            case InvalidPathException path -> "'" + path.getInput() + "' cannot be a file's name: " + path.getReason();
            case IOException io -> IoErrors.reason(io);
            default -> null;
        };
    }
}
