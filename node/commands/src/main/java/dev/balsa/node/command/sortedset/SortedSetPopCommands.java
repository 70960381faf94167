package dev.balsa.node.command.sortedset;

import static dev.balsa.node.command.call.CommandError.NOT_POSITIVE;
import static dev.balsa.node.command.call.CommandError.SYNTAX;
import static dev.balsa.node.command.call.Row.table;
import static dev.balsa.node.command.call.Row.write;
import static dev.balsa.node.engine.Keyspace.MISSING;
import static dev.balsa.proto.command.CommandFlag.BLOCKING;
import static dev.balsa.proto.command.CommandFlag.FAST;
import static dev.balsa.proto.command.CommandFlag.MOVABLEKEYS;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.command.call.Export;
import dev.balsa.node.command.call.KeyspaceEvents;
import dev.balsa.node.command.call.MultiPop;
import dev.balsa.node.command.call.WaitTimeout;
import dev.balsa.node.engine.SortedSets;
import dev.balsa.node.engine.ValueType;
import dev.balsa.node.state.Waiters;
import dev.balsa.proto.resp.Args;
import java.util.List;

/** Commands that pop members from either end of a sorted set. */
public final class SortedSetPopCommands {
    private static final String POP_COST = "O(M*log(N)), N = members of the set, M = members removed";
    private static final String MANY_COST = "O(K+M*log(N)), K = keys, N = members of the set, M = members removed";

    public static final List<Command> TABLE = table(
            write("zpopmin", -2, call -> pop(call, false), FAST)
                    .of("sorted-set")
                    .event("zpopmin")
                    .key("RW ACCESS DELETE", 1)
                    .syntax("key [count:integer]")
                    .doc("5.0.0", POP_COST, "Removes and returns the members with the lowest scores in a sorted set."),
            write("zpopmax", -2, call -> pop(call, true), FAST)
                    .of("sorted-set")
                    .event("zpopmax")
                    .key("RW ACCESS DELETE", 1)
                    .syntax("key [count:integer]")
                    .doc("5.0.0", POP_COST, "Removes and returns the members with the highest scores in a sorted set."),
            write("zmpop", -4, call -> popMany(call, 1, false), MOVABLEKEYS)
                    .of("sorted-set")
                    .events(popped -> announcePopped(popped, 1))
                    .countedKeys("RW ACCESS DELETE", 1)
                    .syntax("numkeys:integer key... where=(MIN | MAX) [COUNT count:integer]")
                    .doc("7.0.0", MANY_COST, "Removes and returns members from the first non-empty sorted set."),
            write("bzpopmin", -3, call -> popFirst(call, false), BLOCKING, FAST)
                    .of("sorted-set")
                    .event("zpopmin")
                    .export(Export.WITHOUT_WAITING)
                    .keys("RW ACCESS DELETE", 1, -2, 1)
                    .syntax("key... timeout:double")
                    .doc(
                            "5.0.0",
                            "O(log(N)), N = members",
                            "Pops the lowest-scoring member of the first non-empty sorted set. Blocks if all are"
                                    + " empty."),
            write("bzpopmax", -3, call -> popFirst(call, true), BLOCKING, FAST)
                    .of("sorted-set")
                    .event("zpopmax")
                    .export(Export.WITHOUT_WAITING)
                    .keys("RW ACCESS DELETE", 1, -2, 1)
                    .syntax("key... timeout:double")
                    .doc(
                            "5.0.0",
                            "O(log(N)), N = members",
                            "Pops the highest-scoring member of the first non-empty sorted set. Blocks if all are"
                                    + " empty."),
            write("bzmpop", -5, call -> popMany(call, 2, true), BLOCKING, MOVABLEKEYS)
                    .of("sorted-set")
                    .events(popped -> announcePopped(popped, 2))
                    .export(Export.WITHOUT_WAITING)
                    .countedKeys("RW ACCESS DELETE", 2)
                    .syntax("timeout:double numkeys:integer key... where=(MIN | MAX) [COUNT count:integer]")
                    .doc(
                            "7.0.0",
                            MANY_COST,
                            "Removes and returns members from the first non-empty sorted set. Blocks if all are"
                                    + " empty."));

    private SortedSetPopCommands() {}

    // ZPOPMIN or ZPOPMAX key [count]
    private static void pop(Call call, boolean max) {
        Args args = call.args();
        if (args.count() > 3) {
            call.reply().error(SYNTAX);
            return;
        }
        boolean counts = args.count() == 3;
        if (counts && !call.readsRange(2, 0, Long.MAX_VALUE, NOT_POSITIVE)) {
            return;
        }
        long wanted = counts ? call.number() : 1;
        SortedSets sets = SortedSetCommands.openForWrite(call, 1);
        if (sets == null) {
            return;
        }
        int count = (int) Math.min(wanted, sets.size());
        boolean nested = counts && call.reply().protocol() > 2;
        call.reply().array(nested ? count : 2L * count);
        take(call, sets, count, max, nested);
    }

    /** Replies with members from one end and removes them. */
    private static void take(Call call, SortedSets sets, int count, boolean max, boolean nested) {
        int end = max ? sets.size() - 1 : 0;
        SortedSetCommands.replyItems(call, sets, end, count, max, true, nested);
        sets.remove(max ? sets.size() - count : 0, count);
    }

    // BZPOPMIN or BZPOPMAX key [key ...] timeout
    private static void popFirst(Call call, boolean max) {
        int last = call.args().count() - 1;
        long timeout = WaitTimeout.read(call, last);
        int at = timeout != WaitTimeout.INVALID ? firstThere(call, 1, last) : -1;
        if (at == 0) {
            if (!call.waits(Waiters.Kind.ZSET, 1, last, timeout)) {
                call.reply().nilArray();
            }
        } else if (at > 0) {
            SortedSets sets = SortedSetCommands.openForWrite(call, at);
            if (sets != null) {
                call.reply().array(3);
                call.reply().bulk(call.args(), at);
                take(call, sets, 1, max, false);
            }
        }
    }

    /**
     * Returns the index of the first existing key in arguments {@code [from, to)}, 0 if none exists, or -1 after
     * replying WRONGTYPE.
     */
    private static int firstThere(Call call, int from, int to) {
        for (int i = from; i < to; i++) {
            long ref = call.find(i);
            if (ref != MISSING) {
                return call.replyIfWrongType(ref, ValueType.ZSET) ? -1 : i;
            }
        }
        return 0;
    }

    // ZMPOP numkeys key [key ...] MIN | MAX [COUNT count], or BZMPOP timeout numkeys ...
    private static void popMany(Call call, int numkeysAt, boolean blocks) {
        int whereAt = MultiPop.read(call, numkeysAt, "MIN", "MAX");
        if (whereAt < 0) {
            return;
        }
        long wanted = call.number();
        long timeout = blocks ? WaitTimeout.read(call, 1) : 0;
        if (timeout == WaitTimeout.INVALID) {
            return;
        }
        int at = firstThere(call, numkeysAt + 1, whereAt);
        if (at != 0 || !blocks || !call.waits(Waiters.Kind.ZSET, numkeysAt + 1, whereAt, timeout)) {
            popMany(call, at, wanted, call.args().is(whereAt, "MAX"));
        }
    }

    private static void popMany(Call call, int at, long wanted, boolean max) {
        if (at == 0) {
            call.reply().nilArray();
        } else if (at > 0) {
            SortedSets sets = SortedSetCommands.openForWrite(call, at);
            if (sets != null) {
                int count = (int) Math.min(wanted, sets.size());
                call.reply().array(2);
                call.reply().bulk(call.args(), at);
                call.reply().array(count);
                take(call, sets, count, max, true);
            }
        }
    }

    private static void announcePopped(KeyspaceEvents events, int countAt) {
        events.each(KeyspaceEvents.SORTED_SET, events.hasOptionAfterKeys(countAt, "MIN") ? "zpopmin" : "zpopmax");
    }
}
