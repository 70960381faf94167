package dev.balsa.proto.acl;

import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.resp.Args;
import java.util.Locale;

/**
 * The reason why a user may not run a command. Immutable.
 *
 * @param at index of the argument that is the key, channel or database; 0 for a command
 */
public record Denial(Reason reason, int at) {
    /** The kind of denial. If several selectors deny a request, the last kind in this order wins, as in Redis. */
    public enum Reason {
        DATABASE,
        COMMAND,
        KEY,
        AUTH,
        CHANNEL;

        /** The name shown by ACL LOG. */
        public String shown() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Returns the one of two selectors' denials that is reported. */
    Denial orWorse(Denial other) {
        int order = other.reason.compareTo(reason);
        return order > 0 || order == 0 && other.at > at ? other : this;
    }

    /** Returns what ACL LOG names as the object. */
    public String object(CommandEntry entry, Args args) {
        return at == 0 ? entry.name() : args.text(at);
    }

    /** The error for the denied client, without NOPERM. */
    public String message(String user, String command) {
        return switch (reason) {
            case COMMAND -> "User " + user + " has no permissions to run the '" + command + "' command";
            case DATABASE -> "No permissions to access database";
            case KEY -> "No permissions to access a key";
            case CHANNEL -> "No permissions to access a channel";
            case AUTH -> "";
        };
    }

    /** The error that also names the key or channel: the reply of ACL DRYRUN. */
    public String fullMessage(String user, String command, String argument) {
        return switch (reason) {
            case DATABASE -> "User " + user + " has no permissions to access database " + argument;
            case COMMAND -> message(user, command);
            case KEY, CHANNEL ->
                "User " + user + " has no permissions to access the '" + argument + "' " + reason.shown();
            case AUTH -> "";
        };
    }

    /** The error that EXEC returns for a command that was allowed when it was queued. */
    public String atExec() {
        return "NOPERM ACLs rules changed between the moment the transaction was accumulated and the EXEC call. "
                + "This command is no longer allowed for the following reason: "
                + switch (reason) {
                    case DATABASE -> "no permission to access the database";
                    case COMMAND -> "no permission to execute the command or subcommand";
                    case KEY -> "no permission to touch the specified keys";
                    case CHANNEL -> "no permission to access one of the channels used as arguments to the command";
                    case AUTH -> "unknown";
                };
    }
}
