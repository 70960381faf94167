package dev.balsa.node.command.sortedset;

import static dev.balsa.node.command.call.CommandError.SYNTAX;
import static dev.balsa.node.command.call.Row.read;
import static dev.balsa.node.command.call.Row.table;
import static dev.balsa.node.command.call.Row.write;
import static dev.balsa.proto.command.CommandFlag.DENYOOM;
import static dev.balsa.proto.command.CommandFlag.MOVABLEKEYS;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.command.sortedset.SortedSetAlgebra.Operation;
import dev.balsa.node.engine.value.Score;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import java.util.List;
import java.util.Locale;

/** Union, intersection and difference of sorted sets and sets. */
public final class SortedSetAlgebraCommands {
    private static final String UNION_COST = "O(N*log(N)), N = members of all sets";
    private static final String INTER_COST = "O(N*K+M*log(M)), N = members of the smallest set, K = sets, M = result";
    private static final String DIFF_COST = "O(N*K+M*log(M)), N = members of the first set, K = sets, M = result";
    private static final String WEIGHTED =
            "[WEIGHTS weight:integer...] [AGGREGATE aggregate=(SUM | MIN | MAX | COUNT^8.8.0)]";

    public static final List<Command> TABLE = table(
            read("zunion", -3, call -> reply(call, Operation.UNION), MOVABLEKEYS)
                    .of("sorted-set")
                    .countedKeys("RO ACCESS", 1)
                    .syntax("numkeys:integer key... " + WEIGHTED + " [WITHSCORES]")
                    .doc("6.2.0", UNION_COST, "Returns the union of sorted sets."),
            read("zinter", -3, call -> reply(call, Operation.INTER), MOVABLEKEYS)
                    .of("sorted-set")
                    .countedKeys("RO ACCESS", 1)
                    .syntax("numkeys:integer key... " + WEIGHTED + " [WITHSCORES]")
                    .doc("6.2.0", INTER_COST, "Returns the intersection of sorted sets."),
            read("zdiff", -3, call -> reply(call, Operation.DIFF), MOVABLEKEYS)
                    .of("sorted-set")
                    .countedKeys("RO ACCESS", 1)
                    .syntax("numkeys:integer key... [WITHSCORES]")
                    .doc(
                            "6.2.0",
                            DIFF_COST,
                            "Returns the members of the first sorted set that are in none of the others."),
            write("zunionstore", -4, call -> store(call, Operation.UNION), DENYOOM, MOVABLEKEYS)
                    .of("sorted-set")
                    .eventOrDel("zunionstore")
                    .key("OW UPDATE", 1)
                    .countedKeys("RO ACCESS", 2)
                    .syntax("destination:key numkeys:integer key@1... " + WEIGHTED)
                    .doc("2.0.0", UNION_COST, "Stores the union of sorted sets in a key."),
            write("zinterstore", -4, call -> store(call, Operation.INTER), DENYOOM, MOVABLEKEYS)
                    .of("sorted-set")
                    .eventOrDel("zinterstore")
                    .key("OW UPDATE", 1)
                    .countedKeys("RO ACCESS", 2)
                    .syntax("destination:key numkeys:integer key@1... " + WEIGHTED)
                    .doc("2.0.0", INTER_COST, "Stores the intersection of sorted sets in a key."),
            write("zdiffstore", -4, call -> store(call, Operation.DIFF), DENYOOM, MOVABLEKEYS)
                    .of("sorted-set")
                    .eventOrDel("zdiffstore")
                    .key("OW UPDATE", 1)
                    .countedKeys("RO ACCESS", 2)
                    .syntax("destination:key numkeys:integer key@1...")
                    .doc(
                            "6.2.0",
                            DIFF_COST,
                            "Stores the difference between the first sorted set and the others in a key."),
            read("zintercard", -3, SortedSetAlgebraCommands::zintercard, MOVABLEKEYS)
                    .of("sorted-set")
                    .countedKeys("RO ACCESS", 1)
                    .syntax("numkeys:integer key... [LIMIT limit:integer]")
                    .doc("7.0.0", INTER_COST, "Returns the number of members in the intersection of sorted sets."));

    private static final String NO_WEIGHT = "ERR weight value is not a float";
    private static final String NEGATIVE_LIMIT = "ERR LIMIT can't be negative";

    private SortedSetAlgebraCommands() {}

    // ZINTERCARD numkeys key [key ...] [LIMIT limit]
    private static void zintercard(Call call) {
        SortedSetAlgebra algebra = new SortedSetAlgebra(call, Operation.INTER);
        int after = readsKeys(call, algebra, 1);
        if (after < 0) {
            return;
        }
        Args args = call.args();
        long limit = 0;
        for (int i = after; i < args.count(); i += 2) {
            if (!args.is(i, "LIMIT") || i + 1 == args.count()) {
                call.reply().error(SYNTAX);
                return;
            }
            if (!call.readsRange(i + 1, 0, Long.MAX_VALUE, NEGATIVE_LIMIT)) {
                return;
            }
            limit = call.number();
        }
        long count = algebra.count();
        call.reply().integer(limit == 0 ? count : Math.min(count, limit));
    }

    // ZUNION or ZINTER numkeys key [key ...] [WEIGHTS weight [weight ...]] [AGGREGATE SUM | MIN | MAX] [WITHSCORES], or
    // ZDIFF numkeys key [key ...] [WITHSCORES]
    private static void reply(Call call, Operation operation) {
        SortedSetAlgebra algebra = new SortedSetAlgebra(call, operation);
        int after = readsKeys(call, algebra, 1);
        if (after < 0 || !readsOptions(call, algebra, after, false)) {
            return;
        }
        RespWriter reply = call.reply();
        boolean nested = algebra.withScores() && reply.protocol() > 2;
        algebra.run(result -> {
            reply.array(algebra.withScores() && !nested ? 2 * result.size() : result.size());
            result.forEach((name, offset, length, score) -> {
                if (nested) {
                    reply.array(2);
                }
                reply.bulk(name, offset, length);
                if (algebra.withScores()) {
                    reply.real(score);
                }
            });
        });
    }

    // ZUNIONSTORE or ZINTERSTORE destination numkeys key [key ...] [WEIGHTS weight [weight ...]]
    //     [AGGREGATE SUM | MIN | MAX]
    // ZDIFFSTORE destination numkeys key [key ...]
    private static void store(Call call, Operation operation) {
        SortedSetAlgebra algebra = new SortedSetAlgebra(call, operation);
        int after = readsKeys(call, algebra, 2);
        if (after < 0 || !readsOptions(call, algebra, after, true)) {
            return;
        }
        Args args = call.args();
        algebra.run(result -> {
            result.store(call.sortedSets(), args.array(), args.offset(1), args.length(1));
            call.reply().integer(result.size());
        });
    }

    /**
     * Parses the keys whose count is argument {@code numkeysAt}. Returns the index of the first option, or -1 after an
     * error reply.
     */
    private static int readsKeys(Call call, SortedSetAlgebra algebra, int numkeysAt) {
        if (!call.readsInteger(numkeysAt)) {
            return -1;
        }
        long keys = call.number();
        if (keys < 1) {
            String name = call.args().text(0).toLowerCase(Locale.ROOT);
            call.reply().error("ERR at least 1 input key is needed for '" + name + "' command");
            return -1;
        }
        if (keys > call.args().count() - numkeysAt - 1) {
            call.reply().error(SYNTAX);
            return -1;
        }
        int end = numkeysAt + 1 + (int) keys;
        for (int i = numkeysAt + 1; i < end; i++) {
            if (!algebra.adds(i)) {
                return -1;
            }
        }
        return end;
    }

    private static boolean readsOptions(Call call, SortedSetAlgebra algebra, int from, boolean stores) {
        Args args = call.args();
        for (int i = from; i < args.count(); i++) {
            int left = args.count() - 1 - i;
            if (algebra.weighs() && left >= algebra.sets() && args.is(i, "WEIGHTS")) {
                for (int set = 0; set < algebra.sets(); set++) {
                    i++;
                    double weight = Score.parse(args.array(), args.offset(i), args.length(i));
                    if (Double.isNaN(weight)) {
                        call.reply().error(NO_WEIGHT);
                        return false;
                    }
                    algebra.weight(set, weight);
                }
            } else if (algebra.weighs() && left >= 1 && args.is(i, "AGGREGATE") && algebra.aggregates(i + 1)) {
                i++;
            } else if (!stores && args.is(i, "WITHSCORES")) {
                algebra.wantScores();
            } else {
                call.reply().error(SYNTAX);
                return false;
            }
        }
        return true;
    }
}
