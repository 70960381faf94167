package dev.balsa.node.command.server;

import static dev.balsa.node.command.call.CommandError.NO_SUCH_KEY;
import static dev.balsa.node.command.call.Row.container;
import static dev.balsa.node.command.call.Row.elsewhere;
import static dev.balsa.node.command.call.Row.read;
import static dev.balsa.node.engine.Keyspace.MISSING;
import static dev.balsa.proto.command.CommandFlag.ADMIN;
import static dev.balsa.proto.command.CommandFlag.LOADING;
import static dev.balsa.proto.command.CommandFlag.NOSCRIPT;
import static dev.balsa.proto.command.CommandFlag.STALE;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.Row;
import dev.balsa.node.command.call.Strings;
import dev.balsa.node.engine.Database;
import dev.balsa.node.engine.ValueType;
import dev.balsa.node.engine.rdb.DumpPayload;
import java.util.HexFormat;

/** The subcommands of DEBUG that test suites of clients and servers use. */
final class DebugRows {
    /** The summary of switches for Redis internals, which test suites set and which have no counterpart in Balsa. */
    public static final String SWITCH = "Has no effect. Accepted for compatibility.";

    static final Row DEBUG = container("debug", -2, ADMIN, NOSCRIPT, LOADING, STALE)
            .of("server")
            .internal()
            .doc("1.0.0", "depends on the subcommand", "Provides helpers for testing servers and clients.")
            .subs(
                    elsewhere("aof-flush-sleep", 3, ADMIN, NOSCRIPT)
                            .of("server")
                            .doc("7.0.0", "O(1)", SWITCH),
                    elsewhere("change-repl-id", 2, ADMIN, NOSCRIPT).of("server").doc("4.0.0", "O(1)", SWITCH),
                    elsewhere("digest", 2, ADMIN, NOSCRIPT)
                            .of("server")
                            .doc("1.0.0", "O(N), N = size of the data", "Returns a digest of all data on this node."),
                    read("digest-value", -2, DebugRows::digestValue, ADMIN, NOSCRIPT)
                            .of("server")
                            .keys("RO", 2, -1, 1)
                            .doc("5.0.0", "O(N), N = elements", "Returns the digest of the value of each key."),
                    elsewhere("error", 3, ADMIN, NOSCRIPT)
                            .of("server")
                            .doc("3.0.0", "O(1)", "Returns the given error."),
                    elsewhere("help", 2, LOADING, STALE).of("server").doc("1.0.0", "O(1)", "Lists the subcommands."),
                    elsewhere("jmap", 2, ADMIN, NOSCRIPT)
                            .of("server")
                            .doc("1.0.0", "O(N), N = bytes of the heap", "Returns a class histogram of the Java heap."),
                    elsewhere("loadaof", 2, ADMIN, NOSCRIPT)
                            .of("server")
                            .doc(
                                    "1.0.0",
                                    "O(1)",
                                    "Returns immediately, because all acknowledged writes are already in the log."),
                    elsewhere("log", 3, ADMIN, NOSCRIPT)
                            .of("server")
                            .doc("5.0.0", "O(1)", "Writes a line to the server's log."),
                    read("object", 3, DebugRows::object, ADMIN, NOSCRIPT)
                            .of("server")
                            .key("RO", 2)
                            .doc(
                                    "1.0.0",
                                    "O(N), N = size of the value",
                                    "Returns low-level information about how a value is stored."),
                    elsewhere("pause-cron", 3, ADMIN, NOSCRIPT).of("server").doc("7.2.0", "O(1)", SWITCH),
                    elsewhere("protocol", 3, ADMIN, NOSCRIPT)
                            .of("server")
                            .doc("6.0.0", "O(1)", "Returns a sample reply of the given protocol type."),
                    elsewhere("quicklist-packed-threshold", 3, ADMIN, NOSCRIPT)
                            .of("server")
                            .doc("7.0.0", "O(1)", SWITCH),
                    elsewhere("reload", -2, ADMIN, NOSCRIPT)
                            .of("server")
                            .doc("1.0.0", "O(N), N = keys", "Writes a dump, as SAVE does. The data stays in memory."),
                    elsewhere("replybuffer", 4, ADMIN, NOSCRIPT).of("server").doc("7.0.0", "O(1)", SWITCH),
                    read("sdslen", 3, DebugRows::sdsLength, ADMIN, NOSCRIPT)
                            .of("server")
                            .key("RO", 2)
                            .doc("1.0.0", "O(1)", "Returns the lengths of a key name and its string value."),
                    elsewhere("set-active-expire", 3, ADMIN, NOSCRIPT)
                            .of("server")
                            .doc("1.0.0", "O(1)", "Enables or disables the background deletion of expired keys."),
                    elsewhere("set-disable-deny-scripts", 3, ADMIN, NOSCRIPT)
                            .of("server")
                            .doc("7.0.0", "O(1)", SWITCH),
                    elsewhere("set-skip-checksum-validation", 3, ADMIN, NOSCRIPT)
                            .of("server")
                            .doc("6.2.0", "O(1)", SWITCH),
                    elsewhere("sleep", 3, ADMIN, NOSCRIPT)
                            .of("server")
                            .doc("1.0.0", "O(1)", "Replies after the given number of seconds."),
                    elsewhere("stringmatch-len", 4, ADMIN, NOSCRIPT)
                            .of("server")
                            .doc("1.0.0", "O(N*M), N and M = lengths", "Matches a string against a glob pattern."));

    private DebugRows() {}

    // DEBUG OBJECT key
    private static void object(Call call) {
        Database db = call.db();
        long ref = call.peek(2);
        if (ref == MISSING) {
            call.reply().error(NO_SUCH_KEY);
            return;
        }
        call.reply()
                .simple("Value at:0x" + Long.toHexString(ref) + " refcount:1 encoding:" + db.encoding(ref)
                        + " serializedlength:" + DumpPayload.valueLength(db.entry(ref))
                        + " lru:" + db.accessClock(ref) + " lru_seconds_idle:" + db.idleSeconds(ref));
    }

    // DEBUG DIGEST-VALUE [key ...]
    private static void digestValue(Call call) {
        int count = call.args().count();
        call.reply().array(count - 2);
        for (int i = 2; i < count; i++) {
            long ref = call.peek(i);
            byte[] digest = ref == MISSING ? new byte[ValueDigest.BYTES] : new ValueDigest(call, i, ref).digest();
            call.reply().simple(HexFormat.of().formatHex(digest));
        }
    }

    // DEBUG SDSLEN key
    private static void sdsLength(Call call) {
        Database db = call.db();
        long ref = call.peek(2);
        if (ref == MISSING) {
            call.reply().error(NO_SUCH_KEY);
        } else if (db.type(ref) != ValueType.STRING || db.isInteger(ref)) {
            call.reply().error("ERR Not an sds encoded string.");
        } else {
            int key = call.args().length(2);
            int value = Strings.length(db, ref);
            call.reply()
                    .simple("key_sds_len:" + key + ", key_sds_avail:0, key_zmalloc: " + key + ", val_sds_len:" + value
                            + ", val_sds_avail:0, val_zmalloc: " + value);
        }
    }
}
