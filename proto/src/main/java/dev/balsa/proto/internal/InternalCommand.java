package dev.balsa.proto.internal;

import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RequestBytes;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The subcommands of BALSA. A constant with an argument has a released name that differs from its standard term. */
public enum InternalCommand {
    // For operators.
    AT,
    BACKUP,
    BACKUPS,
    CONFIG,
    DIGEST,
    EVENTS,
    FEEDS,
    HEALTH,
    HELP,
    HISTORY,
    KEYS,
    LEVEL,
    MAP,
    SLOW,
    STATUS,

    // Envelopes around a client's command.
    GROUP,
    FROM,
    AS_USER("AS"),
    AS_USER_READ("ASREAD"),
    WITHOUT_MEMORY("FULL"),

    // The term of a follower that forwards reads.
    WITNESS,
    // MULTI, WATCH, scripts, tracking and blocking.
    EXEC,
    EXEC_FREE("EXECFREE"),
    EXEC_READ("EXECREAD"),
    WATCH,
    UNWATCH,
    GET_SCRIPT("SCRIPT"),
    PUT_SCRIPT("KEEP"),
    TRACK,
    AWAIT,
    STREAM_IDS("XFROM"),

    // Pub/Sub and queries between processes.
    PEER,
    // Two-phase commit; see TransactionMessages.
    TXN_PREPARE("LEND"),
    TXN_READ("PEEK"),
    TXN_COMMIT("SETTLE"),
    TXN_COMMIT_FREE("SETTLEFREE"),
    TXN_RELEASE("RETURN"),
    TXN_OUTCOME("OUTCOME"),
    TXN_FORGET("SETTLED"),
    BRANCH_PREPARE("PREPARE"),
    BRANCH_PREPARE_FREE("PREPAREFREE"),
    BRANCH_COMMIT("COMMIT"),
    BRANCH_COMMIT_FREE("COMMITFREE"),

    // Client sessions; see SessionMessages.
    SESSION("SENDER"),

    // Cluster metadata.
    CHANGE,
    SET_MAP("SETMAP"),
    SET_SPEC("SETGROUPS"),
    USERS,
    GET_USERS("GETUSERS"),
    SET_USERS("SETUSERS"),
    SET_DATABASE_USERS("SETDBUSERS"),
    SET_CONFIG("SETCONFIG"),
    IDENTIFY,
    RESTART_LEASE("LEASE"),
    LEADERS("LEADS"),
    EXTRA_WAIT("EXTRAWAIT"),
    HEAT,
    HOT_KEYS("HOTKEYS"),
    ACKED,

    // Recovery from a lost quorum or a lost disk.
    RECOVER,
    REJOIN,
    GENERATION,
    // Slot migration.
    SLOTS,
    SLOT_IMPORT("SLOTIN"),
    SLOT_RUN("SLOTRUN"),
    OWNED_SLOTS("HELD"),

    // Search; see Partial and Catalog.
    SEARCH,
    GET_INDEXES("GETINDEXES"),
    SET_INDEXES("SETINDEXES"),
    AS_INDEX_USER("ASINDEX"),
    AS_INDEX_USER_READ("ASINDEXREAD"),

    // One group's part of a label query over time series.
    SERIES,

    // Replication from and to Redis.
    FOLLOW,
    APPLY,
    PAUSE_WRITES("HOLD"),

    // The requests of the node that writes backups.
    ARCHIVE,

    // Records that a leader writes to its own log.
    EVICT,
    UNBLOCK,
    RECHECK,
    REWIND,
    VERDICT,
    PART,
    RUN_PARTS("RUN");

    /** The first word of every message. */
    public static final String CONTAINER = "BALSA";

    /** The value of {@code CLIENT SETINFO LIB-NAME} by which a proxy identifies itself to a node. */
    public static final String PROXY_LIBRARY = "balsa-front";

    private static final String NAME_PREFIX = "balsa|";
    private static final Map<String, InternalCommand> BY_NAME =
            Arrays.stream(values()).collect(Collectors.toMap(InternalCommand::fullName, command -> command));

    private final String word;
    private final String fullName;

    InternalCommand() {
        this("");
    }

    InternalCommand(String releasedName) {
        word = releasedName.isEmpty() ? name() : releasedName;
        fullName = NAME_PREFIX + word.toLowerCase(Locale.ROOT);
    }

    /** Returns the subcommand that has this name in the command table, or null for any other command. */
    public static @Nullable InternalCommand named(String fullName) {
        return BY_NAME.get(fullName);
    }

    public static boolean isInternal(String fullName) {
        // The test of one character is far cheaper than startsWith, and decides for nearly every command.
        int bar = NAME_PREFIX.length() - 1;
        return fullName.length() > bar && fullName.charAt(bar) == '|' && fullName.startsWith(NAME_PREFIX);
    }

    /** Returns whether the command carries a MULTI transaction. */
    public static boolean isExec(String fullName) {
        return isInternal(fullName) && fullName.startsWith(EXEC.fullName);
    }

    /** Returns whether the command stores values that a slot migration or a committed transaction delivers. */
    public static boolean deliversValues(String fullName) {
        return switch (named(fullName)) {
            case SLOT_IMPORT, SLOT_RUN, SLOTS, TXN_RELEASE -> true;
            case null, default -> false;
        };
    }

    /** Returns the second word of the message. */
    public String word() {
        return word;
    }

    /** Returns the name in the command table. */
    public String fullName() {
        return fullName;
    }

    public boolean is(String name) {
        return fullName.equals(name);
    }

    public boolean is(Args args) {
        return args.count() > 1 && args.is(0, CONTAINER) && args.is(1, word);
    }

    /** Encodes a message; see {@link RequestBytes#words(Object...)}. */
    public List<byte[]> words(Object... arguments) {
        return RequestBytes.words(CONTAINER, word, List.of(arguments));
    }

    public byte[][] array(Object... arguments) {
        return words(arguments).toArray(byte[][]::new);
    }

    public Args args(Object... arguments) {
        return Args.of(array(arguments));
    }
}
