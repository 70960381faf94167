package dev.balsa.node.command.string;

import static dev.balsa.node.command.call.CommandError.DELEX_CONDITION;
import static dev.balsa.node.command.call.CommandError.DELEX_TYPE;
import static dev.balsa.node.command.call.CommandError.MSETEX_NUMKEYS;
import static dev.balsa.node.command.call.CommandError.MSETEX_PAIRS;
import static dev.balsa.node.command.call.CommandError.OFFSET;
import static dev.balsa.node.command.call.CommandError.STRING_TOO_LONG;
import static dev.balsa.node.command.call.CommandError.SYNTAX;
import static dev.balsa.node.command.call.Row.read;
import static dev.balsa.node.command.call.Row.table;
import static dev.balsa.node.command.call.Row.write;
import static dev.balsa.node.engine.Keyspace.MISSING;
import static dev.balsa.proto.command.CommandFlag.DENYOOM;
import static dev.balsa.proto.command.CommandFlag.FAST;
import static dev.balsa.proto.command.CommandFlag.MOVABLEKEYS;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.command.call.CommandError;
import dev.balsa.node.command.call.Comparison;
import dev.balsa.node.command.call.ExpireTime;
import dev.balsa.node.command.call.Export;
import dev.balsa.node.command.call.KeyspaceEvents;
import dev.balsa.node.command.call.Strings;
import dev.balsa.node.engine.Database;
import dev.balsa.node.engine.KeyChanges;
import dev.balsa.node.engine.ValueType;
import dev.balsa.proto.command.KeySpec;
import dev.balsa.proto.log.Feature;
import dev.balsa.proto.resp.Args;
import java.util.ArrayList;
import java.util.List;

/** String commands. The methods are in the order of the table. */
public final class StringCommands {
    public static final List<Command> TABLE = table(
            read("get", 2, StringCommands::get, FAST)
                    .of("string")
                    .key("RO ACCESS", 1)
                    .syntax("key")
                    .doc("1.0.0", "O(1)", "Returns the string value of a key."),
            write("set", -3, StringCommands::set, DENYOOM)
                    .of("string")
                    .readsValuesIf(StringCommands::setReadsValue)
                    .events(StringCommands::announceSet)
                    .export(Export.TIMED)
                    .key("RW ACCESS UPDATE VARIABLE_FLAGS", 1)
                    .notes("RW and ACCESS due to the optional `GET` argument")
                    .syntax("key value [condition=(NX | XX | IFEQ ifeq-value^8.4.0 | IFNE ifne-value^8.4.0 | "
                            + "IFDEQ ifdeq-digest^8.4.0 | IFDNE ifdne-digest^8.4.0)^2.6.12] [GET^6.2.0] "
                            + "[expiration=(EX seconds:integer^2.6.12 | PX milliseconds:integer^2.6.12 | EXAT "
                            + "unix-time-seconds:unix-time^6.2.0 | PXAT unix-time-milliseconds:unix-time^6.2.0 | "
                            + "KEEPTTL^6.0.0)]")
                    .doc("1.0.0", "O(1)", "Sets the string value of a key, overwriting a value of any type."),
            write("getset", 3, StringCommands::getSet, DENYOOM, FAST)
                    .of("string")
                    .event("set")
                    .key("RW ACCESS UPDATE", 1)
                    .replaced("6.2.0", "SET with the GET argument")
                    .syntax("key value")
                    .doc("1.0.0", "O(1)", "Sets the string value of a key and returns the previous value."),
            write("getdel", 2, StringCommands::getDel, FAST)
                    .of("string")
                    .events(gone -> gone.eachOrDel(KeyspaceEvents.GENERIC, "del"))
                    .key("RW ACCESS DELETE", 1)
                    .syntax("key")
                    .doc("6.2.0", "O(1)", "Returns the string value of a key and deletes the key."),
            write("delex", -2, StringCommands::delEx, FAST)
                    .of("string")
                    .events(gone -> gone.eachOrDel(KeyspaceEvents.GENERIC, "del"))
                    .export(Export.WHAT_IS_LEFT)
                    .key("RW DELETE VARIABLE_FLAGS", 1)
                    .syntax("key [condition=(IFEQ ifeq-value | IFNE ifne-value | IFDEQ ifdeq-digest | IFDNE "
                            + "ifdne-digest)]")
                    .doc(
                            "8.4.0",
                            "O(1) by value, O(N) by digest, N = length of the string",
                            "Deletes a key, optionally only if its value or digest matches or differs from a given"
                                    + " one."),
            write("delifeq", 3, StringCommands::delIfEq, FAST)
                    .of("string")
                    .requires(Feature.REDIS_8)
                    .events(gone -> gone.eachOrDel(KeyspaceEvents.GENERIC, "del"))
                    .export(Export.WHAT_IS_LEFT)
                    .key("RM DELETE", 1)
                    .syntax("key value")
                    .doc("9.0.0", "O(1)", "Deletes a key if its string value equals the given one."),
            read("digest", 2, StringCommands::digest, FAST)
                    .of("string")
                    .key("RO ACCESS", 1)
                    .syntax("key")
                    .doc(
                            "8.4.0",
                            "O(N), N = length of the string",
                            "Returns the XXH3 digest of the string value of a key."),
            write("getex", -2, StringCommands::getEx, FAST)
                    .of("string")
                    .events(StringCommands::announceGetEx)
                    .export(Export.TIMED)
                    .key("RW ACCESS UPDATE", 1)
                    .notes("RW and UPDATE because it changes the TTL")
                    .syntax("key [expiration=(EX seconds:integer | PX milliseconds:integer | EXAT "
                            + "unix-time-seconds:unix-time | PXAT unix-time-milliseconds:unix-time | PERSIST)]")
                    .doc("6.2.0", "O(1)", "Returns the string value of a key and optionally changes its expiry time."),
            write("append", 3, StringCommands::append, DENYOOM, FAST)
                    .of("string")
                    .event("append")
                    .key("RW INSERT", 1)
                    .syntax("key value")
                    .doc(
                            "2.0.0",
                            "O(1) amortized",
                            "Appends a string to the value of a key. Creates the key if it does not exist."),
            read("strlen", 2, StringCommands::strlen, FAST)
                    .of("string")
                    .key("RO", 1)
                    .syntax("key")
                    .doc("2.2.0", "O(1)", "Returns the length of the string value of a key."),
            write("setrange", 4, StringCommands::setRange, DENYOOM)
                    .of("string")
                    .event("setrange")
                    .key("RW UPDATE", 1)
                    .syntax("key offset:integer value")
                    .doc(
                            "2.2.0",
                            "O(N), N = bytes written",
                            "Overwrites part of a string at an offset, padding it with zero bytes if necessary."),
            read("getrange", 4, StringCommands::getRange)
                    .of("string")
                    .key("RO ACCESS", 1)
                    .syntax("key start:integer end:integer")
                    .doc("2.4.0", "O(N), N = bytes returned", "Returns a substring of the string value of a key."),
            read("substr", 4, StringCommands::getRange)
                    .of("string")
                    .key("RO ACCESS", 1)
                    .replaced("2.0.0", "GETRANGE")
                    .syntax("key start:integer end:integer")
                    .doc("1.0.0", "O(N), N = bytes returned", "Returns a substring of the string value of a key."),
            read("mget", -2, StringCommands::mget, FAST)
                    .of("string")
                    .keys("RO ACCESS", 1, -1, 1)
                    .tips("request_policy:multi_shard")
                    .syntax("key...")
                    .doc(
                            "1.0.0",
                            "O(N), N = keys",
                            "Returns the string values of several keys. Atomic across groups if cross-group-atomicity"
                                    + " is atomic."),
            write("mset", -3, StringCommands::mset, DENYOOM)
                    .of("string")
                    .ignoresValues()
                    .events(StringCommands::announceEachArgument)
                    .keys("OW UPDATE", 1, -1, 2)
                    .tips("request_policy:multi_shard", "response_policy:all_succeeded")
                    .syntax("key_value=(key value)...")
                    .doc(
                            "1.0.1",
                            "O(N), N = keys",
                            "Sets the string values of several keys. Atomic across groups up to"
                                    + " cross-group-max-bytes."),
            write("msetnx", -3, StringCommands::msetNx, DENYOOM)
                    .of("string")
                    .ignoresValues()
                    .events(StringCommands::announceEachArgument)
                    .keys("OW INSERT", 1, -1, 2)
                    .syntax("key_value=(key value)...")
                    .doc(
                            "1.0.1",
                            "O(N), N = keys",
                            "Sets the string values of several keys only if none of them exists."),
            // No tips: a proxy that splits the keys of a request would have to recompute numkeys.
            write("msetex", -4, StringCommands::msetEx, DENYOOM, MOVABLEKEYS)
                    .of("string")
                    .ignoresValues()
                    .events(StringCommands::announceEachWithExpiry)
                    .export(Export.WHAT_IS_LEFT)
                    .keys(new KeySpec("OW UPDATE", null, 1, new KeySpec.Count(0, 1, 2)))
                    .syntax("numkeys:integer data=(key value)... [condition=(NX | XX)] [expiration=(EX "
                            + "seconds:integer | PX milliseconds:integer | EXAT unix-time-seconds:unix-time | PXAT "
                            + "unix-time-milliseconds:unix-time | KEEPTTL)]")
                    .doc(
                            "8.4.0",
                            "O(N), N = keys",
                            "Sets the string values of several keys, optionally with a common expiry time."),
            write("setnx", 3, StringCommands::setNx, DENYOOM, FAST)
                    .of("string")
                    .ignoresValues()
                    .event("set")
                    .key("OW INSERT", 1)
                    .syntax("key value")
                    .doc("1.0.0", "O(1)", "Sets the string value of a key only if the key does not exist."),
            write("setex", 4, StringCommands::setEx, DENYOOM)
                    .of("string")
                    .ignoresValues()
                    .events(StringCommands::announceWithExpiry)
                    .export(Export.TIMED)
                    .key("OW UPDATE", 1)
                    .syntax("key seconds:integer value")
                    .doc("2.0.0", "O(1)", "Sets the string value of a key with a time to live in seconds."),
            write("psetex", 4, StringCommands::psetEx, DENYOOM)
                    .of("string")
                    .ignoresValues()
                    .events(StringCommands::announceWithExpiry)
                    .export(Export.TIMED)
                    .key("OW UPDATE", 1)
                    .syntax("key milliseconds:integer value")
                    .doc("2.6.0", "O(1)", "Sets the string value of a key with a time to live in milliseconds."),
            read("lcs", -3, Lcs::run)
                    .of("string")
                    .keys("RO ACCESS", 1, 2, 1)
                    .syntax("key1:key key2:key [LEN] [IDX] [MINMATCHLEN len:integer] [WITHMATCHLEN]")
                    .doc(
                            "7.0.0",
                            "O(N*M), N and M = lengths of the strings",
                            "Returns the longest common subsequence of two strings."));

    private static final byte[] NOTHING = {};

    private StringCommands() {}

    // GET key
    private static void get(Call call) {
        long ref = call.find(1);
        if (ref == MISSING) {
            call.reply().nil();
        } else if (!call.replyIfWrongType(ref)) {
            Strings.replyInSlices(call, ref);
        }
    }

    // SET key value [NX | XX | IFEQ value | IFNE value | IFDEQ digest | IFDNE digest] [GET]
    //     [EX seconds | PX milliseconds | EXAT second | PXAT millisecond | KEEPTTL]
    private static void set(Call call) {
        if (call.args().count() == 3) {
            put(call, 2, 0); // Without options, the old value need not be looked up.
            call.reply().ok();
            return;
        }
        SetOptions options = SetOptions.ofSet(call.args());
        if (options == null || options.hasTwoConditions() && !call.supports(Feature.REDIS_8)) {
            call.reply().error(SYNTAX);
            return;
        }
        long deadline = options.readDeadline(call, "set");
        if (deadline == ExpireTime.INVALID) {
            return;
        }
        long ref = options.readsValue() ? call.find(1) : call.findKey(1);
        Comparison comparison = options.comparison();
        if (comparison != null
                && ref != MISSING
                && (call.replyIfWrongType(ref) || comparison.refusesOperand(call, options.operandAt()))) {
            return;
        }
        if (options.get()) {
            call.looksUp();
            if (!repliesString(call, ref)) {
                return;
            }
        }
        boolean refused = ref == MISSING ? options.xx() : options.nx();
        if (refused || (comparison != null && !comparison.holds(call, ref, options.operandAt()))) {
            if (!options.get()) {
                call.reply().nil();
            }
            return;
        }
        if (options.keepTtl() && ref != MISSING) {
            deadline = call.db().expireAtMillis(ref);
        }
        put(call, 2, deadline);
        if (!options.get()) {
            call.reply().ok();
        }
    }

    private static boolean setReadsValue(Args args) {
        SetOptions options = args.count() == 3 ? null : SetOptions.ofSet(args);
        return options != null && options.readsValue();
    }

    // GETSET key value
    private static void getSet(Call call) {
        call.looksUp();
        if (repliesString(call, call.find(1))) {
            put(call, 2, 0);
        }
    }

    // GETDEL key
    private static void getDel(Call call) {
        call.looksUp();
        long ref = call.find(1);
        if (repliesString(call, ref) && ref != MISSING) {
            call.remove(1);
        }
    }

    // DELEX key [IFEQ value | IFNE value | IFDEQ digest | IFDNE digest]
    private static void delEx(Call call) {
        int count = call.args().count();
        if (count == 3 || count > 4) {
            call.reply().error(CommandError.arity("delex"));
            return;
        }
        long ref = call.find(1);
        boolean removes = ref != MISSING;
        if (removes && count == 4) {
            if (call.db().type(ref) != ValueType.STRING) {
                call.reply().error(DELEX_TYPE);
                return;
            }
            Comparison comparison = Comparison.of(call.args(), 2);
            if (comparison == null) {
                call.reply().error(DELEX_CONDITION);
                return;
            }
            if (comparison.refusesOperand(call, 3)) {
                return;
            }
            removes = comparison.holds(call, ref, 3);
        }
        if (removes) {
            call.remove(1);
        }
        call.reply().integer(removes ? 1 : 0);
    }

    // DELIFEQ key value
    private static void delIfEq(Call call) {
        long ref = call.findOrZero(1, ValueType.STRING);
        if (ref != MISSING) {
            call.reply().integer(Comparison.IFEQ.holds(call, ref, 2) && call.remove(1) ? 1 : 0);
        }
    }

    // DIGEST key
    private static void digest(Call call) {
        long ref = call.find(1);
        if (ref == MISSING) {
            call.reply().nil();
        } else if (!call.replyIfWrongType(ref)) {
            call.reply().bulk(Comparison.digest(call, ref));
        }
    }

    // GETEX key [EX seconds | PX milliseconds | EXAT second | PXAT millisecond | PERSIST]
    private static void getEx(Call call) {
        call.looksUp();
        SetOptions options = SetOptions.ofGetEx(call.args());
        if (options == null) {
            call.reply().error(SYNTAX);
            return;
        }
        long ref = call.find(1);
        if (ref == MISSING) {
            call.reply().nil();
            return;
        }
        if (call.replyIfWrongType(ref)) {
            return;
        }
        long deadline = options.readDeadline(call, "getex");
        if (deadline == ExpireTime.INVALID) {
            return;
        }
        Strings.reply(call, ref);
        if (options.unit() != null && call.isPast(deadline)) {
            call.remove(1);
        } else if (options.unit() != null || options.persist()) {
            Args args = call.args();
            call.db().setExpiry(args.array(), args.offset(1), args.length(1), deadline);
        }
    }

    // APPEND key value
    private static void append(Call call) {
        long ref = call.find(1);
        int size = call.args().length(2);
        if (ref == MISSING) {
            put(call, 2, 0);
            call.reply().integer(size);
        } else if (!call.replyIfWrongType(ref)) {
            overwrite(call, ref, Strings.length(call.db(), ref), 2);
        }
    }

    // STRLEN key
    private static void strlen(Call call) {
        long ref = call.peek(1);
        if (ref == MISSING) {
            call.reply().integer(0);
        } else if (!call.replyIfWrongType(ref)) {
            call.reply().integer(Strings.length(call.db(), ref));
        }
    }

    // SETRANGE key offset value
    private static void setRange(Call call) {
        if (!call.readsWithin(2, 0, Long.MAX_VALUE, OFFSET)) {
            return;
        }
        long at = call.number();
        long ref = call.find(1);
        if (ref != MISSING && call.replyIfWrongType(ref)) {
            return;
        }
        if (call.args().length(3) == 0) {
            call.reply().integer(ref == MISSING ? 0 : Strings.length(call.db(), ref));
        } else {
            overwrite(call, ref, at, 3);
        }
    }

    // GETRANGE key start end, SUBSTR key start end
    private static void getRange(Call call) {
        if (!call.readsStartAndStop(2)) {
            return;
        }
        long start = call.start();
        long end = call.number();
        long ref = call.find(1);
        if (ref == MISSING) {
            call.reply().bulk(NOTHING);
            return;
        }
        if (call.replyIfWrongType(ref)) {
            return;
        }
        Database db = call.db();
        int length = Strings.length(db, ref);
        // In Redis, two negative indexes with start > end give an empty result, even if clamping would make them equal.
        boolean crossed = start < 0 && end < 0 && start > end;
        long from = Math.max(start < 0 ? start + length : start, 0);
        long to = Math.min(Math.max(end < 0 ? end + length : end, 0), length - 1L);
        if (crossed || from > to) {
            call.reply().bulk(NOTHING);
        } else if (db.isInteger(ref)) {
            call.reply().bulk(Strings.bytes(db, ref), (int) from, (int) (to - from + 1));
        } else {
            call.reply().bulk(db.segment(), db.valueOffset(ref) + from, (int) (to - from + 1));
        }
    }

    // MGET key [key ...]
    private static void mget(Call call) {
        int count = call.args().count();
        call.reply().array(count - 1);
        for (int i = 1; i < count; i++) {
            long ref = call.find(i);
            if (ref == MISSING || call.db().type(ref) != ValueType.STRING) {
                call.reply().nil();
            } else {
                Strings.reply(call, ref);
            }
        }
    }

    // MSET key value [key value ...]
    private static void mset(Call call) {
        if (call.args().count() % 2 == 0) {
            call.reply().error(CommandError.arity("mset"));
            return;
        }
        putPairs(call);
        call.reply().ok();
    }

    // MSETNX key value [key value ...]
    private static void msetNx(Call call) {
        int count = call.args().count();
        if (count % 2 == 0) {
            call.reply().error(CommandError.arity("msetnx"));
            return;
        }
        for (int i = 1; i < count; i += 2) {
            if (call.findKey(i) != MISSING) {
                call.reply().integer(0);
                return;
            }
        }
        putPairs(call);
        call.reply().integer(1);
    }

    // MSETEX numkeys key value [key value ...] [NX | XX]
    //     [EX seconds | PX milliseconds | EXAT second | PXAT millisecond | KEEPTTL]
    private static void msetEx(Call call) {
        Args args = call.args();
        if (!call.readsRange(1, 1, Integer.MAX_VALUE, MSETEX_NUMKEYS)) {
            return;
        }
        if (call.number() > (args.count() - 2) / 2) {
            call.reply().error(MSETEX_PAIRS);
            return;
        }
        int end = 2 + 2 * (int) call.number();
        SetOptions options = SetOptions.ofMsetEx(args, end);
        if (options == null) {
            call.reply().error(SYNTAX);
            return;
        }
        long deadline = options.readDeadline(call, "msetex");
        if (deadline == ExpireTime.INVALID) {
            return;
        }
        for (int i = 2; i < end; i += 2) {
            if (call.findKey(i) == MISSING ? options.xx() : options.nx()) {
                call.reply().integer(0);
                return;
            }
        }
        for (int i = 2; i < end; i += 2) {
            long ref = options.keepTtl() ? call.peekKey(i) : MISSING;
            put(call, i, i + 1, ref == MISSING ? deadline : call.db().expireAtMillis(ref));
        }
        call.reply().integer(1);
    }

    // SETNX key value
    private static void setNx(Call call) {
        boolean absent = call.findKey(1) == MISSING;
        if (absent) {
            put(call, 2, 0);
        }
        call.reply().integer(absent ? 1 : 0);
    }

    // SETEX key seconds value
    private static void setEx(Call call) {
        setWithTime(call, ExpireTime.Unit.SECONDS, "setex");
    }

    // PSETEX key milliseconds value
    private static void psetEx(Call call) {
        setWithTime(call, ExpireTime.Unit.MILLIS, "psetex");
    }

    private static void setWithTime(Call call, ExpireTime.Unit unit, String name) {
        long deadline = ExpireTime.read(call, 2, unit, name);
        if (deadline != ExpireTime.INVALID) {
            put(call, 3, deadline);
            call.reply().ok();
        }
    }

    private static void putPairs(Call call) {
        Args args = call.args();
        for (int i = 1; i < args.count(); i += 2) {
            call.db()
                    .setString(
                            args.array(),
                            args.offset(i),
                            args.length(i),
                            args.array(),
                            args.offset(i + 1),
                            args.length(i + 1),
                            0);
        }
    }

    /** Sets the key in argument 1 to argument {@code valueAt}. An expiry time in the past deletes the key instead. */
    private static void put(Call call, int valueAt, long deadlineMillis) {
        put(call, 1, valueAt, deadlineMillis);
    }

    private static void put(Call call, int keyAt, int valueAt, long deadlineMillis) {
        Args args = call.args();
        if (deadlineMillis != 0 && call.isPast(deadlineMillis)) {
            call.remove(keyAt);
            return;
        }
        call.db()
                .setString(
                        args.array(),
                        args.offset(keyAt),
                        args.length(keyAt),
                        args.array(),
                        args.offset(valueAt),
                        args.length(valueAt),
                        deadlineMillis);
    }

    /**
     * Writes argument {@code valueAt} at byte {@code at} of the key in argument 1, and replies with the new length or
     * Redis' error.
     */
    private static void overwrite(Call call, long ref, long at, int valueAt) {
        Args args = call.args();
        int size = args.length(valueAt);
        if (at > Strings.LENGTH_MAX_BYTES - size) {
            call.reply().error(STRING_TOO_LONG);
            return;
        }
        if (!Strings.reserve(call, ref, at)) {
            return;
        }
        call.reply()
                .integer(call.db()
                        .setRange(
                                args.array(),
                                args.offset(1),
                                args.length(1),
                                (int) at,
                                args.array(),
                                args.offset(valueAt),
                                size));
    }

    /** Replies with the string at {@code ref} or nil. Returns false after replying WRONGTYPE. */
    private static boolean repliesString(Call call, long ref) {
        if (ref == MISSING) {
            call.reply().nil();
            return true;
        }
        if (call.replyIfWrongType(ref)) {
            return false;
        }
        Strings.reply(call, ref);
        return true;
    }

    // -- events ---------------------------------------------------------------------------------------------------

    /** A key that is named twice emits "new" only once. */
    private static void announceEachArgument(KeyspaceEvents events) {
        List<KeyChanges.Change> announced = new ArrayList<>();
        for (int i = 1; i < events.args().count(); i += 2) {
            KeyChanges.Change change = events.change(i);
            if (!announced.contains(change)) {
                events.announceNew(change);
                announced.add(change);
            } else {
                events.event(change, KeyspaceEvents.OVERWRITTEN, "overwritten");
            }
            events.event(change, KeyspaceEvents.STRING, "set");
        }
    }

    private static void announceSet(KeyspaceEvents events) {
        events.each(KeyspaceEvents.STRING, "set");
        if (events.hasOption(3, "EX", "PX", "EXAT", "PXAT")) {
            events.eachAlso(KeyspaceEvents.GENERIC, "expire");
        }
    }

    /** As in Redis, MSETEX announces the TTL of each key before its value. */
    private static void announceEachWithExpiry(KeyspaceEvents events) {
        int optionsAt = 2 + 2 * (int) events.args().number(1);
        for (KeyChanges.Change change : events.changes()) {
            events.announceNew(change);
            if (events.hasOption(optionsAt, "EX", "PX", "EXAT", "PXAT")) {
                events.event(change, KeyspaceEvents.GENERIC, "expire");
            }
            events.event(change, KeyspaceEvents.STRING, "set");
            events.announceGone(change);
        }
    }

    private static void announceWithExpiry(KeyspaceEvents events) {
        events.each(KeyspaceEvents.STRING, "set");
        events.eachAlso(KeyspaceEvents.GENERIC, "expire");
    }

    private static void announceGetEx(KeyspaceEvents events) {
        boolean timed = events.hasOption(2, "EX", "PX", "EXAT", "PXAT");
        events.eachOrDel(KeyspaceEvents.GENERIC, timed ? "expire" : "persist");
    }
}
