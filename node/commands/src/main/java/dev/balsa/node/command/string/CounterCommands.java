package dev.balsa.node.command.string;

import static dev.balsa.node.command.call.CommandError.DECREMENT_OVERFLOW;
import static dev.balsa.node.command.call.CommandError.NOT_AN_INTEGER;
import static dev.balsa.node.command.call.CommandError.NOT_A_FLOAT;
import static dev.balsa.node.command.call.CommandError.OVERFLOW;
import static dev.balsa.node.command.call.Row.table;
import static dev.balsa.node.command.call.Row.write;
import static dev.balsa.node.engine.Keyspace.MISSING;
import static dev.balsa.proto.command.CommandFlag.DENYOOM;
import static dev.balsa.proto.command.CommandFlag.FAST;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.command.call.Export;
import dev.balsa.node.command.call.LongDouble;
import dev.balsa.node.command.call.Strings;
import dev.balsa.node.engine.Database;
import dev.balsa.node.engine.value.Decimal;
import dev.balsa.proto.log.Feature;
import dev.balsa.proto.resp.Args;
import java.util.List;

/** Commands on strings that hold numbers. The methods are in the order of the table. */
public final class CounterCommands {
    public static final List<Command> TABLE = table(
            write("incr", 2, CounterCommands::incr, DENYOOM, FAST)
                    .of("string")
                    .event("incrby")
                    .key("RW ACCESS UPDATE", 1)
                    .syntax("key")
                    .doc("1.0.0", "O(1)", "Increments the integer value of a key by one. A missing key counts as 0."),
            write("decr", 2, CounterCommands::decr, DENYOOM, FAST)
                    .of("string")
                    .event("incrby")
                    .key("RW ACCESS UPDATE", 1)
                    .syntax("key")
                    .doc("1.0.0", "O(1)", "Decrements the integer value of a key by one. A missing key counts as 0."),
            write("incrby", 3, CounterCommands::incrBy, DENYOOM, FAST)
                    .of("string")
                    .event("incrby")
                    .key("RW ACCESS UPDATE", 1)
                    .syntax("key increment:integer")
                    .doc(
                            "1.0.0",
                            "O(1)",
                            "Increments the integer value of a key by a number. A missing key counts as 0."),
            write("decrby", 3, CounterCommands::decrBy, DENYOOM, FAST)
                    .of("string")
                    .event("incrby")
                    .key("RW ACCESS UPDATE", 1)
                    .syntax("key decrement:integer")
                    .doc(
                            "1.0.0",
                            "O(1)",
                            "Decrements the integer value of a key by a number. A missing key counts as 0."),
            write("increx", -2, BoundedIncrement::run, DENYOOM, FAST)
                    .of("string")
                    .requires(Feature.REDIS_8)
                    .events(BoundedIncrement::announce)
                    .export(Export.WHAT_IS_LEFT)
                    .key("RW ACCESS UPDATE", 1)
                    .syntax("key [increment=(BYFLOAT float:double | BYINT integer:integer)] [SATURATE] [LBOUND "
                            + "lowerbound] [UBOUND upperbound] [expiration=(EX seconds:integer | PX "
                            + "milliseconds:integer | EXAT unix-time-seconds:unix-time | PXAT "
                            + "unix-time-milliseconds:unix-time | PERSIST)] [ENX]")
                    .doc(
                            "8.8.0",
                            "O(1)",
                            "Increments the numeric value of a key within bounds, and optionally sets"
                                    + " its expiry time."),
            write("incrbyfloat", 3, CounterCommands::incrByFloat, DENYOOM, FAST)
                    .of("string")
                    .event("incrbyfloat")
                    .key("RW ACCESS UPDATE", 1)
                    .syntax("key increment:double")
                    .doc(
                            "2.6.0",
                            "O(1)",
                            "Increments the floating-point value of a key by a number. A missing key counts as 0."));

    private static final byte[] NOTHING = {};

    private CounterCommands() {}

    // INCR key
    private static void incr(Call call) {
        add(call, 1);
    }

    // DECR key
    private static void decr(Call call) {
        add(call, -1);
    }

    // INCRBY key increment
    private static void incrBy(Call call) {
        if (call.readsInteger(2)) {
            add(call, call.number());
        }
    }

    // DECRBY key decrement
    private static void decrBy(Call call) {
        if (!call.readsInteger(2)) {
            return;
        }
        if (call.number() == Long.MIN_VALUE) {
            call.reply().error(DECREMENT_OVERFLOW);
            return;
        }
        add(call, -call.number());
    }

    // INCRBYFLOAT key increment
    private static void incrByFloat(Call call) {
        Args args = call.args();
        Database db = call.db();
        long ref = call.find(1);
        LongDouble value = LongDouble.ZERO;
        long deadline = 0;
        if (ref != MISSING) {
            if (call.replyIfWrongType(ref)) {
                return;
            }
            byte[] text = db.isInteger(ref) ? NOTHING : Strings.numberText(db, ref);
            value = db.isInteger(ref) ? LongDouble.of(db.integer(ref)) : LongDouble.parse(text, 0, text.length);
            deadline = db.expireAtMillis(ref);
        }
        LongDouble increment = value == null ? null : LongDouble.parse(args.array(), args.offset(2), args.length(2));
        if (value == null || increment == null) {
            call.reply().error(NOT_A_FLOAT);
            return;
        }
        byte[] sum = call.sum(value, increment);
        if (sum != null) {
            db.setString(args.array(), args.offset(1), args.length(1), sum, 0, sum.length, deadline);
            call.reply().bulk(sum);
        }
    }

    private static void add(Call call, long increment) {
        Args args = call.args();
        Database db = call.db();
        long ref = call.find(1);
        long value = 0;
        if (ref != MISSING) {
            if (call.replyIfWrongType(ref)) {
                return;
            }
            if (db.isInteger(ref)) {
                value = db.integer(ref);
            } else {
                byte[] text = db.valueLength(ref) > Decimal.LENGTH_MAX ? NOTHING : Strings.bytes(db, ref);
                if (!Decimal.isCanonical(text, 0, text.length)) {
                    call.reply().error(NOT_AN_INTEGER);
                    return;
                }
                value = Decimal.parse(text, 0, text.length);
            }
        }
        long sum = value + increment;
        if (((value ^ sum) & (increment ^ sum)) < 0) {
            call.reply().error(OVERFLOW);
            return;
        }
        if (ref == MISSING) {
            db.setInteger(args.array(), args.offset(1), args.length(1), sum, 0);
        } else {
            db.replaceFound(ref, sum);
        }
        call.reply().integer(sum);
    }
}
