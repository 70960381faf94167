package dev.balsa.node.command.sortedset;

import static dev.balsa.node.command.call.Row.read;
import static dev.balsa.node.command.call.Row.table;
import static dev.balsa.node.command.call.Row.write;
import static dev.balsa.node.engine.Keyspace.MISSING;
import static dev.balsa.proto.command.CommandFlag.DENYOOM;
import static dev.balsa.proto.command.CommandFlag.FAST;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.command.sortedset.SortedSetRange.By;
import dev.balsa.node.command.sortedset.SortedSetRange.Direction;
import dev.balsa.node.engine.SortedSetResult;
import dev.balsa.node.engine.SortedSets;
import dev.balsa.node.engine.ValueType;
import dev.balsa.proto.log.Feature;
import dev.balsa.proto.resp.Args;
import java.util.List;

/** Commands on ranges of sorted sets, by rank, by score and in lexicographical order. */
public final class SortedSetRangeCommands {
    private static final String READ_COST = "O(log(N)+M), N = members of the set, M = members returned";
    private static final String REMOVE_COST = "O(log(N)+M*log(N)), N = members of the set, M = members removed";

    public static final List<Command> TABLE = table(
            read("zcount", 4, call -> count(call, By.SCORE), FAST)
                    .of("sorted-set")
                    .key("RO ACCESS", 1)
                    .syntax("key min:double max:double")
                    .doc("2.0.0", "O(log(N)), N = members", "Returns the number of members in a range of scores."),
            read("zlexcount", 4, call -> count(call, By.LEX), FAST)
                    .of("sorted-set")
                    .key("RO ACCESS", 1)
                    .syntax("key min max")
                    .doc(
                            "2.8.9",
                            "O(log(N)), N = members",
                            "Returns the number of members in a lexicographical range."),
            read("zrange", -4, call -> reply(call, By.OPTION, Direction.OPTION))
                    .of("sorted-set")
                    .key("RO ACCESS", 1)
                    .syntax("key start stop [sortby=(BYSCORE | BYLEX)^6.2.0] [REV^6.2.0] [LIMIT "
                            + "offset_count=(offset:integer count:integer)^6.2.0] [WITHSCORES]")
                    .doc(
                            "1.2.0",
                            READ_COST,
                            "Returns a range of members by rank, by score or in lexicographical order."),
            write("zrangestore", -5, SortedSetRangeCommands::zrangestore, DENYOOM)
                    .of("sorted-set")
                    .eventOrDel("zrangestore")
                    .key("OW UPDATE", 1)
                    .key("RO ACCESS", 2)
                    .syntax("dst:key src:key@1 min max [sortby=(BYSCORE | BYLEX)] [REV] [LIMIT "
                            + "offset_count=(offset:integer count:integer)]")
                    .doc(
                            "6.2.0",
                            "O(log(N)+M), N = members of the set, M = members stored",
                            "Stores a range of a sorted set in another key."),
            read("zrevrange", -4, call -> reply(call, By.RANK, Direction.REVERSE))
                    .of("sorted-set")
                    .key("RO ACCESS", 1)
                    .replaced("6.2.0", "ZRANGE with the REV argument")
                    .syntax("key start:integer stop:integer [WITHSCORES]")
                    .doc("1.2.0", READ_COST, "Returns the members in a range of ranks, in reverse order."),
            read("zrangebyscore", -4, call -> reply(call, By.SCORE, Direction.FORWARD))
                    .of("sorted-set")
                    .key("RO ACCESS", 1)
                    .replaced("6.2.0", "ZRANGE with the BYSCORE argument")
                    .syntax("key min:double max:double [WITHSCORES^2.0.0] [LIMIT offset_count=(offset:integer "
                            + "count:integer)]")
                    .doc("1.0.5", READ_COST, "Returns the members in a range of scores."),
            read("zrevrangebyscore", -4, call -> reply(call, By.SCORE, Direction.REVERSE))
                    .of("sorted-set")
                    .key("RO ACCESS", 1)
                    .replaced("6.2.0", "ZRANGE with the REV and BYSCORE arguments")
                    .syntax("key max:double min:double [WITHSCORES] [LIMIT offset_count=(offset:integer "
                            + "count:integer)]")
                    .doc("2.2.0", READ_COST, "Returns the members in a range of scores, in reverse order."),
            read("zrangebylex", -4, call -> reply(call, By.LEX, Direction.FORWARD))
                    .of("sorted-set")
                    .key("RO ACCESS", 1)
                    .replaced("6.2.0", "ZRANGE with the BYLEX argument")
                    .syntax("key min max [LIMIT offset_count=(offset:integer count:integer)]")
                    .doc("2.8.9", READ_COST, "Returns the members in a lexicographical range."),
            read("zrevrangebylex", -4, call -> reply(call, By.LEX, Direction.REVERSE))
                    .of("sorted-set")
                    .key("RO ACCESS", 1)
                    .replaced("6.2.0", "ZRANGE with the REV and BYLEX arguments")
                    .syntax("key max min [LIMIT offset_count=(offset:integer count:integer)]")
                    .doc("2.8.9", READ_COST, "Returns the members in a lexicographical range, in reverse order."),
            write("zremrangebyrank", 4, call -> remove(call, By.RANK))
                    .of("sorted-set")
                    .event("zremrangebyrank")
                    .key("RW DELETE", 1)
                    .syntax("key start:integer stop:integer")
                    .doc("2.0.0", REMOVE_COST, "Removes the members in a range of ranks."),
            write("zremrangebyscore", 4, call -> remove(call, By.SCORE))
                    .of("sorted-set")
                    .event("zremrangebyscore")
                    .key("RW DELETE", 1)
                    .syntax("key min:double max:double")
                    .doc("1.2.0", REMOVE_COST, "Removes the members in a range of scores."),
            write("zremrangebylex", 4, call -> remove(call, By.LEX))
                    .of("sorted-set")
                    .event("zremrangebylex")
                    .key("RW DELETE", 1)
                    .syntax("key min max")
                    .doc("2.8.9", REMOVE_COST, "Removes the members in a lexicographical range."));

    private SortedSetRangeCommands() {}

    // ZCOUNT or ZLEXCOUNT key min max
    private static void count(Call call, By by) {
        SortedSetRange range = new SortedSetRange(call, by);
        SortedSets sets = range.readsEnds(2, 3) ? SortedSetCommands.open(call, 1) : null;
        if (sets != null) {
            range.select(sets);
            call.reply().integer(range.count());
        }
    }

    // ZRANGE key start stop [BYSCORE | BYLEX] [REV] [LIMIT offset count] [WITHSCORES]; ZREVRANGE key start stop
    // [WITHSCORES]; ZRANGEBYSCORE key min max, or ZREVRANGEBYSCORE key max min [WITHSCORES] [LIMIT offset count];
    // ZRANGEBYLEX key min max, or ZREVRANGEBYLEX key max min [LIMIT offset count]
    private static void reply(Call call, By by, Direction direction) {
        SortedSetRange range = new SortedSetRange(call, by, direction);
        SortedSets sets = range.reads(2, true) ? SortedSetCommands.open(call, 1) : null;
        if (sets != null) {
            range.select(sets);
            SortedSetCommands.replyMembers(
                    call, sets, range.start(), range.count(), range.isReverse(), range.withScores());
        }
    }

    // ZRANGESTORE dst src min max [BYSCORE | BYLEX] [REV] [LIMIT offset count]
    private static void zrangestore(Call call) {
        SortedSetRange range = new SortedSetRange(call, By.OPTION, Direction.OPTION);
        SortedSets sets = range.reads(3, false) ? SortedSetCommands.open(call, 2) : null;
        if (sets == null) {
            return;
        }
        Args args = call.args();
        range.select(sets);
        if (mayRewrite(call) && (range.hasLenientBound(3) || range.isUndefinedIn(sets))) {
            call.rewrite().add("ZRANGESTORE", args.copy(1), args.copy(2), range.ranks());
        }
        call.withinBudget(() -> storeSelected(call, sets, range));
    }

    private static void storeSelected(Call call, SortedSets sets, SortedSetRange range) {
        Args args = call.args();
        try (SortedSetResult result = new SortedSetResult(call.db(), null)) {
            // Ascending order fills the nodes of the new tree.
            for (int i = 0; i < range.count(); i++) {
                if (i == 0) {
                    sets.seek(range.isReverse() ? range.start() - range.count() + 1 : range.start());
                } else {
                    sets.step(false);
                }
                result.add(sets);
            }
            result.store(sets, args.array(), args.offset(1), args.length(1));
            call.reply().integer(result.size());
        }
    }

    // ZREMRANGEBYRANK key start stop, ZREMRANGEBYSCORE or ZREMRANGEBYLEX key min max
    private static void remove(Call call, By by) {
        SortedSetRange range = new SortedSetRange(call, by);
        if (!range.readsEnds(2, 3)) {
            return;
        }
        boolean lenient = mayRewrite(call) && range.hasLenientBound(2);
        if (lenient) {
            call.rewrite().replaceCommand();
        }
        long ref = call.findOrZero(1, ValueType.ZSET);
        if (ref != MISSING) {
            Args args = call.args();
            SortedSets sets = call.sortedSets();
            sets.openForWrite(call.db(), args.array(), args.offset(1), args.length(1), ref);
            range.select(sets);
            if (lenient || (mayRewrite(call) && range.isUndefinedIn(sets))) {
                call.rewrite().add("ZREMRANGEBYRANK", args.copy(1), range.ranks());
            }
            sets.remove(range.start(), range.count());
            call.reply().integer(range.count());
        }
    }

    /** Returns whether a range that a Redis replica could refuse or select differently is replicated by ranks. */
    private static boolean mayRewrite(Call call) {
        return call.rewrite().isWanted() && call.supports(Feature.EXACT_EFFECTS);
    }
}
