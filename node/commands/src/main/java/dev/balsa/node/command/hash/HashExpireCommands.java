package dev.balsa.node.command.hash;

import static dev.balsa.node.command.call.CommandError.FIELDS_MISMATCH;
import static dev.balsa.node.command.call.CommandError.FIELDS_MISSING;
import static dev.balsa.node.command.call.CommandError.FIELDS_NOT_POSITIVE;
import static dev.balsa.node.command.call.CommandError.NEGATIVE_EXPIRE_TIME;
import static dev.balsa.node.command.call.CommandError.NUM_FIELDS;
import static dev.balsa.node.command.call.Row.read;
import static dev.balsa.node.command.call.Row.table;
import static dev.balsa.node.command.call.Row.write;
import static dev.balsa.node.engine.Keyspace.MISSING;
import static dev.balsa.proto.command.CommandFlag.DENYOOM;
import static dev.balsa.proto.command.CommandFlag.FAST;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.command.call.CommandError;
import dev.balsa.node.command.call.ExpireTime.Unit;
import dev.balsa.node.command.call.Export;
import dev.balsa.node.command.call.KeyspaceEvents;
import dev.balsa.node.command.call.Strings;
import dev.balsa.node.engine.Hashes;
import dev.balsa.node.engine.ValueType;
import dev.balsa.proto.log.Feature;
import dev.balsa.proto.resp.Args;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Commands on the expiry times of hash fields (Redis 7.4), and those that also read, set or delete the fields (Redis
 * 8.0). The methods are in the order of the table.
 */
public final class HashExpireCommands {
    /** The rule of the commands whose events depend on the outcome, and which therefore record them as they run. */
    private static final KeyspaceEvents.Rule BY_OUTCOME = _ -> {};

    public static final List<Command> TABLE = table(
            write("hexpire", -6, call -> expire(call, Unit.SECONDS, "hexpire"), DENYOOM, FAST)
                    .of("hash")
                    .events(BY_OUTCOME)
                    .export(Export.FIELDS)
                    .key("RW UPDATE", 1)
                    .syntax("key seconds:integer [condition=(NX | XX | GT | LT)] FIELDS "
                            + "fields=(numfields:integer field...)")
                    .doc("7.4.0", "O(N), N = fields", "Sets the time to live of hash fields in seconds."),
            write("hpexpire", -6, call -> expire(call, Unit.MILLIS, "hpexpire"), DENYOOM, FAST)
                    .of("hash")
                    .events(BY_OUTCOME)
                    .export(Export.FIELDS)
                    .key("RW UPDATE", 1)
                    .syntax("key milliseconds:integer [condition=(NX | XX | GT | LT)] FIELDS "
                            + "fields=(numfields:integer field...)")
                    .doc("7.4.0", "O(N), N = fields", "Sets the time to live of hash fields in milliseconds."),
            write("hexpireat", -6, call -> expire(call, Unit.SECONDS_AT, "hexpireat"), DENYOOM, FAST)
                    .of("hash")
                    .events(BY_OUTCOME)
                    .export(Export.FIELDS)
                    .key("RW UPDATE", 1)
                    .syntax("key unix-time-seconds:unix-time [condition=(NX | XX | GT | LT)] FIELDS "
                            + "fields=(numfields:integer field...)")
                    .doc(
                            "7.4.0",
                            "O(N), N = fields",
                            "Sets the expiry time of hash fields as a Unix timestamp in seconds."),
            write("hpexpireat", -6, call -> expire(call, Unit.MILLIS_AT, "hpexpireat"), DENYOOM, FAST)
                    .of("hash")
                    .events(BY_OUTCOME)
                    .export(Export.FIELDS)
                    .key("RW UPDATE", 1)
                    .syntax("key unix-time-milliseconds:unix-time [condition=(NX | XX | GT | LT)] FIELDS "
                            + "fields=(numfields:integer field...)")
                    .doc(
                            "7.4.0",
                            "O(N), N = fields",
                            "Sets the expiry time of hash fields as a Unix timestamp in milliseconds."),
            read("httl", -5, call -> replyExpiries(call, true, true), FAST)
                    .of("hash")
                    .key("RO ACCESS", 1)
                    .tips("nondeterministic_output")
                    .syntax("key FIELDS fields=(numfields:integer field...)")
                    .doc("7.4.0", "O(N), N = fields", "Returns the time to live of hash fields in seconds."),
            read("hpttl", -5, call -> replyExpiries(call, false, true), FAST)
                    .of("hash")
                    .key("RO ACCESS", 1)
                    .tips("nondeterministic_output")
                    .syntax("key FIELDS fields=(numfields:integer field...)")
                    .doc("7.4.0", "O(N), N = fields", "Returns the time to live of hash fields in milliseconds."),
            read("hexpiretime", -5, call -> replyExpiries(call, true, false), FAST)
                    .of("hash")
                    .key("RO ACCESS", 1)
                    .syntax("key FIELDS fields=(numfields:integer field...)")
                    .doc(
                            "7.4.0",
                            "O(N), N = fields",
                            "Returns the expiry time of hash fields as a Unix timestamp in seconds."),
            read("hpexpiretime", -5, call -> replyExpiries(call, false, false), FAST)
                    .of("hash")
                    .key("RO ACCESS", 1)
                    .syntax("key FIELDS fields=(numfields:integer field...)")
                    .doc(
                            "7.4.0",
                            "O(N), N = fields",
                            "Returns the expiry time of hash fields as a Unix timestamp in milliseconds."),
            write("hpersist", -5, HashExpireCommands::hpersist, FAST)
                    .of("hash")
                    .event("hpersist")
                    .export(Export.FIELDS)
                    .key("RW UPDATE", 1)
                    .syntax("key FIELDS fields=(numfields:integer field...)")
                    .doc("7.4.0", "O(N), N = fields", "Removes the expiry time of hash fields."),
            write("hgetdel", -5, HashExpireCommands::hgetDel, FAST)
                    .of("hash")
                    .event("hdel")
                    .export(Export.FIELDS)
                    .key("RW ACCESS DELETE", 1)
                    .syntax("key FIELDS fields=(numfields:integer field...)")
                    .doc("8.0.0", "O(N), N = fields", "Returns the values of hash fields and deletes the fields."),
            write("hgetex", -5, HashExpireCommands::hgetEx, FAST)
                    .of("hash")
                    .events(BY_OUTCOME)
                    .export(Export.FIELDS)
                    .key("RW ACCESS UPDATE", 1)
                    .syntax("key [expiration=(EX seconds:integer | PX milliseconds:integer | EXAT "
                            + "unix-time-seconds:unix-time | PXAT unix-time-milliseconds:unix-time | PERSIST)] "
                            + "FIELDS fields=(numfields:integer field...)")
                    .doc(
                            "8.0.0",
                            "O(N), N = fields",
                            "Returns the values of hash fields and optionally changes their expiry time."),
            write("hsetex", -6, HashExpireCommands::hsetEx, DENYOOM, FAST)
                    .of("hash")
                    .events(HashExpireCommands::announceSet)
                    .export(Export.FIELDS)
                    .key("RW UPDATE", 1)
                    .syntax("key [key-condition=(NX | XX)^9.1.0] [condition=(FNX | FXX)] [expiration=(EX "
                            + "seconds:integer | PX milliseconds:integer | EXAT unix-time-seconds:unix-time | PXAT "
                            + "unix-time-milliseconds:unix-time | KEEPTTL)] FIELDS fields=(numfields:integer "
                            + "data=(field value)...)")
                    .doc(
                            "8.0.0",
                            "O(N), N = fields",
                            "Sets the values of hash fields and optionally their expiry time."));

    /** The latest expiry time of a field, in milliseconds since 1970. Redis reserves two of its 48 bits. */
    static final long DEADLINE_MAX_MILLIS = (1L << 46) - 1;

    private static final int NO_FIELD = -2;
    private static final int NO_DEADLINE = -1;
    private static final int NOT_MET = 0;
    private static final int CHANGED = 1;
    private static final int DELETED = 2;

    /** Returned by {@link #readExpiry} after it has replied with an error. */
    private static final long INVALID = -1;

    private HashExpireCommands() {}

    // HEXPIRE, HPEXPIRE, HEXPIREAT or HPEXPIREAT key time [NX | XX | GT | LT] FIELDS numfields field [field ...]
    private static void expire(Call call, Unit unit, String name) {
        Args args = call.args();
        Hashes hashes = HashCommands.open(call);
        if (hashes == null) {
            return;
        }
        long deadline = readExpiry(call, 2, unit, name);
        if (deadline == INVALID) {
            return;
        }
        FieldList fields = call.supports(Feature.REDIS_8) ? FieldList.ofExpire(args) : null;
        fields = fields == null ? fieldsAtTheEnd(call) : fields;
        if (fields == null) {
            return;
        }
        call.reply().array(fields.end() - (long) fields.first());
        boolean changed = false;
        for (int i = fields.first(); i < fields.end(); i++) {
            int outcome = expire(call, hashes, i, fields.conditionAt(), deadline);
            changed |= outcome == CHANGED || outcome == DELETED;
            call.reply().integer(outcome);
        }
        if (changed) {
            announceExpiry(call, deadline);
        }
    }

    /** The form of Redis 7.4, in which the condition precedes the fields. Its errors apply to all forms. */
    private static @Nullable FieldList fieldsAtTheEnd(Call call) {
        boolean conditional = FieldList.isCondition(call.args(), 3);
        int first = readFields(call, conditional ? 4 : 3, NUM_FIELDS);
        return first < 0 ? null : new FieldList(first, call.args().count(), conditional ? 3 : 0);
    }

    private static int expire(Call call, Hashes hashes, int i, int conditionAt, long deadline) {
        Args args = call.args();
        if (!HashCommands.finds(hashes, args, i)) {
            return NO_FIELD;
        }
        if (conditionAt > 0 && !holds(args, conditionAt, hashes.expireAt(), deadline)) {
            return NOT_MET;
        }
        return setExpiry(call, hashes, i, deadline) ? CHANGED : DELETED;
    }

    /** Returns whether the condition in an argument holds. A field without an expiry time has an infinite TTL. */
    private static boolean holds(Args args, int at, long old, long deadline) {
        if (args.is(at, "NX")) {
            return old == 0;
        }
        if (args.is(at, "XX")) {
            return old != 0;
        }
        return args.is(at, "GT") ? old != 0 && deadline > old : old == 0 || deadline < old;
    }

    /** Sets the expiry time of an existing field. If the time is in the past, deletes the field and returns false. */
    private static boolean setExpiry(Call call, Hashes hashes, int i, long deadline) {
        Args args = call.args();
        if (call.isPast(deadline)) {
            hashes.remove(args.array(), args.offset(i), args.length(i));
            return false;
        }
        hashes.setExpiry(args.array(), args.offset(i), args.length(i), deadline);
        return true;
    }

    // HTTL, HPTTL, HEXPIRETIME or HPEXPIRETIME key FIELDS numfields field [field ...]
    private static void replyExpiries(Call call, boolean inSeconds, boolean fromNow) {
        Args args = call.args();
        long ref = call.find(1);
        if (ref != MISSING && call.replyIfWrongType(ref, ValueType.HASH)) {
            return;
        }
        int first = readFields(call, 2, FIELDS_NOT_POSITIVE);
        if (first < 0) {
            return;
        }
        Hashes hashes = call.db().hashes();
        call.reply().array(args.count() - (long) first);
        for (int i = first; i < args.count(); i++) {
            if (ref == MISSING || !hashes.find(ref, args.array(), args.offset(i), args.length(i))) {
                call.reply().integer(NO_FIELD);
            } else if (hashes.expireAt() == 0) {
                call.reply().integer(NO_DEADLINE);
            } else {
                long millis = hashes.expireAt() - (fromNow ? call.nowMillis() : 0);
                call.reply().integer(inSeconds ? (millis + 999) / 1000 : millis);
            }
        }
    }

    // HPERSIST key FIELDS numfields field [field ...]
    private static void hpersist(Call call) {
        Args args = call.args();
        eachField(call, (hashes, i) -> {
            if (!HashCommands.finds(hashes, args, i)) {
                call.reply().integer(NO_FIELD);
            } else if (hashes.expireAt() == 0) {
                call.reply().integer(NO_DEADLINE);
            } else {
                hashes.setExpiry(args.array(), args.offset(i), args.length(i), 0);
                call.reply().integer(CHANGED);
            }
        });
    }

    // HGETDEL key FIELDS numfields field [field ...]
    private static void hgetDel(Call call) {
        Args args = call.args();
        eachField(call, (hashes, i) -> {
            if (repliesValue(call, hashes, i)) {
                hashes.remove(args.array(), args.offset(i), args.length(i));
            }
        });
    }

    // HGETEX key [EX seconds | PX milliseconds | EXAT second | PXAT millisecond | PERSIST]
    //     FIELDS numfields field [field ...]
    private static void hgetEx(Call call) {
        Hashes hashes = HashCommands.open(call);
        if (hashes == null) {
            return;
        }
        HashFieldOptions options = HashFieldOptions.read(call, false);
        if (options == null) {
            return;
        }
        Args args = call.args();
        call.reply().array(options.end() - (long) options.firstField());
        boolean changed = false;
        for (int i = options.firstField(); i < options.end(); i++) {
            if (!repliesValue(call, hashes, i)) {
                continue;
            }
            if (options.deadlineMillis() != 0) {
                setExpiry(call, hashes, i, options.deadlineMillis());
                changed = true;
            } else if (options.persist() && hashes.expireAt() != 0) {
                hashes.setExpiry(args.array(), args.offset(i), args.length(i), 0);
                changed = true;
            }
        }
        if (changed) {
            announceExpiry(call, options.deadlineMillis());
        }
    }

    // HSETEX key [FNX | FXX] [EX seconds | PX milliseconds | EXAT second | PXAT millisecond | KEEPTTL]
    //     FIELDS numfields field value [field value ...]
    private static void hsetEx(Call call) {
        HashFieldOptions options = HashFieldOptions.read(call, true);
        if (options == null) {
            return;
        }
        Hashes hashes = HashCommands.open(call);
        if (hashes == null) {
            return;
        }
        Args args = call.args();
        if (options.keyCondition() != HashFieldOptions.Condition.NONE
                && (call.peek(1) == MISSING) == (options.keyCondition() == HashFieldOptions.Condition.ALL_EXIST)) {
            call.reply().integer(0);
            return;
        }
        if (options.condition() != HashFieldOptions.Condition.NONE) {
            boolean wanted = options.condition() == HashFieldOptions.Condition.ALL_EXIST;
            for (int i = options.firstField(); i < options.end(); i += 2) {
                if (HashCommands.finds(hashes, args, i) != wanted) {
                    call.reply().integer(0);
                    return;
                }
            }
        }
        hashes.expect((options.end() - options.firstField()) / 2);
        for (int i = options.firstField(); i < options.end(); i += 2) {
            if (options.keepTtl()) {
                hashes.update(args.array(), args.offset(i), args.length(i), args.copy(i + 1), args.length(i + 1));
            } else {
                HashCommands.put(hashes, args, i);
            }
            if (options.deadlineMillis() != 0) {
                setExpiry(call, hashes, i, options.deadlineMillis());
                call.sameField();
            }
        }
        if (options.deadlineMillis() != 0) {
            announceExpiry(call, options.deadlineMillis());
        }
        call.reply().integer(1);
    }

    /** Emits the events of HSETEX that precede those of its expiry time. */
    private static void announceSet(KeyspaceEvents events) {
        events.changes().forEach(events::announceNew);
        events.eachAlso(KeyspaceEvents.HASH, "hset");
    }

    // -- shared helpers -------------------------------------------------------------------------------------------

    /** Records the events for fields whose expiry time was set, or removed if {@code deadline} is 0. */
    private static void announceExpiry(Call call, long deadline) {
        boolean deleted = deadline != 0 && call.isPast(deadline);
        call.also(KeyspaceEvents.HASH, deleted ? "hdel" : deadline == 0 ? "hpersist" : "hexpire", 1);
        if (deleted && call.peek(1) == MISSING) {
            call.also(KeyspaceEvents.GENERIC, "del", 1);
        }
    }

    /** Changes the field in an argument and writes its element of the reply. */
    @FunctionalInterface
    private interface FieldChange {
        void run(Hashes hashes, int i);
    }

    /** Runs a change for every field of {@code FIELDS numfields field ...}, which follows the key. */
    private static void eachField(Call call, FieldChange change) {
        Hashes hashes = HashCommands.open(call);
        if (hashes == null) {
            return;
        }
        int first = readFields(call, 2, FIELDS_NOT_POSITIVE);
        if (first < 0) {
            return;
        }
        int end = call.args().count();
        call.reply().array(end - (long) first);
        for (int i = first; i < end; i++) {
            change.run(hashes, i);
        }
    }

    /** Replies with the value of the field in argument {@code i}, or replies nil and returns false. */
    private static boolean repliesValue(Call call, Hashes hashes, int i) {
        if (!HashCommands.finds(hashes, call.args(), i)) {
            call.reply().nil();
            return false;
        }
        Strings.reply(call.reply(), hashes.value());
        return true;
    }

    /**
     * Parses {@code FIELDS numfields field ...} from argument {@code i} to the end. Returns the index of the first
     * field, or -1 after replying with Redis' error.
     */
    private static int readFields(Call call, int i, String notPositive) {
        Args args = call.args();
        if (!args.is(i, "FIELDS")) {
            call.reply().error(FIELDS_MISSING);
            return -1;
        }
        if (i + 1 == args.count()) {
            call.reply().error(FIELDS_MISMATCH);
            return -1;
        }
        if (!call.readsRange(i + 1, 1, Long.MAX_VALUE, notPositive)) {
            return -1;
        }
        if (call.number() != args.count() - i - 2L) {
            call.reply().error(FIELDS_MISMATCH);
            return -1;
        }
        return i + 2;
    }

    /**
     * Parses argument {@code i} into milliseconds since 1970, possibly in the past, or replies with Redis' error and
     * returns {@link #INVALID}.
     */
    static long readExpiry(Call call, int i, Unit unit, String name) {
        if (!call.readsWithin(i, 0, Long.MAX_VALUE, NEGATIVE_EXPIRE_TIME)) {
            return INVALID;
        }
        long time = call.number();
        long now = unit.isAbsolute() ? 0 : call.nowMillis();
        long most = unit.isInSeconds() ? DEADLINE_MAX_MILLIS / 1000 : DEADLINE_MAX_MILLIS;
        if (time > most && unit == Unit.MILLIS_AT && call.isReplay() && call.supports(Feature.REDIS_8)) {
            // Valkey accepts times beyond the year 4199.
            return most;
        }
        if (time > most || time * (unit.isInSeconds() ? 1000 : 1) > DEADLINE_MAX_MILLIS - now) {
            call.reply().error(CommandError.expireTime(name));
            return INVALID;
        }
        // Use 1 as the earliest time, because 0 means "no expiry".
        return Math.max(1, time * (unit.isInSeconds() ? 1000 : 1) + now);
    }
}
