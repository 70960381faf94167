package dev.balsa.proto.internal;

import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.ReplyBytes;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proto.resp.RespWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/*
 *   to each participant   LEND id coordinator maxBytes timeout scope watched (database key mark)*watched key ...
 *                           -> (database key expireAt value) of each key that exists; nil: a watched key has changed
 *                         PEEK command ...             a read of a group that is locked as a whole
 *   to the coordinator    SETTLE, as CommitRequest shows it; SETTLEFREE if the command needs no memory
 *                           -> the command's reply, and (participant database key expireAt value) of each remote key
 *                              that it has changed; an empty value stands for a deletion
 *                           -> an error, no changes, and a list of keys: a script needs other keys; nothing has run
 *   to each participant   RETURN id (database key expireAt value) ...     -> 1, or 0 if already released
 *   to the coordinator    OUTCOME id [began]           -> as SETTLE; nil: the command has not run and never will
 *                         SETTLED [UNHEARD] id ...     all participants have released their locks -> the log time
 *
 * `began` is the coordinator's log time from before the first prepare.
 *
 * A MULTI transaction extends the first three messages, so that each participant executes its own commands, its branch:
 *
 *   PREPARE(FREE)   as LEND, then: BALSA EXEC 0 commands ..., the number of those words, the protocol of the replies
 *                     -> the time at which expiry changes a watched key, and the reply of LEND
 *   COMMIT(FREE)    as SETTLE, then: the participants, the earliest of those times
 *                     -> as SETTLE, with a last change for each participant that starts its branch;
 *                        nil: a watched key has expired
 *   RETURN          with that change     -> the replies of the branch; SETTLED to the participant discards them
 */
/** The messages of the two-phase commit across groups. */
public final class TransactionMessages {
    /** The number of arguments of a key with its value. */
    public static final int VALUE_WORDS = 4;

    /** The argument of {@link InternalCommand#TXN_FORGET} that keeps the reply for a proxy that has not received it. */
    public static final String KEEP_REPLY = "UNHEARD";

    private TransactionMessages() {}

    /** The data that a participant locks and returns. */
    public enum Scope {
        /** The slots of the keys, and their values. */
        VALUES,
        /** The slots of the keys, and a placeholder for each value, because the command overwrites them all. */
        NAMES,
        /** The whole group, and the values of the keys. */
        ALL
    }

    /** The fixed arguments of {@link InternalCommand#TXN_PREPARE}. */
    public record Prepare(long id, int coordinator, int maxBytes, int timeoutMillis, Scope scope) {
        public static final int SCOPE_AT = 6;
        public static final int MARKS_AT = SCOPE_AT + 2;

        /** Returns whether the command with this name locks slots. */
        public static boolean isOne(String name) {
            return InternalCommand.isInternal(name)
                    && (InternalCommand.TXN_PREPARE.is(name)
                            || InternalCommand.BRANCH_PREPARE.is(name)
                            || InternalCommand.BRANCH_PREPARE_FREE.is(name));
        }

        /** @param marks the number of watched keys, then the database, name and mark of each */
        public List<byte[]> encode(List<byte[]> marks, Collection<byte[]> keys) {
            return InternalCommand.TXN_PREPARE.words(id, coordinator, maxBytes, timeoutMillis, scope, marks, keys);
        }

        /** @throws IllegalArgumentException if a number is out of range */
        public static Prepare decode(Args args) {
            long id = number(args, 2, Long.MAX_VALUE);
            int coordinator = (int) number(args, 3, Integer.MAX_VALUE);
            int timeoutMillis = (int) number(args, 5, Integer.MAX_VALUE);
            Scope scope =
                    args.is(SCOPE_AT, "ALL") ? Scope.ALL : args.is(SCOPE_AT, "NAMES") ? Scope.NAMES : Scope.VALUES;
            return new Prepare(id, coordinator, (int) number(args, 4, Integer.MAX_VALUE), timeoutMillis, scope);
        }

        /** Returns the position of the first key, or 0 if the message is malformed. */
        public static int firstKey(Args args) {
            long watched = args.count() >= MARKS_AT ? args.number(MARKS_AT - 1) : -1;
            long from = MARKS_AT + watched * 3;
            return watched < 0 || watched > args.count() || from > args.count() ? 0 : (int) from;
        }
    }

    /**
     * The parts of {@link InternalCommand#BRANCH_PREPARE}, as views of its arguments.
     *
     * @param prepare the arguments that it shares with {@link Prepare}
     * @param commands a transaction without watched keys
     */
    public record BranchPrepare(Args prepare, Args commands, int protocol) {
        public static List<byte[]> encode(
                List<byte[]> prepare, List<byte[]> commands, int protocol, boolean needsMemory) {
            return (needsMemory ? InternalCommand.BRANCH_PREPARE : InternalCommand.BRANCH_PREPARE_FREE)
                    .words(prepare.subList(2, prepare.size()), commands, commands.size(), protocol);
        }

        /** Returns null if the message is malformed. */
        public static @Nullable BranchPrepare decode(Args args) {
            int end = args.count() - 2;
            long words = args.number(end);
            long protocol = args.number(end + 1);
            if (words < 0 || words > end || protocol < 2 || protocol > 3) {
                return null;
            }
            Args prepare = RequestBytes.slice(args, 0, end - (int) words);
            Args commands = RequestBytes.slice(args, prepare.count(), end);
            return Prepare.firstKey(prepare) == 0 || !InternalCommand.EXEC.is(commands)
                    ? null
                    : new BranchPrepare(prepare, commands, (int) protocol);
        }
    }

    /** The new state of a participant's key. An empty value stands for a deletion. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    public record Change(int participant, int database, byte[] key, long expireAtMillis, byte[] value) {
        /** The expiry time of the change that lets a participant execute its branch. */
        public static final long RUN_BRANCH = -2;

        public static void encode(List<Change> changes, RespWriter to) {
            to.array((VALUE_WORDS + 1L) * changes.size());
            for (Change change : changes) {
                to.bulk(change.participant);
                to.bulk(change.database);
                to.bulk(change.key);
                to.bulk(change.expireAtMillis);
                to.bulk(change.value);
            }
        }

        public static List<Change> decode(List<byte[]> words) {
            List<Change> changes = new ArrayList<>();
            for (int i = 0; i < words.size(); i += VALUE_WORDS + 1) {
                changes.add(new Change(
                        (int) number(words.get(i)),
                        (int) number(words.get(i + 1)),
                        words.get(i + 2),
                        number(words.get(i + 3)),
                        words.get(i + 4)));
            }
            return changes;
        }
    }

    /**
     * The reply to a commit that has not run, because a script needs keys that the transaction lacks. A frontend of an
     * older release reads it as a commit without changes, and passes the error to the client.
     *
     * @param keys all keys that the command would have accessed, as far as they are known
     */
    public record MissingKeys(String errorLine, List<byte[]> keys) {

        public static void encode(String errorLine, Collection<byte[]> keys, RespWriter to) {
            to.array(3);
            to.error(errorLine);
            to.array(0);
            to.array(keys.size());
            keys.forEach(to::bulk);
        }

        /** Distinguishes this reply from that of a commit that has run. */
        public static boolean isOne(byte[] reply) {
            return reply[0] == '*' && reply[1] == '3';
        }

        public static MissingKeys decode(byte[] reply) {
            int errorAt = ReplyBytes.lineEnd(reply, 0);
            int keysAt = ReplyBytes.elementEnd(reply, ReplyBytes.elementEnd(reply, errorAt));
            String errorLine = ReplyBytes.errorLine(ReplyBytes.at(reply, errorAt));
            return new MissingKeys(errorLine, ReplyBytes.bulks(reply, keysAt));
        }
    }

    /** Encodes the release of one participant, with those of the changes that concern it. */
    public static List<byte[]> release(long id, int participant, List<Change> changes) {
        List<byte[]> words = InternalCommand.TXN_RELEASE.words(id);
        changes.stream()
                .filter(change -> change.participant == participant)
                .forEach(change -> words.addAll(
                        RequestBytes.words(change.database, change.key, change.expireAtMillis, change.value)));
        return words;
    }

    /** Asks the coordinator group for an outcome, on behalf of a participant. This aborts an undecided transaction. */
    public static List<byte[]> outcome(long id) {
        return InternalCommand.TXN_OUTCOME.words(id);
    }

    /** The same for a proxy, which must learn if the outcome has expired. */
    public static List<byte[]> outcome(long id, long beganMillis) {
        return InternalCommand.TXN_OUTCOME.words(id, beganMillis);
    }

    /** Lets a group discard its records of these transactions. The reply is its log time. */
    public static List<byte[]> forget(List<Long> ids) {
        return InternalCommand.TXN_FORGET.words(ids);
    }

    /** Like {@link #forget}, but keeps the reply for a proxy that may not have received it. */
    public static List<byte[]> forgetParticipants(long id) {
        return InternalCommand.TXN_FORGET.words(KEEP_REPLY, id);
    }

    /** Returns whether the message is the release of a committed transaction with branches. */
    public static boolean runsBranch(Args args) {
        return InternalCommand.TXN_RELEASE.is(args) && args.number(args.count() - 2) == Change.RUN_BRANCH;
    }

    private static long number(byte[] word) {
        return Long.parseLong(new String(word, StandardCharsets.US_ASCII));
    }

    /** @throws IllegalArgumentException unless the argument is a number from 0 to {@code max} */
    public static long number(Args args, int at, long max) {
        long number = args.number(at);
        if (number < 0 || number > max) {
            throw new IllegalArgumentException("'" + args.text(at) + "' is no number from 0 to " + max);
        }
        return number;
    }
}
