package dev.balsa.node.command.call;

import dev.balsa.node.engine.value.Decimal;
import dev.balsa.node.state.ReplicaState;
import dev.balsa.node.state.WatchMarks;
import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.Args;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/*
 * A transaction is one command of the log, so no other command can interleave with it on any replica:
 *
 *     BALSA EXEC  watched   (database key id) * watched   (database words word * words) * commands
 *                 1         0 from         17             0 2        GET a
 */

/** The commands that a MULTI has queued, with the keys watched for them. Reused; owned by the engine thread. */
public final class Transaction {
    private static final int FIRST = 2;
    private static final int WATCHED_WORDS = 3;

    private Args all = new Args();
    private int watched;
    private int commands;
    private int at;
    private int database;

    /** Returns whether a command of an entry is a transaction. */
    public static boolean isOne(CommandSpec spec) {
        return InternalCommand.isExec(spec.name());
    }

    /** Starts reading a transaction; returns false if it is malformed. {@code args} must not change meanwhile. */
    public boolean open(Args args, int databases) {
        all = args;
        commands = 0;
        watched = args.count() > FIRST ? number(FIRST) : -1;
        if (watched < 0 || watched > (args.count() - FIRST - 1) / WATCHED_WORDS) {
            return false;
        }
        for (int i = 0; i < watched; i++) {
            int mark = watchedAt(i);
            if (number(mark) < 0 || number(mark) >= databases || !isNumber(mark + 2)) {
                return false;
            }
        }
        int p = watchedAt(watched);
        while (p < args.count()) {
            int words = p + 1 < args.count() ? number(p + 1) : -1;
            if (number(p) < 0 || number(p) >= databases || words < 1 || words > args.count() - p - 2) {
                return false;
            }
            p += 2 + words;
            commands++;
        }
        at = watchedAt(watched);
        return true;
    }

    public int commands() {
        return commands;
    }

    /** Reports the argument index of each watched key. */
    void watchedKeys(IntConsumer to) {
        for (int i = 0; i < watched; i++) {
            to.accept(watchedAt(i) + 1);
        }
    }

    /** Returns whether all watched keys are unchanged. */
    public boolean isUnchanged(ReplicaState state) {
        WatchMarks marks = state.marks();
        boolean unchanged = true;
        for (int i = 0; i < watched; i++) {
            int p = watchedAt(i);
            unchanged &= marks.holds(
                    number(p),
                    all.array(),
                    all.offset(p + 1),
                    all.length(p + 1),
                    id(p + 2),
                    state.keyspace().logMillis());
        }
        return unchanged;
    }

    /** Like {@link #isUnchanged}, and also removes the watches. */
    public boolean admits(ReplicaState state) {
        boolean unchanged = isUnchanged(state);
        for (int i = 0; i < watched; i++) {
            int p = watchedAt(i);
            state.marks().leave(number(p), all.array(), all.offset(p + 1), all.length(p + 1), id(p + 2));
        }
        return unchanged;
    }

    /** Loads the next command into {@code into}; returns false if there is none. */
    public boolean next(Args into) {
        if (at >= all.count()) {
            return false;
        }
        database = number(at);
        int words = number(at + 1);
        into.reset(all.array());
        for (int i = 0; i < words; i++) {
            into.add(all.offset(at + 2 + i), all.length(at + 2 + i));
        }
        at += 2 + words;
        return true;
    }

    /** The database of the command that {@link #next} loaded last. */
    public int database() {
        return database;
    }

    /**
     * Returns the command, or null if a transaction may not run it. It must run against the keyspace and have a valid
     * number of arguments.
     */
    public static @Nullable Command find(CommandTable commands, Args args, boolean reads) {
        Command command = commands.find(args);
        if (command == null || command.isServedElsewhere() || !command.spec().accepts(args.count())) {
            return null;
        }
        boolean inside = InternalCommand.isInternal(command.spec().name())
                && !command.spec().name().startsWith(InternalCommand.AS_USER.fullName());
        boolean fits = command.spec().isReadOnly() || !reads && command.spec().isWrite();
        return fits && !inside ? command : null;
    }

    private static int watchedAt(int i) {
        return FIRST + 1 + i * WATCHED_WORDS;
    }

    private boolean isNumber(int i) {
        return Decimal.isCanonical(all.array(), all.offset(i), all.length(i));
    }

    /** Returns argument {@code i} as an int, or -1 if it is not an integer or is out of range. */
    private int number(int i) {
        long number = isNumber(i) ? id(i) : -1;
        return number != (int) number ? -1 : (int) number;
    }

    private long id(int i) {
        return Decimal.parse(all.array(), all.offset(i), all.length(i));
    }

    /** The seed of command {@code k} of a transaction. */
    public static long seedOf(long seed, long k) {
        return seed ^ k * 0x9E37_79B9_7F4A_7C15L;
    }
}
