package dev.balsa.node.command.string;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.CommandError;
import dev.balsa.node.command.call.ExpireTime;
import dev.balsa.node.command.call.KeyspaceEvents;
import dev.balsa.node.command.call.LongDouble;
import dev.balsa.node.command.call.Strings;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.value.Decimal;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * INCREX, which replies with the new value and the increment that was applied. A result outside the bounds changes
 * nothing, unless SATURATE clamps it to the bound. Integers are computed as long doubles, which hold all 64 bits and
 * the carry. One instance serves one call.
 */
final class BoundedIncrement {
    private static final LongDouble INTEGER_MIN = LongDouble.of(Long.MIN_VALUE);
    private static final LongDouble INTEGER_MAX = LongDouble.of(Long.MAX_VALUE);

    private final Call call;
    private final Args args;
    private @Nullable LongDouble increment;
    private boolean floating;
    private boolean saturates;
    private int lowerAt;
    private int upperAt;
    private @Nullable LongDouble lower;
    private @Nullable LongDouble upper;
    private int timeAt;
    private long expiryMillis;
    private boolean persists;
    private boolean onlyFirstTtl;

    private BoundedIncrement(Call call) {
        this.call = call;
        args = call.args();
    }

    static void run(Call call) {
        BoundedIncrement command = new BoundedIncrement(call);
        if (command.readsOptions() && command.readsBounds() && command.readsTime()) {
            command.apply();
        }
    }

    static void announce(KeyspaceEvents events) {
        events.eachOrDel(KeyspaceEvents.STRING, events.hasOption(2, "BYFLOAT") ? "incrbyfloat" : "incrby");
    }

    private boolean readsOptions() {
        for (int i = 2; i < args.count(); i++) {
            boolean more = i + 1 < args.count();
            if (more && increment == null && (args.is(i, "BYINT") || args.is(i, "BYFLOAT"))) {
                floating = args.is(i, "BYFLOAT");
                increment = number(args.copy(++i), "Increment");
                if (increment == null || increment.isInfinite()) {
                    return increment != null && refuses("ERR BYFLOAT increment cannot be Infinity");
                }
            } else if (more && lowerAt == 0 && args.is(i, "LBOUND")) {
                lowerAt = ++i;
            } else if (more && upperAt == 0 && args.is(i, "UBOUND")) {
                upperAt = ++i;
            } else if (!saturates && args.is(i, "SATURATE")) {
                saturates = true;
            } else if (!onlyFirstTtl && !persists && args.is(i, "ENX")) {
                onlyFirstTtl = true;
            } else if (!onlyFirstTtl && !persists && timeAt == 0 && args.is(i, "PERSIST")) {
                persists = true;
            } else if (more && !persists && timeAt == 0 && SetOptions.unit(args, i) != null) {
                timeAt = ++i;
            } else {
                return refuses(CommandError.SYNTAX);
            }
        }
        return true;
    }

    private boolean readsBounds() {
        lower = lowerAt > 0 ? number(args.copy(lowerAt), "LBOUND") : floating ? null : INTEGER_MIN;
        if (lowerAt > 0 && lower == null) {
            return false;
        }
        upper = upperAt > 0 ? number(args.copy(upperAt), "UBOUND") : floating ? null : INTEGER_MAX;
        if (upperAt > 0 && upper == null) {
            return false;
        }
        boolean empty = lower != null && upper != null
                ? exceeds(lower, upper)
                : lower != null
                        ? lower.isInfinite() && lower.signum() > 0
                        : upper != null && upper.isInfinite() && upper.signum() < 0;
        return !empty || refuses("ERR LBOUND can't be greater than UBOUND");
    }

    private boolean readsTime() {
        if (timeAt == 0) {
            return !onlyFirstTtl || refuses("ERR ENX flag requires an expiration");
        }
        expiryMillis =
                ExpireTime.read(call, timeAt, Objects.requireNonNull(SetOptions.unit(args, timeAt - 1)), "increx");
        return expiryMillis != ExpireTime.INVALID;
    }

    private void apply() {
        long ref = call.find(1);
        if (ref != Keyspace.MISSING && call.replyIfWrongType(ref)) {
            return;
        }
        LongDouble value =
                ref == Keyspace.MISSING ? LongDouble.ZERO : number(Strings.numberText(call.db(), ref), "value");
        if (value == null || value.isInfinite()) {
            var _ = value != null && refuses("ERR value cannot be Infinity");
            return;
        }
        LongDouble sum = value.plus(increment == null ? LongDouble.of(1) : increment);
        LongDouble bound =
                upper != null && exceeds(sum, upper) ? upper : lower != null && exceeds(lower, sum) ? lower : null;
        LongDouble result = bound == null ? sum : bound;
        if (bound != null && !saturates || result.isInfinite()) {
            reply(value, LongDouble.ZERO);
            return;
        }
        LongDouble applied = result.plus(value.negated());
        if (!floating && (exceeds(applied, INTEGER_MAX) || exceeds(INTEGER_MIN, applied))) {
            call.reply().error("ERR applied increment would overflow");
            return;
        }
        store(result, ref == Keyspace.MISSING ? 0 : call.db().expireAtMillis(ref));
        reply(result, applied);
    }

    private void store(LongDouble result, long oldExpiryMillis) {
        boolean expires = timeAt > 0 && !(onlyFirstTtl && oldExpiryMillis != 0);
        if (expires && call.isPast(expiryMillis)) {
            call.remove(1);
            return;
        }
        byte[] text = result.text().getBytes(StandardCharsets.US_ASCII);
        call.db()
                .setString(
                        args.array(),
                        args.offset(1),
                        args.length(1),
                        text,
                        0,
                        text.length,
                        expires ? expiryMillis : persists ? 0 : oldExpiryMillis);
        if (expires || persists && oldExpiryMillis != 0) {
            call.also(KeyspaceEvents.GENERIC, expires ? "expire" : "persist", 1);
        }
    }

    private void reply(LongDouble value, LongDouble applied) {
        RespWriter reply = call.reply();
        reply.array(2);
        for (LongDouble number : List.of(value, applied)) {
            if (!floating) {
                reply.integer(Long.parseLong(number.text()));
            } else if (reply.protocol() == 2) {
                reply.bulk(number.text());
            } else {
                byte[] line = ("," + number.text() + "\r\n").getBytes(StandardCharsets.US_ASCII);
                reply.raw(line, 0, line.length);
            }
        }
    }

    /** Returns null after an error reply. */
    private @Nullable LongDouble number(byte[] text, String name) {
        LongDouble number = floating
                ? LongDouble.parse(text, 0, text.length)
                : Decimal.isCanonical(text, 0, text.length) ? LongDouble.of(Decimal.parse(text, 0, text.length)) : null;
        if (number == null) {
            call.reply()
                    .error("ERR " + name + " is not " + (floating ? "a valid float" : "an integer or out of range"));
        }
        return number;
    }

    private static boolean exceeds(LongDouble a, LongDouble b) {
        return a.isInfinite() && b.isInfinite()
                ? a.signum() > b.signum()
                : a.plus(b.negated()).signum() > 0;
    }

    private boolean refuses(String error) {
        call.reply().error(error);
        return false;
    }
}
