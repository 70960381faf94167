package dev.balsa.node.command.hash;

import static dev.balsa.node.command.call.CommandError.HASH_NOT_AN_INTEGER;
import static dev.balsa.node.command.call.CommandError.HASH_NOT_A_FLOAT;
import static dev.balsa.node.command.call.CommandError.NOT_A_FLOAT;
import static dev.balsa.node.command.call.CommandError.OUT_OF_RANGE;
import static dev.balsa.node.command.call.CommandError.OVERFLOW;
import static dev.balsa.node.command.call.CommandError.SYNTAX;
import static dev.balsa.node.command.call.Row.read;
import static dev.balsa.node.command.call.Row.table;
import static dev.balsa.node.command.call.Row.write;
import static dev.balsa.node.engine.Keyspace.MISSING;
import static dev.balsa.proto.command.CommandFlag.DENYOOM;
import static dev.balsa.proto.command.CommandFlag.FAST;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.command.call.CommandError;
import dev.balsa.node.command.call.ElementScan;
import dev.balsa.node.command.call.ElementSlices;
import dev.balsa.node.command.call.LocalState;
import dev.balsa.node.command.call.LongDouble;
import dev.balsa.node.command.call.RandomPick;
import dev.balsa.node.command.call.Strings;
import dev.balsa.node.engine.Hashes;
import dev.balsa.node.engine.ValueType;
import dev.balsa.node.engine.WorkingMemory;
import dev.balsa.node.engine.value.Decimal;
import dev.balsa.node.engine.value.StringView;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Hash commands. The methods are in the order of the table. */
public final class HashCommands {
    public static final List<Command> TABLE = table(
            write("hset", -4, HashCommands::hset, DENYOOM, FAST)
                    .of("hash")
                    .event("hset")
                    .key("RW UPDATE", 1)
                    .syntax("key field_value=(field value)...")
                    .doc(
                            "2.0.0",
                            "O(N), N = fields",
                            "Sets the values of fields in a hash. Creates the key if it does not exist."),
            write("hmset", -4, HashCommands::hmset, DENYOOM, FAST)
                    .of("hash")
                    .event("hset")
                    .key("RW UPDATE", 1)
                    .replaced("4.0.0", "`HSET` with multiple field-value pairs")
                    .syntax("key field_value=(field value)...")
                    .doc(
                            "2.0.0",
                            "O(N), N = fields",
                            "Sets the values of fields in a hash. Creates the key if it does not exist."),
            write("hsetnx", 4, HashCommands::hsetNx, DENYOOM, FAST)
                    .of("hash")
                    .event("hset")
                    .key("RW INSERT", 1)
                    .syntax("key field value")
                    .doc("2.0.0", "O(1)", "Sets the value of a hash field only if the field does not exist."),
            read("hget", 3, HashCommands::hget, FAST)
                    .of("hash")
                    .key("RO ACCESS", 1)
                    .syntax("key field")
                    .doc("2.0.0", "O(1)", "Returns the value of a hash field."),
            read("hmget", -3, HashCommands::hmget, FAST)
                    .of("hash")
                    .key("RO ACCESS", 1)
                    .syntax("key field...")
                    .doc("2.0.0", "O(N), N = fields requested", "Returns the values of one or more hash fields."),
            read("hgetall", 2, HashCommands::hgetAll)
                    .of("hash")
                    .key("RO ACCESS", 1)
                    .tips("nondeterministic_output_order")
                    .syntax("key")
                    .doc("2.0.0", "O(N), N = fields", "Returns all fields and values of a hash."),
            read("hkeys", 2, call -> replyAll(call, true, false))
                    .of("hash")
                    .key("RO ACCESS", 1)
                    .tips("nondeterministic_output_order")
                    .syntax("key")
                    .doc("2.0.0", "O(N), N = fields", "Returns all field names of a hash."),
            read("hvals", 2, call -> replyAll(call, false, true))
                    .of("hash")
                    .key("RO ACCESS", 1)
                    .tips("nondeterministic_output_order")
                    .syntax("key")
                    .doc("2.0.0", "O(N), N = fields", "Returns all values of a hash."),
            read("hlen", 2, HashCommands::hlen, FAST)
                    .of("hash")
                    .key("RO", 1)
                    .syntax("key")
                    .doc("2.0.0", "O(1)", "Returns the number of fields in a hash."),
            read("hexists", 3, HashCommands::hexists, FAST)
                    .of("hash")
                    .key("RO", 1)
                    .syntax("key field")
                    .doc("2.0.0", "O(1)", "Returns whether a field exists in a hash."),
            write("hdel", -3, HashCommands::hdel, FAST)
                    .of("hash")
                    .event("hdel")
                    .key("RW DELETE", 1)
                    .syntax("key field...")
                    .doc(
                            "2.0.0",
                            "O(N), N = fields removed",
                            "Deletes fields from a hash. Deletes the key if no fields remain."),
            read("hstrlen", 3, HashCommands::hstrlen, FAST)
                    .of("hash")
                    .key("RO", 1)
                    .syntax("key field")
                    .doc("3.2.0", "O(1)", "Returns the length of the value of a hash field."),
            write("hincrby", 4, HashCommands::hincrBy, DENYOOM, FAST)
                    .of("hash")
                    .event("hincrby")
                    .key("RW ACCESS UPDATE", 1)
                    .syntax("key field increment:integer")
                    .doc("2.0.0", "O(1)", "Increments the integer value of a hash field. A missing field counts as 0."),
            write("hincrbyfloat", 4, HashCommands::hincrByFloat, DENYOOM, FAST)
                    .of("hash")
                    .event("hincrbyfloat")
                    .key("RW ACCESS UPDATE", 1)
                    .syntax("key field increment:double")
                    .doc(
                            "2.6.0",
                            "O(1)",
                            "Increments the floating-point value of a hash field. A missing field counts as 0."),
            read("hrandfield", -2, HashCommands::hrandField)
                    .of("hash")
                    .key("RO ACCESS", 1)
                    .tips("nondeterministic_output")
                    .syntax("key [options=(count:integer [WITHVALUES])]")
                    .doc("6.2.0", "O(N), N = fields returned", "Returns one or more random fields of a hash."),
            read("hscan", -3, HashCommands::hscan)
                    .of("hash")
                    .key("RO ACCESS", 1)
                    .observes(LocalState.EXPIRED_DATA)
                    .tips("nondeterministic_output")
                    .syntax("key cursor:integer [MATCH pattern] [COUNT count:integer] [NOVALUES^7.4.0]")
                    .doc(
                            "2.8.0",
                            "O(1) per call, O(N) for all fields",
                            "Iterates over the fields and values of a hash."));

    private HashCommands() {}

    // HSET key field value [field value ...]
    private static void hset(Call call) {
        int added = put(call, "hset");
        if (added >= 0) {
            call.reply().integer(added);
        }
    }

    // HMSET key field value [field value ...]
    private static void hmset(Call call) {
        if (put(call, "hmset") >= 0) {
            call.reply().ok();
        }
    }

    /** Sets the fields and returns how many are new, or -1 after replying with an error. */
    private static int put(Call call, String name) {
        Args args = call.args();
        if (args.count() % 2 == 1) {
            call.reply().error(CommandError.arity(name));
            return -1;
        }
        Hashes hashes = open(call);
        if (hashes == null) {
            return -1;
        }
        hashes.expect((args.count() - 2) / 2);
        int added = 0;
        for (int i = 2; i < args.count(); i += 2) {
            added += put(hashes, args, i) ? 1 : 0;
        }
        return added;
    }

    // HSETNX key field value
    private static void hsetNx(Call call) {
        Hashes hashes = open(call);
        if (hashes == null) {
            return;
        }
        boolean free = !finds(hashes, call.args(), 2);
        if (free) {
            put(hashes, call.args(), 2);
        } else if (hashes.expireAt() != 0) {
            // A later replay in Redis would find the field expired, and set it.
            call.rewrite().replaceCommand();
        }
        call.reply().integer(free ? 1 : 0);
    }

    // HGET key field
    private static void hget(Call call) {
        long ref = call.find(1);
        if (ref == MISSING) {
            call.reply().nil();
        } else if (!call.replyIfWrongType(ref, ValueType.HASH)) {
            replyField(call, ref, 2);
        }
    }

    // HMGET key field [field ...]
    private static void hmget(Call call) {
        long ref = call.find(1);
        if (ref != MISSING && call.replyIfWrongType(ref, ValueType.HASH)) {
            return;
        }
        int count = call.args().count();
        call.reply().array(count - 2L);
        for (int i = 2; i < count; i++) {
            if (ref == MISSING) {
                call.reply().nil();
            } else {
                replyField(call, ref, i);
            }
        }
    }

    private static void replyField(Call call, long ref, int i) {
        Hashes hashes = call.db().hashes();
        if (finds(hashes, ref, call.args(), i)) {
            Strings.reply(call.reply(), hashes.value());
        } else {
            call.reply().nil();
        }
    }

    // HGETALL key
    private static void hgetAll(Call call) {
        long ref = call.find(1);
        RespWriter reply = call.reply();
        if (ref == MISSING) {
            reply.map(0);
        } else if (!call.replyIfWrongType(ref, ValueType.HASH)) {
            Hashes hashes = call.db().hashes();
            reply.map(hashes.size(ref));
            replyAll(call, ref, true, true);
        }
    }

    // HKEYS or HVALS key
    private static void replyAll(Call call, boolean fields, boolean values) {
        long ref = call.find(1);
        if (ref == MISSING) {
            call.reply().array(0);
        } else if (!call.replyIfWrongType(ref, ValueType.HASH)) {
            Hashes hashes = call.db().hashes();
            call.reply().array(hashes.size(ref));
            replyAll(call, ref, fields, values);
        }
    }

    private static void replyAll(Call call, long ref, boolean fields, boolean values) {
        if (call.db().isLarge(ref)) {
            call.reply(ref, new ElementSlices(call.db().large(ref), call.nowMillis(), fields, values));
            return;
        }
        RespWriter reply = call.reply();
        call.db().hashes().forEach(ref, (field, value) -> {
            if (fields) {
                Strings.reply(reply, field);
            }
            if (values) {
                Strings.reply(reply, value);
            }
        });
    }

    // HLEN key
    private static void hlen(Call call) {
        long ref = call.findOrZero(1, ValueType.HASH);
        if (ref != MISSING) {
            call.reply().integer(call.db().hashes().size(ref));
        }
    }

    // HEXISTS key field
    private static void hexists(Call call) {
        long ref = call.findOrZero(1, ValueType.HASH);
        if (ref != MISSING) {
            call.reply().integer(finds(call.db().hashes(), ref, call.args(), 2) ? 1 : 0);
        }
    }

    // HDEL key field [field ...]
    private static void hdel(Call call) {
        Hashes hashes = open(call);
        if (hashes == null) {
            return;
        }
        call.replyRemoved(hashes::exists, hashes::remove);
    }

    // HSTRLEN key field
    private static void hstrlen(Call call) {
        long ref = call.findOrZero(1, ValueType.HASH);
        if (ref != MISSING) {
            Hashes hashes = call.db().hashes();
            call.reply()
                    .integer(finds(hashes, ref, call.args(), 2) ? hashes.value().length() : 0);
        }
    }

    // HINCRBY key field increment
    private static void hincrBy(Call call) {
        if (!call.readsInteger(3)) {
            return;
        }
        Hashes hashes = open(call);
        if (hashes == null) {
            return;
        }
        long value = 0;
        long expiry = 0;
        if (finds(hashes, call.args(), 2)) {
            expiry = hashes.expireAt();
            StringView old = hashes.value();
            if (!old.isInteger()) {
                call.reply().error(HASH_NOT_AN_INTEGER);
                return;
            }
            value = old.toLong();
        }
        long sum = value + call.number();
        if (((value ^ sum) & (call.number() ^ sum)) < 0) {
            call.reply().error(OVERFLOW);
            return;
        }
        byte[] text = new byte[Decimal.LENGTH_MAX];
        int length = Decimal.write(sum, text);
        hashes.update(call.args().array(), call.args().offset(2), call.args().length(2), text, length);
        if (expiry != 0) {
            exportField(call, sum, expiry);
        }
        call.reply().integer(sum);
    }

    // HINCRBYFLOAT key field increment
    private static void hincrByFloat(Call call) {
        Args args = call.args();
        LongDouble increment = LongDouble.parse(args.array(), args.offset(3), args.length(3));
        if (increment == null) {
            call.reply().error(NOT_A_FLOAT);
            return;
        }
        if (increment.isInfinite()) {
            call.reply().error(CommandError.VALUE_NAN_OR_INFINITY);
            return;
        }
        Hashes hashes = open(call);
        if (hashes == null) {
            return;
        }
        LongDouble value = LongDouble.ZERO;
        long expiry = 0;
        if (finds(hashes, args, 2)) {
            expiry = hashes.expireAt();
            byte[] old = hashes.value().copy();
            value = LongDouble.parse(old, 0, old.length);
        }
        if (value == null) {
            call.reply().error(HASH_NOT_A_FLOAT);
            return;
        }
        byte[] sum = call.sum(value, increment);
        if (sum != null) {
            hashes.update(args.array(), args.offset(2), args.length(2), sum, sum.length);
            if (expiry != 0) {
                exportField(call, sum, expiry);
            }
            call.reply().bulk(sum);
        }
    }

    /**
     * Writes the result of incrementing a field with a TTL to the change stream. Redis would otherwise count from 0
     * once the field has expired, even while loading an append-only file.
     */
    private static void exportField(Call call, Object value, long expiryMillis) {
        byte[] key = call.args().copy(1);
        byte[] field = call.args().copy(2);
        call.rewrite().add("HSET", key, field, value);
        call.rewrite().add("HPEXPIREAT", key, expiryMillis, "FIELDS", 1, field);
    }

    // HRANDFIELD key [count [WITHVALUES]]
    private static void hrandField(Call call) {
        Args args = call.args();
        if (args.count() == 2) {
            long ref = call.find(1);
            if (ref == MISSING) {
                call.reply().nil();
            } else if (!call.replyIfWrongType(ref, ValueType.HASH)) {
                Hashes hashes = call.db().hashes();
                hashes.random(ref, call.seed());
                Strings.reply(call.reply(), hashes.field());
            }
            return;
        }
        if (!RandomPick.readsCount(call, 2)) {
            return;
        }
        long count = call.number();
        if (args.count() > 4 || (args.count() == 4 && !args.is(3, "WITHVALUES"))) {
            call.reply().error(SYNTAX);
            return;
        }
        boolean withValues = args.count() == 4;
        if (withValues && (count > Long.MAX_VALUE / 2 || count < -(Long.MAX_VALUE / 2))) {
            call.reply().error(OUT_OF_RANGE);
            return;
        }
        long ref = call.find(1);
        if (ref == MISSING) {
            call.reply().array(0);
        } else if (!call.replyIfWrongType(ref, ValueType.HASH)) {
            replyRandom(call, ref, count, withValues);
        }
    }

    private static void replyRandom(Call call, long ref, long count, boolean withValues) {
        RespWriter reply = call.reply();
        Hashes hashes = call.db().hashes();
        long size = hashes.size(ref);
        long wanted = count < 0 ? -count : Math.min(count, size);
        boolean pairs = withValues && reply.protocol() == 3;
        reply.array(withValues && !pairs ? 2 * wanted : wanted);
        RandomPick pick = new RandomPick(call.seed(), size, wanted);
        Hashes.Visitor visitor = (field, value) -> {
            if (pairs) {
                reply.array(2);
            }
            Strings.reply(reply, field);
            if (withValues) {
                Strings.reply(reply, value);
            }
        };
        if (count >= 0 && pick.walks()) {
            hashes.forEach(ref, (field, value) -> {
                if (pick.selectsNext()) {
                    visitor.visit(field, value);
                }
            });
            return;
        }
        try (WorkingMemory memory = WorkingMemory.uncharged(call.keyspace())) {
            for (long left = wanted; left > 0; ) {
                long picked = hashes.random(ref, pick.nextSeed());
                if (count < 0 || pick.isNew(picked, memory)) {
                    visitor.visit(hashes.field(), hashes.value());
                    left--;
                }
            }
        }
    }

    // HSCAN key cursor [MATCH pattern] [COUNT count] [NOVALUES]
    private static void hscan(Call call) {
        ElementScan scan = ElementScan.of(call, ValueType.HASH);
        if (scan != null) {
            RespWriter reply = call.reply();
            scan.end(call.db().hashes().scan(scan.ref(), scan.cursor(), scan.count(), (field, value) -> {
                if (scan.matches(field)) {
                    Strings.reply(reply, field);
                    if (scan.values()) {
                        Strings.reply(reply, value);
                    }
                    scan.wrote(scan.values() ? 2 : 1);
                }
            }));
        }
    }

    // -- shared helpers -------------------------------------------------------------------------------------------

    /** Opens the hash in argument 1 for writing, whether or not it exists. Returns null after an error reply. */
    static @Nullable Hashes open(Call call) {
        long ref = call.find(1);
        if (ref != MISSING && call.replyIfWrongType(ref, ValueType.HASH)) {
            return null;
        }
        Hashes hashes = call.db().hashes();
        hashes.open(call.args().array(), call.args().offset(1), call.args().length(1), ref);
        return hashes;
    }

    /** Sets the field in argument {@code i} to the value in the next argument. */
    static boolean put(Hashes hashes, Args args, int i) {
        return hashes.put(
                args.array(), args.offset(i), args.length(i), args.array(), args.offset(i + 1), args.length(i + 1));
    }

    /** Returns whether the open hash has the field in argument {@code i}. */
    static boolean finds(Hashes hashes, Args args, int i) {
        return hashes.exists() && finds(hashes, hashes.ref(), args, i);
    }

    private static boolean finds(Hashes hashes, long ref, Args args, int i) {
        return hashes.find(ref, args.array(), args.offset(i), args.length(i));
    }
}
