package dev.balsa.node.command.call;

import dev.balsa.proto.resp.Args;
import dev.balsa.proto.slot.Slots;
import java.util.BitSet;

/*
 *     BALSA SETTLE  id began protocol  keys values  most wholes  (lender key)  (database key deadline value)  command
 *                   2  3     4         5    6       7    8       * keys        * values
 */

/** A command that runs with keys of other groups, and those keys. Immutable; valid as long as its arguments. */
public final class CommitRequest {
    private static final int KEYS_AT = 9;
    private static final int KEY_WORDS = 2;
    /** What a value takes: its database, key, deadline and itself. */
    public static final int VALUE_WORDS = 4;

    private final Args args;
    private final int keys;
    private final int valuesAt;
    private final int commandAt;

    private CommitRequest(Args args, int keys, int valuesAt, int commandAt) {
        this.args = args;
        this.keys = keys;
        this.valuesAt = valuesAt;
        this.commandAt = commandAt;
    }

    /** Whether a command of an entry is one. */
    public static boolean isOne(String name) {
        return name.equals("balsa|settle") || name.equals("balsa|settlefree");
    }

    /**
     * Reads it.
     *
     * @throws IllegalArgumentException if it is none that a front would make
     */
    public static CommitRequest of(Args args, int databases) {
        long keys = args.count() > KEYS_AT ? args.number(5) : -1;
        long values = args.count() > KEYS_AT ? args.number(6) : -1;
        long valuesAt = KEYS_AT + keys * KEY_WORDS;
        long commandAt = valuesAt + values * VALUE_WORDS;
        if (keys < 0 || values < 0 || keys > args.count() || values > args.count() || commandAt >= args.count()) {
            throw new IllegalArgumentException("malformed command with keys of several groups");
        }
        for (long at = valuesAt; at < commandAt; at += VALUE_WORDS) {
            number(args, (int) at, databases - 1L);
            number(args, (int) at + 2, Long.MAX_VALUE);
        }
        for (int i = 0; i < keys; i++) {
            number(args, KEYS_AT + i * KEY_WORDS, Integer.MAX_VALUE);
        }
        number(args, 7, Integer.MAX_VALUE);
        return new CommitRequest(args, (int) keys, (int) valuesAt, (int) commandAt);
    }

    /** A number of a command between servers. */
    public static long number(Args args, int at, long most) {
        long number = args.number(at);
        if (number < 0 || number > most) {
            throw new IllegalArgumentException("'" + args.text(at) + "' is no number from 0 to " + most);
        }
        return number;
    }

    /** The most bytes of values that may go from group to group. */
    public int mostBytes() {
        return (int) args.number(7);
    }

    /** The groups that are lent as a whole; they are written as slots are, and none as a minus. */
    public BitSet wholes() {
        return args.is(8, "-") ? new BitSet() : Slots.parse(args.text(8));
    }

    /** The slots of the keys that were lent. */
    public BitSet slots() {
        BitSet slots = new BitSet();
        for (int i = 0; i < keys; i++) {
            slots.set(Slots.slot(args, keyAt(i)));
        }
        return slots;
    }

    /** Where the name of lent key {@code i} stands; its lender is before it. */
    public int keyAt(int i) {
        return KEYS_AT + i * KEY_WORDS + 1;
    }

    /** Where the values begin. */
    public int valuesAt() {
        return valuesAt;
    }

    /** Where they end. */
    public int valuesEnd() {
        return commandAt;
    }

    /** The command. */
    public Args command() {
        return tail(args, commandAt);
    }

    /** The arguments from one on, in the same bytes. */
    public static Args tail(Args args, int from) {
        Args tail = new Args();
        tail.reset(args.array());
        for (int i = from; i < args.count(); i++) {
            tail.add(args.offset(i), args.length(i));
        }
        return tail;
    }
}
