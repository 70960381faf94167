package dev.balsa.node.command.string;

import static dev.balsa.node.engine.Keyspace.MISSING;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.engine.Database;
import dev.balsa.node.engine.value.HyperLogLog;
import dev.balsa.proto.log.Feature;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/** PFDEBUG and PFSELFTEST, which test suites use. */
public final class HyperLogLogDebug {
    private static final String OLD_NODES = "ERR PFDEBUG TODENSE waits until every node of the cluster knows it";
    private static final int ELEMENTS = 100_000;
    /** Four times the standard error. A larger deviation indicates a bug rather than chance. */
    private static final double ERROR_MAX = 4 * 1.04 / 128;

    private HyperLogLogDebug() {}

    // PFDEBUG GETREG|DECODE|ENCODING|TODENSE key
    static void pfdebug(Call call) {
        Database db = call.db();
        long ref = call.find(2);
        if (ref == MISSING) {
            call.reply().error("ERR The specified key does not exist");
            return;
        }
        if (HyperLogLogCommands.refuses(call, ref)) {
            return;
        }
        if (!HyperLogLog.isWhole(db.segment(), db.valueOffset(ref), db.valueLength(ref))) {
            call.reply().error(HyperLogLogCommands.CORRUPT);
            return;
        }
        boolean dense = HyperLogLog.isDense(db.segment(), db.valueOffset(ref));
        switch (call.args().text(1).toLowerCase(Locale.ROOT)) {
            case "getreg" -> registers(call, ref);
            case "decode" -> {
                if (dense) {
                    call.reply().error("ERR HLL encoding is not sparse");
                } else {
                    call.reply().bulk(runs(db, ref));
                }
            }
            case "encoding" -> call.reply().simple(dense ? "dense" : "sparse");
            case "todense" -> makeDense(call, dense);
            default -> call.reply().error("ERR Unknown PFDEBUG subcommand '" + call.cText(1) + "'");
        }
    }

    private static void registers(Call call, long ref) {
        Database db = call.db();
        byte[] registers = new byte[HyperLogLog.REGISTERS];
        HyperLogLog.merge(db.segment(), db.valueOffset(ref), db.valueLength(ref), registers);
        call.reply().array(registers.length);
        for (byte register : registers) {
            call.reply().integer(register);
        }
    }

    private static String runs(Database db, long ref) {
        StringBuilder text = new StringBuilder();
        long end = db.valueOffset(ref) + db.valueLength(ref);
        int bytes;
        for (long p = db.valueOffset(ref) + HyperLogLog.HEAD_BYTES; p < end; p += bytes) {
            bytes = HyperLogLog.runBytes(db.segment(), p);
            int value = HyperLogLog.runValue(db.segment(), p);
            text.append(text.isEmpty() ? "" : " ")
                    .append(value > 0 ? "v:" + value + "," : bytes == 1 ? "z:" : "Z:")
                    .append(HyperLogLog.runLength(db.segment(), p));
        }
        return text.toString();
    }

    /** A node of an older release rejects TODENSE, and would keep a different encoding of the value. */
    private static void makeDense(Call call, boolean dense) {
        if (!dense && !call.state().supports(Feature.REDIS_7_2)) {
            call.reply().error(OLD_NODES);
            return;
        }
        if (!dense) {
            HyperLogLogCommands.open(call, 2).makeDense();
        }
        call.reply().integer(dense ? 0 : 1);
    }

    /** Counts distinct elements. Returns the error line if the estimate is too far off, otherwise an empty string. */
    public static String test() {
        byte[] registers = new byte[HyperLogLog.REGISTERS];
        for (int i = 1; i <= ELEMENTS; i++) {
            byte[] element = Integer.toString(i).getBytes(StandardCharsets.US_ASCII);
            long hash = HyperLogLog.hash(element, 0, element.length);
            int at = HyperLogLog.register(hash);
            registers[at] = (byte) Math.max(registers[at], HyperLogLog.value(hash));
            long count = i % 1000 == 0 ? HyperLogLog.count(registers) : i;
            if (Math.abs(count - i) > i * ERROR_MAX) {
                return "TESTFAILED Too big error. card:" + i + " count:" + count;
            }
        }
        return "";
    }
}
