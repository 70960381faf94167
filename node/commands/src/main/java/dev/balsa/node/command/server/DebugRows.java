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

/** DEBUG: what tests of clients and servers ask for. */
final class DebugRows {
    /** Switches of Redis' own insides, which tests turn and which have no counterpart here. */
    public static final String SWITCH = "Accepted, without effect here.";

    static final Row DEBUG = container("debug", -2, ADMIN, NOSCRIPT, LOADING, STALE).of("server").internal()
            .doc("1.0.0", "depends on the subcommand", "For tests of servers and clients.").subs(
                    elsewhere("aof-flush-sleep", 3, ADMIN, NOSCRIPT).of("server").doc("7.0.0", "O(1)", SWITCH),
                    elsewhere("change-repl-id", 2, ADMIN, NOSCRIPT).of("server").doc("4.0.0", "O(1)", SWITCH),
                    elsewhere("digest", 2, ADMIN, NOSCRIPT).of("server")
                            .doc("1.0.0", "O(1)", "Replies with a digest of all data on this node."),
                    read("digest-value", -2, DebugRows::digestValue, ADMIN, NOSCRIPT).of("server")
                            .keys("RO", 2, -1, 1)
                            .doc("5.0.0", "O(N), N = elements", "Replies with the digest of each value."),
                    elsewhere("error", 3, ADMIN, NOSCRIPT).of("server")
                            .doc("3.0.0", "O(1)", "Replies with the given error."),
                    elsewhere("help", 2, LOADING, STALE).of("server").doc("1.0.0", "O(1)", "Lists the subcommands."),
                    elsewhere("jmap", 2, ADMIN, NOSCRIPT).of("server")
                            .doc("1.0.0", "O(N), N = bytes of the heap", "Writes the heap to a file."),
                    elsewhere("loadaof", 2, ADMIN, NOSCRIPT).of("server")
                            .doc("1.0.0", "O(1)", "Replies at once: what was answered is in the log."),
                    elsewhere("log", 3, ADMIN, NOSCRIPT).of("server")
                            .doc("5.0.0", "O(1)", "Writes a line to the server's log."),
                    read("object", 3, DebugRows::object, ADMIN, NOSCRIPT).of("server").key("RO", 2)
                            .doc("1.0.0", "O(1)", "Tells how a value is kept."),
                    elsewhere("pause-cron", 3, ADMIN, NOSCRIPT).of("server").doc("7.2.0", "O(1)", SWITCH),
                    elsewhere("protocol", 3, ADMIN, NOSCRIPT).of("server")
                            .doc("6.0.0", "O(1)", "Replies with a value of the given type of the protocol."),
                    elsewhere("quicklist-packed-threshold", 3, ADMIN, NOSCRIPT).of("server")
                            .doc("7.0.0", "O(1)", SWITCH),
                    elsewhere("reload", -2, ADMIN, NOSCRIPT).of("server")
                            .doc("1.0.0", "O(N), N = keys", "Writes the dump, as SAVE does; the data stay in memory."),
                    elsewhere("replybuffer", 4, ADMIN, NOSCRIPT).of("server").doc("7.0.0", "O(1)", SWITCH),
                    read("sdslen", 3, DebugRows::sdsLength, ADMIN, NOSCRIPT).of("server").key("RO", 2)
                            .doc("1.0.0", "O(1)", "Replies with the lengths of a key and its string."),
                    elsewhere("set-active-expire", 3, ADMIN, NOSCRIPT).of("server")
                            .doc("1.0.0", "O(1)", "Switches the removal of dead keys off or on."),
                    elsewhere("set-disable-deny-scripts", 3, ADMIN, NOSCRIPT).of("server")
                            .doc("7.0.0", "O(1)", SWITCH),
                    elsewhere("set-skip-checksum-validation", 3, ADMIN, NOSCRIPT).of("server")
                            .doc("6.2.0", "O(1)", SWITCH),
                    elsewhere("sleep", 3, ADMIN, NOSCRIPT).of("server")
                            .doc("1.0.0", "O(1)", "Replies after the given seconds."),
                    elsewhere("stringmatch-len", 4, ADMIN, NOSCRIPT).of("server")
                            .doc("1.0.0", "O(N*M), N and M = lengths", "Matches text with a glob pattern."));

    /** Type, version and checksum of a payload. */
    private static final int DUMP_EXTRA_BYTES = 1 + 2 + 8;

    private DebugRows() {}

    // DEBUG OBJECT key
    private static void object(Call call) {
        Database db = call.db();
        int ref = call.peek(2);
        if (ref == MISSING) {
            call.reply().error(NO_SUCH_KEY);
            return;
        }
        call.reply().simple("Value at:0x" + Integer.toHexString(ref) + " refcount:1 encoding:" + db.encoding(ref)
                + " serializedlength:" + (DumpPayload.dump(db, ref).length - DUMP_EXTRA_BYTES)
                + " lru:" + db.accessClock(ref) + " lru_seconds_idle:" + db.idleSeconds(ref));
    }

    // DEBUG DIGEST-VALUE [key ...]
    private static void digestValue(Call call) {
        int count = call.args().count();
        call.reply().array(count - 2);
        for (int i = 2; i < count; i++) {
            int ref = call.peek(i);
            byte[] digest = ref == MISSING ? new byte[ValueDigest.BYTES] : new ValueDigest(call, i, ref).digest();
            call.reply().simple(HexFormat.of().formatHex(digest));
        }
    }

    // DEBUG SDSLEN key
    private static void sdsLength(Call call) {
        Database db = call.db();
        int ref = call.peek(2);
        if (ref == MISSING) {
            call.reply().error(NO_SUCH_KEY);
        } else if (db.type(ref) != ValueType.STRING || db.isInteger(ref)) {
            call.reply().error("ERR Not an sds encoded string.");
        } else {
            int key = call.args().length(2);
            int value = Strings.length(db, ref);
            call.reply().simple("key_sds_len:" + key + ", key_sds_avail:0, key_zmalloc: " + key
                    + ", val_sds_len:" + value + ", val_sds_avail:0, val_zmalloc: " + value);
        }
    }
}
