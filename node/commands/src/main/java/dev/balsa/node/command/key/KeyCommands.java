package dev.balsa.node.command.key;

import static dev.balsa.node.command.call.CommandError.BUSY_KEY;
import static dev.balsa.node.command.call.CommandError.DB_INDEX;
import static dev.balsa.node.command.call.CommandError.DUMP_CHECKSUM;
import static dev.balsa.node.command.call.CommandError.DUMP_FORMAT;
import static dev.balsa.node.command.call.CommandError.FIRST_DB_INDEX;
import static dev.balsa.node.command.call.CommandError.INVALID_TTL;
import static dev.balsa.node.command.call.CommandError.NO_SUCH_KEY;
import static dev.balsa.node.command.call.CommandError.SAME_OBJECT;
import static dev.balsa.node.command.call.CommandError.SECOND_DB_INDEX;
import static dev.balsa.node.command.call.CommandError.SYNTAX;
import static dev.balsa.node.command.call.Row.read;
import static dev.balsa.node.command.call.Row.table;
import static dev.balsa.node.command.call.Row.write;
import static dev.balsa.node.engine.Keyspace.MISSING;
import static dev.balsa.proto.command.CommandFlag.DENYOOM;
import static dev.balsa.proto.command.CommandFlag.FAST;
import static dev.balsa.proto.command.CommandFlag.NOSCRIPT;
import static dev.balsa.proto.command.CommandFlag.NO_MULTI;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.command.call.CommandError;
import dev.balsa.node.command.call.Export;
import dev.balsa.node.command.call.KeyspaceEvents;
import dev.balsa.node.command.call.LocalState;
import dev.balsa.node.command.call.RemoteKeyRules;
import dev.balsa.node.command.call.Row;
import dev.balsa.node.command.call.Scan;
import dev.balsa.node.command.call.ValueCopies;
import dev.balsa.node.command.series.SeriesLinks;
import dev.balsa.node.engine.ContentSize;
import dev.balsa.node.engine.Database;
import dev.balsa.node.engine.rdb.DumpPayload;
import dev.balsa.node.engine.rdb.HintedPayload;
import dev.balsa.node.engine.rdb.ModulePayload;
import dev.balsa.node.type.array.ArrayType;
import dev.balsa.node.type.series.SeriesType;
import dev.balsa.proto.log.Feature;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.slot.Slots;
import java.util.List;

/** Commands on keys of any type. The methods are in the order of the table. */
public final class KeyCommands {
    public static final List<Command> TABLE = table(
            write("del", -2, KeyCommands::del)
                    .of("generic")
                    .ignoresValues()
                    .eventOrDel("del")
                    .keys("RM DELETE", 1, -1, 1)
                    .tips("request_policy:multi_shard", "response_policy:agg_sum")
                    .syntax("key...")
                    .doc(
                            "1.0.0",
                            "O(N), N = keys and their nested items",
                            "Deletes keys. Atomic across groups if cross-group-atomicity is atomic."),
            write("unlink", -2, KeyCommands::unlink, FAST)
                    .of("generic")
                    .ignoresValues()
                    .eventOrDel("del")
                    .keys("RM DELETE", 1, -1, 1)
                    .tips("request_policy:multi_shard", "response_policy:agg_sum")
                    .syntax("key...")
                    .doc(
                            "4.0.0",
                            "O(1) per key; memory is freed asynchronously",
                            "Deletes keys and frees their memory asynchronously. Atomic across groups if"
                                    + " cross-group-atomicity is atomic."),
            read("exists", -2, KeyCommands::exists, FAST)
                    .of("generic")
                    .ignoresValues()
                    .keys("RO", 1, -1, 1)
                    .tips("request_policy:multi_shard", "response_policy:agg_sum")
                    .syntax("key...")
                    .doc("1.0.0", "O(N), N = keys", "Returns how many of the given keys exist."),
            read("touch", -2, KeyCommands::touch, FAST)
                    .of("generic")
                    .ignoresValues()
                    .keys("RO", 1, -1, 1)
                    .tips("request_policy:multi_shard", "response_policy:agg_sum")
                    .syntax("key...")
                    .doc(
                            "3.2.1",
                            "O(N), N = keys",
                            "Updates the last access time of keys and returns how many of them exist."),
            read("type", 2, KeyCommands::type, FAST)
                    .of("generic")
                    .ignoresValues()
                    .key("RO", 1)
                    .syntax("key")
                    .doc("1.0.0", "O(1)", "Returns the type of the value of a key."),
            write("rename", 3, KeyCommands::rename)
                    .of("generic")
                    .events(moved -> announceMoved(moved, "rename_from", "rename_to"))
                    .key("RW ACCESS DELETE", 1)
                    .key("OW UPDATE", 2)
                    .syntax("key newkey:key@1")
                    .doc("1.0.0", "O(1)", "Renames a key and overwrites the destination."),
            write("renamenx", 3, KeyCommands::renameNx, FAST)
                    .of("generic")
                    .events(moved -> announceMoved(moved, "rename_from", "rename_to"))
                    .key("RW ACCESS DELETE", 1)
                    .key("OW INSERT", 2)
                    .syntax("key newkey:key@1")
                    .doc("1.0.0", "O(1)", "Renames a key only if the destination does not exist."),
            write("copy", -3, KeyCommands::copy, DENYOOM)
                    .of("generic")
                    .events(placed -> announcePlaced(placed, "copy_to"))
                    .key("RO ACCESS", 1)
                    .key("OW UPDATE", 2)
                    .syntax("source:key destination:key@1 [DB destination-db:integer] [REPLACE]")
                    .doc(
                            "6.2.0",
                            "O(N), N = nested items",
                            "Copies the value and the time to live of a key to another key."),
            write("move", 3, KeyCommands::move, FAST)
                    .of("generic")
                    .events(moved -> announceMoved(moved, "move_from", "move_to"))
                    .key("RW ACCESS UPDATE", 1)
                    .syntax("key db:integer")
                    .doc("1.0.0", "O(1)", "Moves a key to another database."),
            read("dump", 2, KeyCommands::dump)
                    .of("generic")
                    .key("RO ACCESS", 1)
                    .tips("nondeterministic_output")
                    .syntax("key")
                    .doc("2.6.0", "O(N), N = size of the value", "Returns the serialized value of a key."),
            write("restore", -4, KeyCommands::restore, DENYOOM)
                    .of("generic")
                    .ignoresValues()
                    .events(placed -> announcePlaced(placed, "restore"))
                    .export(Export.TIMED)
                    .acl("dangerous")
                    .key("OW UPDATE", 1)
                    .syntax("key ttl:integer serialized-value [REPLACE^3.0.0] [ABSTTL^5.0.0] [IDLETIME "
                            + "seconds:integer^5.0.0] [FREQ frequency:integer^5.0.0]")
                    .doc("2.6.0", "O(N), N = size of the value", "Creates a key from a serialized value."),
            read("randomkey", 1, KeyCommands::randomKey)
                    .of("generic")
                    .tips("request_policy:all_shards", "response_policy:special", "nondeterministic_output")
                    .doc("1.0.0", "O(1)", "Returns a random key name."),
            read("keys", 2, Scan::keys)
                    .of("generic")
                    .acl("dangerous")
                    .observes(LocalState.ALL_KEYS)
                    .tips("request_policy:all_shards", "nondeterministic_output_order")
                    .syntax("pattern")
                    .doc("1.0.0", "O(N), N = keys in the database", "Returns all key names that match a pattern."),
            read("scan", -2, Scan::scan)
                    .of("generic")
                    .observes(LocalState.ALL_KEYS)
                    .tips("nondeterministic_output", "request_policy:special", "response_policy:special")
                    .syntax("cursor:integer [MATCH pattern] [COUNT count:integer] [TYPE type^6.0.0]")
                    .doc("2.8.0", "O(1) per call, O(N) for all keys", "Iterates over the key names of the database."),
            read("clusterscan", -2, Scan::clusterScan)
                    .of("generic")
                    .group("cluster")
                    .requires(Feature.SERVER_FEATURES)
                    .key("NOT_KEY", 1)
                    .observes(LocalState.ALL_KEYS)
                    .tips("nondeterministic_output", "request_policy:special", "response_policy:special")
                    .syntax("cursor [MATCH pattern] [COUNT count:integer] [TYPE type] [SLOT slot:integer]")
                    .doc("9.1.0", "O(1) per call, O(N) for all keys", "Iterates over the key names of all groups."),
            read("dbsize", 1, KeyCommands::dbSize, FAST)
                    .of("server")
                    .acl("keyspace")
                    .observes(LocalState.EXPIRED_DATA)
                    .tips("request_policy:all_shards", "response_policy:agg_sum")
                    .doc("1.0.0", "O(1)", "Returns the number of keys in the database."),
            write("flushdb", -1, KeyCommands::flushDb)
                    .of("server")
                    .acl("keyspace", "dangerous")
                    .observes(LocalState.ALL_KEYS)
                    .tips("request_policy:all_shards", "response_policy:all_succeeded")
                    .syntax("[async=(ASYNC^4.0.0 | SYNC^6.2.0)]")
                    .doc("1.0.0", "O(1); memory is freed asynchronously", "Deletes all keys of the current database."),
            write("flushall", -1, KeyCommands::flushAll)
                    .of("server")
                    .acl("keyspace", "dangerous")
                    .observes(LocalState.ALL_KEYS)
                    .tips("request_policy:all_shards", "response_policy:all_succeeded")
                    .syntax("[async=(ASYNC^4.0.0 | SYNC^6.2.0)]")
                    .doc("1.0.0", "O(1); memory is freed asynchronously", "Deletes all keys of all databases."),
            write("swapdb", 3, KeyCommands::swapDb, FAST)
                    .of("server")
                    .acl("keyspace", "dangerous")
                    .syntax("index1:integer index2:integer")
                    .doc("4.0.0", "O(1)", "Swaps two databases."));

    /** Proposed by a leader to its own group. */
    public static final Row EVICT = write("evict", -4, KeyCommands::evict, NOSCRIPT, NO_MULTI)
            .of("server")
            .internal()
            .doc("7.2.0", "O(N), N = keys", "Evicts keys to free memory.");

    private KeyCommands() {}

    // UNLINK key [key ...]
    private static void unlink(Call call) {
        Args args = call.args();
        int removed = 0;
        for (int i = 1; i < args.count(); i++) {
            int at = i;
            removed += call.db().remove(args.array(), args.offset(i), args.length(i), ref -> {
                        if (FreeEffort.isLarge(call, at, ref)) {
                            call.keyspace().listener().freedLater(1);
                        }
                    })
                    ? 1
                    : 0;
        }
        call.reply().integer(removed);
    }

    // DEL key [key ...]
    private static void del(Call call) {
        int removed = 0;
        for (int i = 1; i < call.args().count(); i++) {
            removed += call.remove(i) ? 1 : 0;
        }
        call.reply().integer(removed);
    }

    // BALSA EVICT database key [database key ...]
    private static void evict(Call call) {
        Args args = call.args();
        if (args.count() % 2 != 0) {
            call.reply().error(SYNTAX);
            return;
        }
        long evicted = 0;
        for (int i = 2; i < args.count(); i += 2) {
            int database = readDatabase(call, i);
            if (database < 0) {
                return;
            }
            // The target of a migration may have its copy of a fenced key already.
            boolean fenced = call.supports(Feature.TIMED_HANDOVER)
                    && call.state().slots().isLeaving(Slots.slot(args, i + 1));
            // A prepared branch relies on its watched keys.
            boolean locked = call.supports(Feature.TRANSACTION_BRANCHES)
                    && call.state().transactions().isLocked(Slots.slot(args, i + 1));
            boolean there = !fenced
                    && !locked
                    && call.keyspace().evict(database, args.array(), args.offset(i + 1), args.length(i + 1));
            evicted += there ? 1 : 0;
        }
        call.reply().integer(evicted);
    }

    // EXISTS key [key ...]
    private static void exists(Call call) {
        int found = 0;
        for (int i = 1; i < call.args().count(); i++) {
            found += call.peekKey(i) == MISSING ? 0 : 1;
        }
        call.reply().integer(found);
    }

    // TOUCH key [key ...]
    private static void touch(Call call) {
        int found = 0;
        for (int i = 1; i < call.args().count(); i++) {
            long ref = call.peekKey(i);
            if (ref != MISSING) {
                call.db().touch(ref); // TOUCH records an access even for a client with NO-TOUCH.
                found++;
            }
        }
        call.reply().integer(found);
    }

    // TYPE key
    private static void type(Call call) {
        long ref = call.peekKey(1);
        call.reply().simple(ref == MISSING ? "none" : call.db().typeName(ref));
    }

    // RENAME key newkey
    private static void rename(Call call) {
        long ref = call.find(1);
        if (ref == MISSING) {
            call.reply().error(NO_SUCH_KEY);
            return;
        }
        if (RemoteKeyRules.refusesRename(call, ref)) {
            return;
        }
        if (!call.args().same(1, 2)) {
            if (!SeriesLinks.tryRename(call, ref)) {
                return;
            }
            move(call, ref, call.db(), 2);
        }
        call.reply().ok();
    }

    // RENAMENX key newkey
    private static void renameNx(Call call) {
        long ref = call.find(1);
        if (ref == MISSING) {
            call.reply().error(NO_SUCH_KEY);
            return;
        }
        boolean free = !call.args().same(1, 2) && call.peekKey(2) == MISSING;
        if (free && (RemoteKeyRules.refusesRename(call, ref) || !SeriesLinks.tryRename(call, ref))) {
            return;
        }
        if (free) {
            move(call, ref, call.db(), 2);
        }
        call.reply().integer(free ? 1 : 0);
    }

    // COPY source destination [DB index] [REPLACE]
    private static void copy(Call call) {
        Args args = call.args();
        int targetIndex = call.databaseIndex();
        boolean replace = false;
        for (int i = 3; i < args.count(); i++) {
            if (args.is(i, "REPLACE")) {
                replace = true;
            } else if (args.is(i, "DB") && i + 1 < args.count()) {
                targetIndex = readDatabase(call, ++i);
                if (targetIndex < 0) {
                    return;
                }
            } else {
                call.reply().error(SYNTAX);
                return;
            }
        }
        if (targetIndex == call.databaseIndex() && args.same(1, 2)) {
            call.reply().error(SAME_OBJECT);
            return;
        }
        Database target = call.keyspace().database(targetIndex);
        long ref = call.find(1);
        boolean copies =
                ref != MISSING && (replace || target.findKey(args.array(), args.offset(2), args.length(2)) == MISSING);
        if (copies) {
            if (!call.reserve(ContentSize.of(call.db(), ref))
                    || !call.reserveObjects(ContentSize.objects(call.db(), ref), 0)) {
                return;
            }
            call.db().copy(ref, target, args.array(), args.offset(2), args.length(2));
        }
        call.reply().integer(copies ? 1 : 0);
    }

    // MOVE key db
    private static void move(Call call) {
        Args args = call.args();
        int targetIndex = readDatabase(call, 2);
        if (targetIndex < 0) {
            return;
        }
        if (targetIndex == call.databaseIndex()) {
            call.reply().error(SAME_OBJECT);
            return;
        }
        Database target = call.keyspace().database(targetIndex);
        long ref = call.find(1);
        boolean moves = ref != MISSING && target.findKey(args.array(), args.offset(1), args.length(1)) == MISSING;
        if (moves) {
            move(call, ref, target, 1);
        }
        call.reply().integer(moves ? 1 : 0);
    }

    // DUMP key
    private static void dump(Call call) {
        long ref = call.find(1);
        if (ref == MISSING) {
            call.reply().nil();
            return;
        }
        int most = call.reply().most();
        call.replyPayload(
                call.supports(Feature.LOSSLESS_COPIES)
                        ? HintedPayload.dump(call.db(), ref, most)
                        : DumpPayload.dump(call.db(), ref, most));
    }

    // RESTORE key ttl serialized-value [REPLACE] [ABSTTL] [IDLETIME seconds] [FREQ frequency] [INPLACE]
    private static void restore(Call call) {
        RestoreOptions options = RestoreOptions.parse(call);
        if (options == null) {
            return;
        }
        if (!options.replace() && call.findKey(1) != MISSING) {
            call.reply().error(BUSY_KEY);
            return;
        }
        if (!call.readsWithin(2, 0, Long.MAX_VALUE, INVALID_TTL)) {
            return;
        }
        long ttl = call.number();
        if (!options.absoluteTtl() && ttl > Long.MAX_VALUE - call.nowMillis() && call.supports(Feature.REDIS_7_2)) {
            call.reply().error(CommandError.expireTime("restore"));
            return;
        }
        Args args = call.args();
        if (args.length(3) > 0 && DumpPayload.isObject(args.array(), args.offset(3)) && !call.reserveObjects(1, 0)) {
            return;
        }
        long deadline = ttl == 0 || options.absoluteTtl() ? ttl : ttl + call.nowMillis();
        boolean past = deadline != 0 && call.isPast(deadline);
        switch (options.inPlace()
                ? ModulePayload.restoreInPlace(
                        call.db(), args.copy(1), past ? 0 : deadline, type -> isSupported(call, type))
                : restore(call, past ? 0 : deadline)) {
            case DONE -> {
                if (past) {
                    call.remove(1);
                } else {
                    options.note(call.db(), call.peek(1));
                }
                call.reply().ok();
            }
            case WRONG_VERSION_OR_CHECKSUM -> call.reply().error(DUMP_CHECKSUM);
            case BAD_FORMAT -> call.reply().error(DUMP_FORMAT);
        }
    }

    private static DumpPayload.Restored restore(Call call, long deadlineMillis) {
        Args args = call.args();
        if (call.supports(Feature.SERVER_FEATURES)
                && DumpPayload.hasUnknownVersion(args.array(), args.offset(3), args.length(3))) {
            return DumpPayload.Restored.WRONG_VERSION_OR_CHECKSUM;
        }
        var refusal = call.supports(Feature.REDIS_8)
                ? null
                : DumpPayload.refusalBeforeRedis8(args.array(), args.offset(3), args.length(3));
        if (refusal == null
                && !isSupported(call, DumpPayload.moduleName(args.array(), args.offset(3), args.length(3)))
                && DumpPayload.verify(args.array(), args.offset(3), args.length(3))) {
            return DumpPayload.Restored.BAD_FORMAT;
        }
        return refusal != null
                ? refusal
                : ValueCopies.restore(
                        call, args.array(), args.offset(3), args.length(3), call.db(), args.copy(1), deadlineMillis);
    }

    // RANDOMKEY
    private static void randomKey(Call call) {
        Database db = call.db();
        long ref = db.random(call.seed());
        if (ref == MISSING) {
            call.reply().nil();
        } else {
            call.reply().bulk(db.segment(), db.keyOffset(ref), db.keyLength(ref));
        }
    }

    // DBSIZE
    private static void dbSize(Call call) {
        call.reply().integer(call.db().size());
    }

    // FLUSHDB [ASYNC | SYNC]
    private static void flushDb(Call call) {
        if (readsFlushOption(call)) {
            leaves(call, call.db());
            call.db().clear();
            call.reply().ok();
        }
    }

    // FLUSHALL [ASYNC | SYNC]
    private static void flushAll(Call call) {
        if (readsFlushOption(call)) {
            for (int i = 0; i < call.keyspace().databases(); i++) {
                leaves(call, call.keyspace().database(i));
            }
            call.keyspace().clear();
            call.reply().ok();
        }
    }

    private static void leaves(Call call, Database emptied) {
        if (call.args().is(call.args().count() - 1, "ASYNC")) {
            call.keyspace().listener().freedLater(emptied.size());
        }
    }

    // SWAPDB index1 index2
    private static void swapDb(Call call) {
        if (!call.readsRange(1, Integer.MIN_VALUE, Integer.MAX_VALUE, FIRST_DB_INDEX)) {
            return;
        }
        int first = (int) call.number();
        if (!call.readsRange(2, Integer.MIN_VALUE, Integer.MAX_VALUE, SECOND_DB_INDEX)) {
            return;
        }
        int second = (int) call.number();
        int databases = call.keyspace().databases();
        if (first < 0 || first >= databases || second < 0 || second >= databases) {
            call.reply().error(DB_INDEX);
            return;
        }
        call.keyspace().swap(first, second);
        call.reply().ok();
    }

    /** Memory is freed incrementally in the background with either option, so the option is only validated. */
    private static boolean readsFlushOption(Call call) {
        Args args = call.args();
        if (args.count() == 1 || (args.count() == 2 && (args.is(1, "ASYNC") || args.is(1, "SYNC")))) {
            return true;
        }
        call.reply().error(SYNTAX);
        return false;
    }

    /** Returns whether all replicas can restore a value of the module type with this name. */
    private static boolean isSupported(Call call, String type) {
        return switch (type) {
            case ArrayType.NAME -> call.supports(Feature.ARRAYS);
            case SeriesType.NAME -> call.supports(Feature.TIME_SERIES);
            default -> true;
        };
    }

    /** Moves the value and its expiry time to the key in argument {@code to}, replacing any existing value. */
    private static void move(Call call, long ref, Database target, int to) {
        Args args = call.args();
        call.db().move(ref, target, args.array(), args.offset(to), args.length(to));
    }

    /** Returns the database index in argument {@code i}, or -1 after replying with Redis' error. */
    private static int readDatabase(Call call, int i) {
        if (!call.readsInt(i)) {
            return -1;
        }
        if (call.number() < 0 || call.number() >= call.keyspace().databases()) {
            call.reply().error(DB_INDEX);
            return -1;
        }
        return (int) call.number();
    }

    // -- events ---------------------------------------------------------------------------------------------------

    /** Emits the events of a move. The changed key that still exists is the destination. */
    private static void announceMoved(KeyspaceEvents events, String from, String to) {
        events.eachThereIsNew();
        events.changes().stream()
                .filter(events::isGone)
                .forEach(change -> events.event(change, KeyspaceEvents.GENERIC, from));
        events.changes().stream()
                .filter(change -> !events.isGone(change))
                .forEach(change -> events.event(change, KeyspaceEvents.GENERIC, to));
    }

    /** Any previous value was removed first, so the key always counts as new. */
    private static void announcePlaced(KeyspaceEvents events, String event) {
        events.eachThereIsNew();
        events.changes()
                .forEach(change -> events.event(change, KeyspaceEvents.GENERIC, events.isGone(change) ? "del" : event));
    }
}
