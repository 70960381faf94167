package dev.balsa.node.command.string;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.Comparison;
import dev.balsa.node.command.call.ExpireTime;
import dev.balsa.proto.resp.Args;
import org.jspecify.annotations.Nullable;

/**
 * The options of SET, MSETEX and GETEX. Immutable.
 *
 * @param unit null if no time is given; otherwise the time is argument {@code timeAt}
 * @param comparison null if none is given; otherwise its operand is argument {@code operandAt}
 */
public record SetOptions(
        boolean nx,
        boolean xx,
        boolean get,
        boolean keepTtl,
        boolean persist,
        ExpireTime.@Nullable Unit unit,
        int timeAt,
        @Nullable Comparison comparison,
        int operandAt) {
    static final SetOptions NONE = new SetOptions(false, false, false, false, false, null, 0, null, 0);

    private enum Variant {
        SET,
        MSETEX,
        GETEX
    }

    /** Parses the options of SET; returns null on a syntax error. */
    public static @Nullable SetOptions ofSet(Args args) {
        return args.count() == 3 ? NONE : parse(args, 3, Variant.SET);
    }

    /** Parses the options of GETEX; returns null on a syntax error. */
    static @Nullable SetOptions ofGetEx(Args args) {
        return args.count() == 2 ? NONE : parse(args, 2, Variant.GETEX);
    }

    /** Parses the options of MSETEX from argument {@code from} on; returns null on a syntax error. */
    static @Nullable SetOptions ofMsetEx(Args args, int from) {
        return args.count() == from ? NONE : parse(args, from, Variant.MSETEX);
    }

    /** Returns whether NX or XX follows a comparison. As in Redis, the opposite order is a syntax error. */
    boolean hasTwoConditions() {
        return comparison != null && (nx || xx);
    }

    /** Returns the expiry time, 0 if none is given, or {@link ExpireTime#INVALID} after an error reply. */
    long readDeadline(Call call, String commandName) {
        return unit == null ? 0 : ExpireTime.read(call, timeAt, unit, commandName);
    }

    private static @Nullable SetOptions parse(Args args, int from, Variant taker) {
        boolean set = taker != Variant.GETEX;
        boolean nx = false;
        boolean xx = false;
        boolean get = false;
        boolean keepTtl = false;
        boolean persist = false;
        ExpireTime.Unit unit = null;
        int timeAt = 0;
        Comparison comparison = null;
        int operandAt = 0;
        for (int i = from; i < args.count(); i++) {
            Comparison compared = taker == Variant.SET && !nx && !xx ? Comparison.of(args, i) : null;
            if (compared != null && i + 1 < args.count() && (comparison == null || comparison == compared)) {
                comparison = compared;
                operandAt = ++i;
            } else if (set && !xx && args.is(i, "NX")) {
                nx = true;
            } else if (set && !nx && args.is(i, "XX")) {
                xx = true;
            } else if (taker == Variant.SET && args.is(i, "GET")) {
                get = true;
            } else if (set && unit == null && args.is(i, "KEEPTTL")) {
                keepTtl = true;
            } else if (!set && unit == null && args.is(i, "PERSIST")) {
                persist = true;
            } else {
                ExpireTime.Unit named = unit(args, i);
                // The same unit may be repeated, and the last one wins. A different unit is an error.
                if (named == null || keepTtl || persist || (unit != null && unit != named) || i + 1 == args.count()) {
                    return null;
                }
                unit = named;
                timeAt = ++i;
            }
        }
        return new SetOptions(nx, xx, get, keepTtl, persist, unit, timeAt, comparison, operandAt);
    }

    static ExpireTime.@Nullable Unit unit(Args args, int i) {
        if (args.is(i, "EX")) {
            return ExpireTime.Unit.SECONDS;
        }
        if (args.is(i, "PX")) {
            return ExpireTime.Unit.MILLIS;
        }
        if (args.is(i, "EXAT")) {
            return ExpireTime.Unit.SECONDS_AT;
        }
        return args.is(i, "PXAT") ? ExpireTime.Unit.MILLIS_AT : null;
    }

    /** Returns whether the command needs the old value. */
    boolean readsValue() {
        return get() || comparison() != null;
    }
}
