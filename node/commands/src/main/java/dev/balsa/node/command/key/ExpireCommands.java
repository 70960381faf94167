package dev.balsa.node.command.key;

import static dev.balsa.node.command.call.CommandError.GT_WITH_LT;
import static dev.balsa.node.command.call.CommandError.NX_WITH_OTHERS;
import static dev.balsa.node.command.call.Row.read;
import static dev.balsa.node.command.call.Row.table;
import static dev.balsa.node.command.call.Row.write;
import static dev.balsa.node.engine.Keyspace.MISSING;
import static dev.balsa.proto.command.CommandFlag.FAST;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.command.call.CommandError;
import dev.balsa.node.command.call.Export;
import dev.balsa.proto.resp.Args;
import java.util.List;

/** Commands on the expiry times of keys. The methods are in the order of the table. */
public final class ExpireCommands {
    public static final List<Command> TABLE = table(
            write("expire", -3, call -> expire(call, "expire", true, call.nowMillis()), FAST)
                    .of("generic")
                    .ignoresValues()
                    .eventOrDel("expire")
                    .export(Export.TIMED)
                    .key("RW UPDATE", 1)
                    .syntax("key seconds:integer [condition=(NX | XX | GT | LT)^7.0.0]")
                    .doc("1.0.0", "O(1)", "Sets the time to live of a key in seconds."),
            write("pexpire", -3, call -> expire(call, "pexpire", false, call.nowMillis()), FAST)
                    .of("generic")
                    .ignoresValues()
                    .eventOrDel("expire")
                    .export(Export.TIMED)
                    .key("RW UPDATE", 1)
                    .syntax("key milliseconds:integer [condition=(NX | XX | GT | LT)^7.0.0]")
                    .doc("2.6.0", "O(1)", "Sets the time to live of a key in milliseconds."),
            write("expireat", -3, call -> expire(call, "expireat", true, 0), FAST)
                    .of("generic")
                    .ignoresValues()
                    .eventOrDel("expire")
                    .export(Export.TIMED)
                    .key("RW UPDATE", 1)
                    .syntax("key unix-time-seconds:unix-time [condition=(NX | XX | GT | LT)^7.0.0]")
                    .doc("1.2.0", "O(1)", "Sets the expiry time of a key as a Unix timestamp in seconds."),
            write("pexpireat", -3, call -> expire(call, "pexpireat", false, 0), FAST)
                    .of("generic")
                    .ignoresValues()
                    .eventOrDel("expire")
                    .export(Export.TIMED)
                    .key("RW UPDATE", 1)
                    .syntax("key unix-time-milliseconds:unix-time [condition=(NX | XX | GT | LT)^7.0.0]")
                    .doc("2.6.0", "O(1)", "Sets the expiry time of a key as a Unix timestamp in milliseconds."),
            read("ttl", 2, call -> replyExpiry(call, call.nowMillis(), true), FAST)
                    .of("generic")
                    .ignoresValues()
                    .key("RO ACCESS", 1)
                    .tips("nondeterministic_output")
                    .syntax("key")
                    .doc("1.0.0", "O(1)", "Returns the time to live of a key in seconds."),
            read("pttl", 2, call -> replyExpiry(call, call.nowMillis(), false), FAST)
                    .of("generic")
                    .ignoresValues()
                    .key("RO ACCESS", 1)
                    .tips("nondeterministic_output")
                    .syntax("key")
                    .doc("2.6.0", "O(1)", "Returns the time to live of a key in milliseconds."),
            read("expiretime", 2, call -> replyExpiry(call, 0, true), FAST)
                    .of("generic")
                    .ignoresValues()
                    .key("RO ACCESS", 1)
                    .syntax("key")
                    .doc("7.0.0", "O(1)", "Returns the expiry time of a key as a Unix timestamp in seconds."),
            read("pexpiretime", 2, call -> replyExpiry(call, 0, false), FAST)
                    .of("generic")
                    .ignoresValues()
                    .key("RO ACCESS", 1)
                    .syntax("key")
                    .doc("7.0.0", "O(1)", "Returns the expiry time of a key as a Unix timestamp in milliseconds."),
            write("persist", 2, ExpireCommands::persist, FAST)
                    .of("generic")
                    .ignoresValues()
                    .eventOrDel("persist")
                    .key("RW UPDATE", 1)
                    .syntax("key")
                    .doc("2.2.0", "O(1)", "Removes the expiry time of a key."));

    private static final int NX = 1;
    private static final int XX = 2;
    private static final int GT = 4;
    private static final int LT = 8;

    private ExpireCommands() {}

    // EXPIRE, PEXPIRE, EXPIREAT or PEXPIREAT key time [NX | XX | GT | LT]
    private static void expire(Call call, String name, boolean inSeconds, long base) {
        int conditions = conditions(call);
        if (conditions < 0 || !call.readsInteger(2)) {
            return;
        }
        long time = call.number();
        if (inSeconds) {
            if (time > Long.MAX_VALUE / 1000 || time < Long.MIN_VALUE / 1000) {
                call.reply().error(CommandError.expireTime(name));
                return;
            }
            time *= 1000;
        }
        if (time > Long.MAX_VALUE - base) {
            call.reply().error(CommandError.expireTime(name));
            return;
        }
        long deadline = time + base;
        long ref = call.findKey(1);
        if (ref == MISSING || !holds(conditions, call.db().expireAtMillis(ref), deadline)) {
            call.reply().integer(0);
            return;
        }
        if (call.isPast(deadline)) {
            call.remove(1);
        } else {
            setExpiry(call, deadline);
        }
        call.reply().integer(1);
    }

    // TTL, PTTL, EXPIRETIME or PEXPIRETIME key: -1 without an expiry time, -2 for a missing key; seconds are rounded
    private static void replyExpiry(Call call, long base, boolean inSeconds) {
        long ref = call.peekKey(1);
        if (ref == MISSING) {
            call.reply().integer(-2);
            return;
        }
        long deadline = call.db().expireAtMillis(ref);
        if (deadline == 0) {
            call.reply().integer(-1);
            return;
        }
        long millis = Math.max(deadline - base, 0);
        // (millis + 500) / 1000 would overflow for expiry times near Long.MAX_VALUE.
        call.reply().integer(inSeconds ? millis / 1000 + millis % 1000 / 500 : millis);
    }

    // PERSIST key
    private static void persist(Call call) {
        long ref = call.findKey(1);
        boolean had = ref != MISSING && call.db().expireAtMillis(ref) != 0;
        if (had) {
            setExpiry(call, 0);
        }
        call.reply().integer(had ? 1 : 0);
    }

    /** Returns the conditions from argument 3 on as a bit mask, or -1 after replying with Redis' error. */
    private static int conditions(Call call) {
        Args args = call.args();
        int bits = 0;
        for (int i = 3; i < args.count(); i++) {
            if (args.is(i, "NX")) {
                bits |= NX;
            } else if (args.is(i, "XX")) {
                bits |= XX;
            } else if (args.is(i, "GT")) {
                bits |= GT;
            } else if (args.is(i, "LT")) {
                bits |= LT;
            } else {
                call.reply().error(CommandError.unsupportedOption(call.cText(i)));
                return -1;
            }
        }
        if ((bits & NX) != 0 && bits != NX) {
            call.reply().error(NX_WITH_OTHERS);
            return -1;
        }
        if ((bits & GT) != 0 && (bits & LT) != 0) {
            call.reply().error(GT_WITH_LT);
            return -1;
        }
        return bits;
    }

    /** Returns whether the expiry time may change from {@code current} (0 = none, or infinite) to {@code next}. */
    private static boolean holds(int conditions, long current, long next) {
        boolean none = current == 0;
        return ((conditions & NX) == 0 || none)
                && ((conditions & XX) == 0 || !none)
                && ((conditions & GT) == 0 || (!none && next > current))
                && ((conditions & LT) == 0 || none || next < current);
    }

    private static void setExpiry(Call call, long deadlineMillis) {
        Args args = call.args();
        call.db().setExpiry(args.array(), args.offset(1), args.length(1), deadlineMillis);
    }
}
