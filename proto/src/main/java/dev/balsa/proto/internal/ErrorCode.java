package dev.balsa.proto.internal;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The prefixes of the error replies that another process interprets. The text after a prefix may change. */
public enum ErrorCode {
    /** The group cannot take part in a two-phase commit, and nothing has happened. */
    NO_TRANSACTIONS("NOLOAN"),
    /** The group is below the cluster version of transaction branches, and nothing has happened. */
    NO_BRANCHES("NOBRANCH"),
    /** A script of a branch may use keys that it does not declare, and nothing has happened. */
    UNDECLARED_KEYS("UNDECLARED"),
    /** The values of a prepare exceed its limit. The slots are locked nevertheless. */
    TOO_LARGE("TOOLARGE"),
    /** The coordinator group has aborted the transaction. */
    ABORTED("VOID"),
    /** The coordinator group no longer knows the outcome. */
    OUTCOME_EXPIRED("LOST"),
    /** The transaction has committed, but its reply was too long to be kept. */
    REPLY_DROPPED("LOST the reply"),
    /** A write may or may not take effect. Only proxies get this reply; a client's connection is closed instead. */
    OUTCOME_UNKNOWN("UNKNOWN The command may or may not take effect"),
    /** The node runs a release that does not support the message. */
    UNSUPPORTED("ERR unknown subcommand"),
    /** The node runs a release in which the message has other arguments. */
    WRONG_ARITY("ERR wrong number of arguments"),
    /** The message needs a higher cluster version. */
    NOT_FINALIZED("ERR the upgrade is not finalized"),
    /** The key of a change feed names a slot that has migrated. */
    FEED_MOVED("ERR slots have moved"),
    /** The group has left the replication stream that a migration sends. */
    NOT_FOLLOWING("ERR the group does not follow that"),
    TRY_AGAIN("TRYAGAIN");

    private static final Pattern SLOT_MOVING = Pattern.compile(slotMigrating("([0-9]{1,5})"));

    private final String prefix;

    ErrorCode(String prefix) {
        this.prefix = prefix;
    }

    /** Returns the error line, without its minus. */
    public String line() {
        return prefix;
    }

    public String line(String detail) {
        return prefix + " " + detail;
    }

    public boolean matches(String line) {
        return line.startsWith(prefix);
    }

    /** Returns the error for a request whose slot the group does not own. Proxies parse the whole sentence. */
    public static String slotMigrating(Object slot) {
        return "TRYAGAIN slot " + slot + " is moving to another group";
    }

    /** Returns the slot that {@link #slotMigrating} names, or -1 for any other error. */
    public static int migratingSlot(String line) {
        Matcher matcher = SLOT_MOVING.matcher(line);
        return matcher.matches() ? Integer.parseInt(matcher.group(1)) : -1;
    }
}
