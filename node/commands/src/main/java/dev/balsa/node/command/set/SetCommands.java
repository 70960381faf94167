package dev.balsa.node.command.set;

import static dev.balsa.node.command.call.CommandError.NOT_POSITIVE;
import static dev.balsa.node.command.call.CommandError.SYNTAX;
import static dev.balsa.node.command.call.Row.read;
import static dev.balsa.node.command.call.Row.table;
import static dev.balsa.node.command.call.Row.write;
import static dev.balsa.node.engine.Keyspace.MISSING;
import static dev.balsa.proto.command.CommandFlag.DENYOOM;
import static dev.balsa.proto.command.CommandFlag.FAST;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.command.call.ElementScan;
import dev.balsa.node.command.call.ElementSlices;
import dev.balsa.node.command.call.Export;
import dev.balsa.node.command.call.KeyspaceEvents;
import dev.balsa.node.command.call.RandomPick;
import dev.balsa.node.command.call.Strings;
import dev.balsa.node.engine.KeyChanges;
import dev.balsa.node.engine.Sets;
import dev.balsa.node.engine.ValueType;
import dev.balsa.node.engine.WorkingMemory;
import dev.balsa.node.engine.value.SplitMix64;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Commands on a single set. The methods are in the order of the table. */
public final class SetCommands {
    public static final List<Command> TABLE = table(
            write("sadd", -3, SetCommands::sadd, DENYOOM, FAST)
                    .of("set")
                    .event("sadd")
                    .key("RW INSERT", 1)
                    .syntax("key member...")
                    .doc("1.0.0", "O(N), N = members", "Adds members to a set. Creates the key if it does not exist."),
            write("srem", -3, SetCommands::srem, FAST)
                    .of("set")
                    .event("srem")
                    .key("RW DELETE", 1)
                    .syntax("key member...")
                    .doc(
                            "1.0.0",
                            "O(N), N = members",
                            "Removes members from a set. Deletes the key if no members remain."),
            read("sismember", 3, SetCommands::sismember, FAST)
                    .of("set")
                    .key("RO", 1)
                    .syntax("key member")
                    .doc("1.0.0", "O(1)", "Returns whether a member belongs to a set."),
            read("smismember", -3, SetCommands::smismember, FAST)
                    .of("set")
                    .key("RO ACCESS", 1)
                    .syntax("key member...")
                    .doc(
                            "6.2.0",
                            "O(N), N = members checked",
                            "Returns whether each of the given members belongs to a set."),
            read("scard", 2, SetCommands::scard, FAST)
                    .of("set")
                    .key("RO", 1)
                    .syntax("key")
                    .doc("1.0.0", "O(1)", "Returns the number of members in a set."),
            read("smembers", 2, SetCommands::smembers)
                    .of("set")
                    .key("RO ACCESS", 1)
                    .tips("nondeterministic_output_order")
                    .syntax("key")
                    .doc("1.0.0", "O(N), N = members", "Returns all members of a set."),
            write("spop", -2, SetCommands::spop, FAST)
                    .of("set")
                    .event("spop")
                    .export(Export.WHAT_IS_LEFT)
                    .key("RW ACCESS DELETE", 1)
                    .tips("nondeterministic_output")
                    .syntax("key [count:integer^3.2.0]")
                    .doc(
                            "1.0.0",
                            "O(N), N = members removed",
                            "Removes and returns one or more random members of a set."),
            read("srandmember", -2, SetCommands::srandMember)
                    .of("set")
                    .key("RO ACCESS", 1)
                    .tips("nondeterministic_output")
                    .syntax("key [count:integer^2.6.0]")
                    .doc("1.0.0", "O(N), N = members returned", "Returns one or more random members of a set."),
            write("smove", 4, SetCommands::smove, FAST)
                    .of("set")
                    .events(SetCommands::announceMoved)
                    .key("RW ACCESS DELETE", 1)
                    .key("RW INSERT", 2)
                    .syntax("source:key destination:key@1 member")
                    .doc("1.0.0", "O(1)", "Moves a member from one set to another."),
            read("sscan", -3, SetCommands::sscan)
                    .of("set")
                    .key("RO ACCESS", 1)
                    .tips("nondeterministic_output")
                    .syntax("key cursor:integer [MATCH pattern] [COUNT count:integer]")
                    .doc("2.8.0", "O(1) per call, O(N) for all members", "Iterates over the members of a set."));

    private SetCommands() {}

    // SADD key member [member ...]
    private static void sadd(Call call) {
        Sets sets = open(call);
        if (sets == null) {
            return;
        }
        Args args = call.args();
        sets.expect(args.count() - 2, args.array(), args.offset(2), args.length(2));
        int added = 0;
        for (int i = 2; i < args.count(); i++) {
            added += sets.add(args.array(), args.offset(i), args.length(i)) ? 1 : 0;
        }
        call.reply().integer(added);
    }

    // SREM key member [member ...]
    private static void srem(Call call) {
        Sets sets = open(call);
        if (sets == null) {
            return;
        }
        call.replyRemoved(sets::exists, sets::remove);
    }

    // SISMEMBER key member
    private static void sismember(Call call) {
        long ref = call.find(1);
        if (ref == MISSING || !call.replyIfWrongType(ref, ValueType.SET)) {
            call.reply().integer(contains(call, ref, 2) ? 1 : 0);
        }
    }

    // SMISMEMBER key member [member ...]
    private static void smismember(Call call) {
        long ref = call.find(1);
        if (ref == MISSING || !call.replyIfWrongType(ref, ValueType.SET)) {
            int count = call.args().count();
            call.reply().array(count - 2L);
            for (int i = 2; i < count; i++) {
                call.reply().integer(contains(call, ref, i) ? 1 : 0);
            }
        }
    }

    // SCARD key
    private static void scard(Call call) {
        long ref = call.find(1);
        if (ref == MISSING || !call.replyIfWrongType(ref, ValueType.SET)) {
            call.reply().integer(ref == MISSING ? 0 : call.db().sets().size(ref));
        }
    }

    // SMEMBERS key
    private static void smembers(Call call) {
        long ref = call.find(1);
        if (ref == MISSING) {
            call.reply().set(0);
        } else if (!call.replyIfWrongType(ref, ValueType.SET)) {
            replyAll(call, ref);
        }
    }

    // SPOP key [count]
    private static void spop(Call call) {
        Args args = call.args();
        if (args.count() > 3) {
            call.reply().error(SYNTAX);
            return;
        }
        if (args.count() == 3 && !call.readsRange(2, 0, Long.MAX_VALUE, NOT_POSITIVE)) {
            return;
        }
        Sets sets = open(call);
        if (sets == null) {
            return;
        }
        if (args.count() == 3) {
            pop(call, sets, call.number());
        } else if (sets.exists()) {
            pop(sets, call.seed(), call.reply());
        } else {
            call.reply().nil();
        }
    }

    private static void pop(Call call, Sets sets, long count) {
        RespWriter reply = call.reply();
        long size = sets.exists() ? sets.size(sets.ref()) : 0;
        if (count >= size && size > 0) {
            replyAll(call, sets.ref());
            sets.removeAll();
            return;
        }
        long wanted = Math.min(count, size);
        reply.set(wanted);
        SplitMix64 random = new SplitMix64(call.seed());
        for (long left = wanted; left > 0; left--) {
            pop(sets, random.next(), reply);
        }
    }

    /** Removes a member and replies with it. */
    private static void pop(Sets sets, long seed, RespWriter reply) {
        sets.random(sets.ref(), seed);
        Strings.reply(reply, sets.member());
        byte[] member = sets.member().copy();
        sets.remove(member, 0, member.length);
    }

    // SRANDMEMBER key [count]
    private static void srandMember(Call call) {
        Args args = call.args();
        if (args.count() > 3) {
            call.reply().error(SYNTAX);
            return;
        }
        boolean counts = args.count() == 3;
        if (counts && !RandomPick.readsCount(call, 2)) {
            return;
        }
        long ref = call.find(1);
        if (ref == MISSING) {
            if (counts) {
                call.reply().array(0);
            } else {
                call.reply().nil();
            }
        } else if (!call.replyIfWrongType(ref, ValueType.SET)) {
            if (counts) {
                replyRandom(call, ref, call.number());
            } else {
                Sets sets = call.db().sets();
                sets.random(ref, call.seed());
                Strings.reply(call.reply(), sets.member());
            }
        }
    }

    private static void replyRandom(Call call, long ref, long count) {
        RespWriter reply = call.reply();
        Sets sets = call.db().sets();
        long size = sets.size(ref);
        long wanted = count < 0 ? -count : Math.min(count, size);
        reply.array(wanted);
        RandomPick pick = new RandomPick(call.seed(), size, wanted);
        if (count >= 0 && pick.walks()) {
            sets.forEach(ref, member -> {
                if (pick.selectsNext()) {
                    Strings.reply(reply, member);
                }
            });
            return;
        }
        try (WorkingMemory memory = WorkingMemory.uncharged(call.keyspace())) {
            for (long left = wanted; left > 0; ) {
                long picked = sets.random(ref, pick.nextSeed());
                if (count < 0 || pick.isNew(picked, memory)) {
                    Strings.reply(reply, sets.member());
                    left--;
                }
            }
        }
    }

    // SMOVE source destination member
    private static void smove(Call call) {
        Args args = call.args();
        long from = call.find(1);
        long to = call.find(2);
        if (from == MISSING) {
            call.reply().integer(0);
            return;
        }
        if (call.replyIfWrongType(from, ValueType.SET) || (to != MISSING && call.replyIfWrongType(to, ValueType.SET))) {
            return;
        }
        boolean moves = contains(call, from, 3);
        if (moves && !args.same(1, 2)) {
            Sets sets = call.db().sets();
            sets.open(args.array(), args.offset(1), args.length(1), from);
            sets.remove(args.array(), args.offset(3), args.length(3));
            sets.open(args.array(), args.offset(2), args.length(2), call.peek(2));
            sets.add(args.array(), args.offset(3), args.length(3));
        }
        call.reply().integer(moves ? 1 : 0);
    }

    // SSCAN key cursor [MATCH pattern] [COUNT count]
    private static void sscan(Call call) {
        ElementScan scan = ElementScan.of(call, ValueType.SET);
        if (scan != null) {
            scan.end(call.db().sets().scan(scan.ref(), scan.cursor(), scan.count(), member -> {
                if (scan.matches(member)) {
                    Strings.reply(call.reply(), member);
                    scan.wrote(1);
                }
            }));
        }
    }

    // -- shared helpers -------------------------------------------------------------------------------------------

    /** Opens the set in argument 1 for writing, whether or not it exists. Returns null after an error reply. */
    private static @Nullable Sets open(Call call) {
        long ref = call.find(1);
        if (ref != MISSING && call.replyIfWrongType(ref, ValueType.SET)) {
            return null;
        }
        Sets sets = call.db().sets();
        sets.open(call.args().array(), call.args().offset(1), call.args().length(1), ref);
        return sets;
    }

    private static boolean contains(Call call, long ref, int i) {
        Args args = call.args();
        return ref != MISSING && call.db().sets().contains(ref, args.array(), args.offset(i), args.length(i));
    }

    private static void replyAll(Call call, long ref) {
        RespWriter reply = call.reply();
        Sets sets = call.db().sets();
        reply.set(sets.size(ref));
        if (call.db().isLarge(ref)) {
            call.reply(ref, new ElementSlices(call.db().large(ref), call.nowMillis(), true, false));
        } else {
            sets.forEach(ref, member -> Strings.reply(reply, member));
        }
    }

    private static void announceMoved(KeyspaceEvents events) {
        KeyChanges.Change from = events.change(1);
        events.event(from, KeyspaceEvents.SET, "srem");
        events.announceGone(from);
        KeyChanges.Change to = events.change(2);
        if (events.changes().contains(to)) {
            events.announceNew(to);
            events.event(to, KeyspaceEvents.SET, "sadd");
        }
    }
}
