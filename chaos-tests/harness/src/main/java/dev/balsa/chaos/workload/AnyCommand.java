package dev.balsa.chaos.workload;

import dev.balsa.chaos.check.Answers;
import dev.balsa.chaos.client.Client;
import dev.balsa.chaos.client.Refused;
import dev.balsa.chaos.history.Value;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.util.List;
import java.util.regex.Pattern;

/** Sends arbitrary commands, whose only requirement is that they get a reply. Stateless. */
final class AnyCommand {
    /** The prefixes of errors that mean that the command was not executed. */
    private static final List<String> UNSERVED =
            List.of("CLUSTERDOWN", "TRYAGAIN", "MISCONF", "LOADING", "OOM ", "BUSY ");

    /** The error of a script that Balsa has stopped names no line, unlike an error that the script has raised. */
    private static final Pattern STOPPED = Pattern.compile(".* script: \\p{XDigit}{40}");

    private static final int SHOWN_MAX = 400;

    private AnyCommand() {}

    /**
     * @return the reply; an ordinary error counts as a valid reply and yields nil
     * @throws Refused if the command was not executed, or was a script that has been rolled back
     */
    static Value send(Client client, String... command) throws IOException, Refused {
        try {
            return checked(client, client.write(command), command);
        } catch (Refused refused) {
            if (isUnserved(refused)) {
                throw refused;
            }
            checkInternal(client, refused.reason(), command);
            if (isRolledBack(refused.reason())) {
                throw new Refused("");
            }
            return Value.nil();
        } catch (SocketTimeoutException late) {
            throw unanswered(late, command);
        }
    }

    static boolean isUnserved(Refused refused) {
        return UNSERVED.stream().anyMatch(refused.reason()::startsWith);
    }

    static boolean isRolledBack(String error) {
        return STOPPED.matcher(error).matches();
    }

    /** Checks for internal errors inside an array, as returned by EXEC and scripts. */
    static Value checked(Client client, Value reply, String... command) throws IOException {
        if (reply instanceof Value.Text(String text) && text.startsWith("\0-")) {
            checkInternal(client, text.substring(2), command);
        }
        if (reply instanceof Value.Vector(List<Value> items)) {
            for (Value item : items) {
                checked(client, item, command);
            }
        }
        return reply;
    }

    /** Treats an internal error as an unknown outcome, because the command may have had partial effects. */
    static void checkInternal(Client client, String error, String... command) throws IOException {
        if (Answers.isInternal(error)) {
            throw client.partly(new Refused(error + " for " + shown(command)));
        }
    }

    static SocketTimeoutException unanswered(SocketTimeoutException late, String... command) {
        SocketTimeoutException reported = new SocketTimeoutException(Answers.NONE + " to " + shown(command));
        reported.initCause(late);
        return reported;
    }

    private static String shown(String... command) {
        StringBuilder text = new StringBuilder();
        for (String word : command) {
            text.append(text.isEmpty() ? "" : " ")
                    .append(
                            word.isEmpty()
                                    ? "''"
                                    : word.length() > 100
                                            ? word.substring(0, 60) + "...(" + word.length() + ")"
                                            : word);
            if (text.length() > SHOWN_MAX) {
                return text.substring(0, SHOWN_MAX) + " ...";
            }
        }
        return text.toString();
    }
}
