package dev.balsa.proto.internal;

import static dev.balsa.proto.internal.TransactionMessages.VALUE_WORDS;
import static dev.balsa.proto.internal.TransactionMessages.number;

import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proto.slot.Slots;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;

/*
 *     BALSA SETTLE  id began protocol  keys values  maxBytes wholeGroups  (participant key)  (database key expireAt
 * value)  command
 *                   2  3     4         5    6       7        8            * keys             * values
 */

/** The commit message: a command with the remote keys that it needs. A decoded request is a view of its arguments. */
public final class CommitRequest {
    private static final int KEYS_AT = 9;
    private static final int KEY_WORDS = 2;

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

    /** Returns whether the command with this name is a commit message. */
    public static boolean isOne(String name) {
        return InternalCommand.TXN_COMMIT.is(name)
                || InternalCommand.TXN_COMMIT_FREE.is(name)
                || InternalCommand.BRANCH_COMMIT.is(name)
                || InternalCommand.BRANCH_COMMIT_FREE.is(name);
    }

    private static boolean hasBranches(Args args) {
        return InternalCommand.BRANCH_COMMIT.is(args) || InternalCommand.BRANCH_COMMIT_FREE.is(args);
    }

    /** Returns whether a commit message has branches and no remote keys, so that it runs like a local transaction. */
    public static boolean hasOnlyBranches(Args args) {
        return hasBranches(args) && args.number(5) == 0;
    }

    private static int commandEnd(Args args) {
        return args.count() - (hasBranches(args) ? 2 : 0);
    }

    /** The fixed arguments of the message. */
    public record Header(long id, long beganMillis, int protocol, int maxBytes, boolean needsMemory, boolean whole) {
        /**
         * @param keys the remote keys, by participant
         * @param values the values as returned by the participants
         */
        public List<byte[]> encode(SortedMap<Integer, Set<byte[]>> keys, List<byte[]> values, List<byte[]> command) {
            BitSet wholeGroups = new BitSet();
            List<byte[]> names = new ArrayList<>();
            keys.forEach((participant, own) -> {
                wholeGroups.set(participant, whole);
                own.forEach(key -> names.addAll(RequestBytes.words(participant, key)));
            });
            return (needsMemory ? InternalCommand.TXN_COMMIT : InternalCommand.TXN_COMMIT_FREE)
                    .words(
                            id,
                            beganMillis,
                            protocol,
                            names.size() / KEY_WORDS,
                            values.size() / VALUE_WORDS,
                            maxBytes,
                            wholeGroups.isEmpty() ? "-" : Slots.text(wholeGroups),
                            names,
                            values,
                            command);
        }

        /** Extends an encoded message for participants that have prepared branches. */
        public List<byte[]> withBranches(List<byte[]> message, Set<Integer> participants, long watchesEndMillis) {
            BitSet groups = new BitSet();
            participants.forEach(groups::set);
            return (needsMemory ? InternalCommand.BRANCH_COMMIT : InternalCommand.BRANCH_COMMIT_FREE)
                    .words(message.subList(2, message.size()), Slots.text(groups), watchesEndMillis);
        }
    }

    /**
     * Decodes a message.
     *
     * @throws IllegalArgumentException if the message is malformed
     */
    public static CommitRequest of(Args args, int databases) {
        long keys = args.count() > KEYS_AT ? args.number(5) : -1;
        long values = args.count() > KEYS_AT ? args.number(6) : -1;
        long valuesAt = KEYS_AT + keys * KEY_WORDS;
        long commandAt = valuesAt + values * VALUE_WORDS;
        if (keys < 0 || values < 0 || keys > args.count() || values > args.count() || commandAt >= commandEnd(args)) {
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

    /** Returns the maximum number of value bytes that may be transferred between groups. */
    public int mostBytes() {
        return (int) args.number(7);
    }

    /** Returns the groups that are locked as a whole. */
    public BitSet wholes() {
        return args.is(8, "-") ? new BitSet() : Slots.parse(args.text(8));
    }

    /** Returns the groups that have prepared a branch. */
    public BitSet branches() {
        return hasBranches(args) ? Slots.parse(args.text(args.count() - 2)) : new BitSet();
    }

    /** Returns the time at which expiry changes a key that is watched in a participant, or Long.MAX_VALUE. */
    public long watchesEndMillis() {
        return hasBranches(args) ? number(args, args.count() - 1, Long.MAX_VALUE) : Long.MAX_VALUE;
    }

    /** Returns the slots of the remote keys. */
    public BitSet slots() {
        BitSet slots = new BitSet();
        for (int i = 0; i < keys; i++) {
            slots.set(Slots.slot(args, keyAt(i)));
        }
        return slots;
    }

    /** Returns the position of a remote key, which follows the id of its group. */
    public int keyAt(int i) {
        return KEYS_AT + i * KEY_WORDS + 1;
    }

    /** Returns the position of the first value. */
    public int valuesAt() {
        return valuesAt;
    }

    /** Returns the position after the last value. */
    public int valuesEnd() {
        return commandAt;
    }

    /** Returns the enclosed command. */
    public Args command() {
        return RequestBytes.slice(args, commandAt, commandEnd(args));
    }
}
