package dev.balsa.node.command.string;

import static dev.balsa.node.command.call.Row.elsewhere;
import static dev.balsa.node.command.call.Row.read;
import static dev.balsa.node.command.call.Row.table;
import static dev.balsa.node.command.call.Row.write;
import static dev.balsa.node.engine.Keyspace.MISSING;
import static dev.balsa.proto.command.CommandFlag.ADMIN;
import static dev.balsa.proto.command.CommandFlag.DENYOOM;
import static dev.balsa.proto.command.CommandFlag.FAST;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.engine.Database;
import dev.balsa.node.engine.HyperLogLogs;
import dev.balsa.node.engine.value.HyperLogLog;
import dev.balsa.proto.resp.Args;
import java.util.List;

/** HyperLogLog commands, which estimate the number of distinct elements. The methods are in the order of the table. */
public final class HyperLogLogCommands {
    public static final List<Command> TABLE = table(
            write("pfadd", -2, HyperLogLogCommands::pfadd, DENYOOM, FAST)
                    .of("hyperloglog")
                    .event("pfadd")
                    .key("RW INSERT", 1)
                    .syntax("key [element...]")
                    .doc("2.8.9", "O(1) per element", "Adds elements to a HyperLogLog."),
            read("pfcount", -2, HyperLogLogCommands::pfcount)
                    .of("hyperloglog")
                    .keys("RW ACCESS", 1, -1, 1)
                    .notes("RW because it may change the internal representation of the key, and propagate to"
                            + " replicas")
                    .syntax("key...")
                    .doc(
                            "2.8.9",
                            "O(N), N = keys",
                            "Returns the approximate number of distinct elements in one or more HyperLogLogs."),
            write("pfmerge", -2, HyperLogLogCommands::pfmerge, DENYOOM)
                    .of("hyperloglog")
                    .event("pfadd")
                    .key("RW ACCESS INSERT", 1)
                    .keys("RO ACCESS", 2, -1, 1)
                    .syntax("destkey:key sourcekey:key@1...")
                    .doc("2.8.9", "O(N), N = keys", "Merges HyperLogLogs into one."),
            write("pfdebug", 3, HyperLogLogDebug::pfdebug, DENYOOM, ADMIN)
                    .of("hyperloglog")
                    .silent()
                    .internal()
                    .key("RW ACCESS", 2)
                    .syntax("subcommand key")
                    .doc(
                            "2.8.9",
                            "O(N), N = registers",
                            "Inspects the internal representation of a HyperLogLog. Intended for tests."),
            elsewhere("pfselftest", 1, ADMIN)
                    .of("hyperloglog")
                    .internal()
                    .doc("2.8.9", "O(N), N = elements counted", "Runs a self-test of the HyperLogLog implementation."));

    private static final String NOT_ONE = "WRONGTYPE Key is not a valid HyperLogLog string value.";
    static final String CORRUPT = "INVALIDOBJ Corrupted HLL object detected";

    private HyperLogLogCommands() {}

    // PFADD key [element [element ...]]
    private static void pfadd(Call call) {
        Args args = call.args();
        long ref = call.find(1);
        if (ref != MISSING && refuses(call, ref)) {
            return;
        }
        boolean changed = ref == MISSING;
        Database db = call.db();
        boolean adds = args.count() > 2;
        if (adds && ref != MISSING && !HyperLogLog.isWhole(db.segment(), db.valueOffset(ref), db.valueLength(ref))) {
            call.reply().error(CORRUPT);
            return;
        }
        HyperLogLogs log = open(call);
        for (int i = 2; i < args.count(); i++) {
            long hash = HyperLogLog.hash(args.array(), args.offset(i), args.length(i));
            changed |= log.raise(HyperLogLog.register(hash), HyperLogLog.value(hash));
        }
        if (changed) {
            log.outdate();
        } else {
            call.quiet();
        }
        call.reply().integer(changed ? 1 : 0);
    }

    // PFCOUNT key [key ...]
    private static void pfcount(Call call) {
        Args args = call.args();
        Database db = call.db();
        if (args.count() == 2) {
            long ref = call.find(1);
            if (ref != MISSING && refuses(call, ref)) {
                return;
            }
            long known = ref == MISSING ? 0 : HyperLogLog.knownCount(db.segment(), db.valueOffset(ref));
            if (known >= 0) {
                call.reply().integer(known);
                return;
            }
        }
        byte[] registers = new byte[HyperLogLog.REGISTERS];
        if (merges(call, registers)) {
            call.reply().integer(HyperLogLog.count(registers));
        }
    }

    // PFMERGE destkey [sourcekey [sourcekey ...]]
    private static void pfmerge(Call call) {
        call.looksUp();
        Args args = call.args();
        Database db = call.db();
        byte[] registers = new byte[HyperLogLog.REGISTERS];
        if (!merges(call, registers)) {
            return;
        }
        boolean dense = false;
        for (int i = 1; i < args.count(); i++) {
            long ref = call.peek(i);
            dense |= ref != MISSING && HyperLogLog.isDense(db.segment(), db.valueOffset(ref));
        }
        HyperLogLogs log = open(call);
        if (dense) {
            log.makeDense();
        }
        for (int i = 0; i < registers.length; i++) {
            if (registers[i] != 0) {
                log.raise(i, registers[i]);
            }
        }
        log.outdate();
        call.reply().ok();
    }

    private static HyperLogLogs open(Call call) {
        return open(call, 1);
    }

    static HyperLogLogs open(Call call, int keyAt) {
        Args args = call.args();
        int sparseMaxBytes = call.keyspace().limits().hllSparseMaxBytes();
        return new HyperLogLogs(call.db(), args.array(), args.offset(keyAt), args.length(keyAt), sparseMaxBytes);
    }

    /** Merges the registers of all keys into {@code registers}; returns false after an error. */
    private static boolean merges(Call call, byte[] registers) {
        Database db = call.db();
        for (int i = 1; i < call.args().count(); i++) {
            long ref = call.find(i);
            if (ref == MISSING) {
                continue;
            }
            if (refuses(call, ref)) {
                return false;
            }
            if (!HyperLogLog.isWhole(db.segment(), db.valueOffset(ref), db.valueLength(ref))) {
                call.reply().error(CORRUPT);
                return false;
            }
            HyperLogLog.merge(db.segment(), db.valueOffset(ref), db.valueLength(ref), registers);
        }
        return true;
    }

    static boolean refuses(Call call, long ref) {
        Database db = call.db();
        if (call.replyIfWrongType(ref)) {
            return true;
        }
        if (db.isInteger(ref) || !HyperLogLog.isValid(db.segment(), db.valueOffset(ref), db.valueLength(ref))) {
            call.reply().error(NOT_ONE);
            return true;
        }
        return false;
    }
}
