package dev.balsa.node.command.set;

import static dev.balsa.node.command.call.CommandError.LIMIT_NEGATIVE;
import static dev.balsa.node.command.call.CommandError.NUMKEYS;
import static dev.balsa.node.command.call.CommandError.NUMKEYS_TOO_MANY;
import static dev.balsa.node.command.call.CommandError.SYNTAX;
import static dev.balsa.node.command.call.Row.read;
import static dev.balsa.node.command.call.Row.table;
import static dev.balsa.node.command.call.Row.write;
import static dev.balsa.node.engine.Keyspace.MISSING;
import static dev.balsa.proto.command.CommandFlag.DENYOOM;
import static dev.balsa.proto.command.CommandFlag.MOVABLEKEYS;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.command.call.Strings;
import dev.balsa.node.engine.SetBuilder;
import dev.balsa.node.engine.Sets;
import dev.balsa.node.engine.ValueType;
import dev.balsa.node.engine.value.StringView;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/*
 * Replies are produced without an intermediate set. In a union, a member of the j-th set is new if no earlier set
 * contains it. In an intersection, each member of the smallest set is looked up in all others, in order of size. This
 * costs one lookup per set and avoids a table of members already seen.
 */

/** Commands on several sets. The methods are in the order of the table. */
public final class SetAlgebra {
    private static final String INTER_COST = "O(N*M), N = members of the smallest set, M = sets";
    private static final String UNION_COST = "O(N*M), N = members of all sets, M = sets";
    private static final String DIFF_COST = "O(N*M), N = members of the first set, M = sets";

    public static final List<Command> TABLE = table(
            read("sinter", -2, call -> reply(call, SetAlgebra::intersect))
                    .of("set")
                    .keys("RO ACCESS", 1, -1, 1)
                    .tips("nondeterministic_output_order")
                    .syntax("key...")
                    .doc("1.0.0", INTER_COST, "Returns the intersection of sets."),
            read("sintercard", -3, SetAlgebra::sinterCard, MOVABLEKEYS)
                    .of("set")
                    .countedKeys("RO ACCESS", 1)
                    .syntax("numkeys:integer key... [LIMIT limit:integer]")
                    .doc("7.0.0", INTER_COST, "Returns the number of members in the intersection of sets."),
            write("sinterstore", -3, call -> store(call, SetAlgebra::intersect), DENYOOM)
                    .of("set")
                    .eventOrDel("sinterstore")
                    .key("OW UPDATE", 1)
                    .keys("RO ACCESS", 2, -1, 1)
                    .syntax("destination:key key@1...")
                    .doc("1.0.0", INTER_COST, "Stores the intersection of sets in a key."),
            read("sunion", -2, call -> reply(call, SetAlgebra::unite))
                    .of("set")
                    .keys("RO ACCESS", 1, -1, 1)
                    .tips("nondeterministic_output_order")
                    .syntax("key...")
                    .doc("1.0.0", UNION_COST, "Returns the union of sets."),
            write("sunionstore", -3, call -> store(call, SetAlgebra::unite), DENYOOM)
                    .of("set")
                    .eventOrDel("sunionstore")
                    .key("OW UPDATE", 1)
                    .keys("RO ACCESS", 2, -1, 1)
                    .syntax("destination:key key@1...")
                    .doc("1.0.0", UNION_COST, "Stores the union of sets in a key."),
            read("sdiff", -2, call -> reply(call, SetAlgebra::subtract))
                    .of("set")
                    .keys("RO ACCESS", 1, -1, 1)
                    .tips("nondeterministic_output_order")
                    .syntax("key...")
                    .doc(
                            "1.0.0",
                            DIFF_COST,
                            "Returns the members of the first set that are in none of the other sets."),
            write("sdiffstore", -3, call -> store(call, SetAlgebra::subtract), DENYOOM)
                    .of("set")
                    .eventOrDel("sdiffstore")
                    .key("OW UPDATE", 1)
                    .keys("RO ACCESS", 2, -1, 1)
                    .syntax("destination:key key@1...")
                    .doc(
                            "1.0.0",
                            DIFF_COST,
                            "Stores the difference between the first set and the other sets in a key."));

    private SetAlgebra() {}

    /** Passes each member of the result to a visitor exactly once. */
    @FunctionalInterface
    private interface Operation {
        void run(Sets sets, long[] refs, Sets.Visitor result);
    }

    // SINTERCARD numkeys key [key ...] [LIMIT limit]
    private static void sinterCard(Call call) {
        Args args = call.args();
        if (!call.readsRange(1, 1, Long.MAX_VALUE, NUMKEYS)) {
            return;
        }
        long keys = call.number();
        if (keys > args.count() - 2) {
            call.reply().error(NUMKEYS_TOO_MANY);
            return;
        }
        long limit = 0;
        for (int i = 2 + (int) keys; i < args.count(); i += 2) {
            if (!args.is(i, "LIMIT") || i + 1 == args.count()) {
                call.reply().error(SYNTAX);
                return;
            }
            if (!call.readsRange(i + 1, 0, Long.MAX_VALUE, LIMIT_NEGATIVE)) {
                return;
            }
            limit = call.number();
        }
        long[] refs = find(call, 2, 2 + (int) keys);
        if (refs != null) {
            call.reply().integer(countCommon(call.db().sets(), refs, limit == 0 ? Long.MAX_VALUE : limit));
        }
    }

    // SINTER, SUNION or SDIFF key [key ...]
    private static void reply(Call call, Operation operation) {
        long[] refs = find(call, 1, call.args().count());
        if (refs == null) {
            return;
        }
        RespWriter reply = call.reply();
        int[] replied = new int[1];
        int mark = reply.arrayLater();
        operation.run(call.db().sets(), refs, member -> {
            Strings.reply(reply, member);
            replied[0]++;
        });
        reply.setLength(mark, replied[0]);
    }

    // SINTERSTORE, SUNIONSTORE or SDIFFSTORE destination key [key ...]
    private static void store(Call call, Operation operation) {
        Args args = call.args();
        long[] refs = find(call, 2, args.count());
        if (refs == null) {
            return;
        }
        SetBuilder result = new SetBuilder(call.db());
        if (!call.withinBudget(() -> operation.run(call.db().sets(), refs, result::add))) {
            result.discard();
            return;
        }
        result.store(args.array(), args.offset(1), args.length(1), 0);
        call.reply().integer(result.size());
    }

    /** Looks up the sets in arguments {@code [from, to)}. Returns null after an error reply. */
    private static long @Nullable [] find(Call call, int from, int to) {
        long[] refs = new long[to - from];
        for (int i = from; i < to; i++) {
            long ref = call.find(i);
            if (ref != MISSING && call.replyIfWrongType(ref, ValueType.SET)) {
                return null;
            }
            refs[i - from] = ref;
        }
        return refs;
    }

    // -- operations -----------------------------------------------------------------------------------------------

    private static void intersect(Sets sets, long[] refs, Sets.Visitor result) {
        if (sortedBySize(sets, refs)) {
            sets.forEach(refs[0], member -> {
                if (isInAll(sets, refs, member)) {
                    result.visit(member);
                }
            });
        }
    }

    private static long countCommon(Sets sets, long[] refs, long limit) {
        if (!sortedBySize(sets, refs)) {
            return 0;
        }
        long[] count = new long[1];
        long cursor = 0;
        do {
            cursor = sets.scan(refs[0], cursor, 64, member -> {
                if (count[0] < limit && isInAll(sets, refs, member)) {
                    count[0]++;
                }
            });
        } while (cursor != 0 && count[0] < limit);
        return count[0];
    }

    private static boolean isInAll(Sets sets, long[] refs, StringView member) {
        for (int i = 1; i < refs.length; i++) {
            if (refs[i] != refs[0] && !sets.contains(refs[i], member)) {
                return false;
            }
        }
        return true;
    }

    private static void unite(Sets sets, long[] refs, Sets.Visitor result) {
        for (int i = 0; i < refs.length; i++) {
            int end = i;
            if (refs[i] != MISSING) {
                sets.forEach(refs[i], member -> {
                    if (isInNone(sets, refs, 0, end, member)) {
                        result.visit(member);
                    }
                });
            }
        }
    }

    private static void subtract(Sets sets, long[] refs, Sets.Visitor result) {
        if (refs[0] != MISSING) {
            sets.forEach(refs[0], member -> {
                if (isInNone(sets, refs, 1, refs.length, member)) {
                    result.visit(member);
                }
            });
        }
    }

    private static boolean isInNone(Sets sets, long[] refs, int from, int to, StringView member) {
        for (int i = from; i < to; i++) {
            if (refs[i] != MISSING && sets.contains(refs[i], member)) {
                return false;
            }
        }
        return true;
    }

    /** Sorts the sets by size. Returns false if one is missing, in which case the intersection is empty. */
    private static boolean sortedBySize(Sets sets, long[] refs) {
        for (int i = 0; i < refs.length; i++) {
            long ref = refs[i];
            if (ref == MISSING) {
                return false;
            }
            long size = sets.size(ref);
            int at = i;
            for (; at > 0 && sets.size(refs[at - 1]) > size; at--) {
                refs[at] = refs[at - 1];
            }
            refs[at] = ref;
        }
        return true;
    }
}
