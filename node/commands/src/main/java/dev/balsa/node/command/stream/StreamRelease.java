package dev.balsa.node.command.stream;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.Streams;
import dev.balsa.node.engine.ValueType;
import dev.balsa.node.engine.value.IdMap;
import dev.balsa.node.engine.value.Stream;
import dev.balsa.node.engine.value.StreamGroup;
import dev.balsa.node.engine.value.StreamId;
import dev.balsa.node.engine.value.StreamLookup;
import dev.balsa.proto.resp.Args;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * XNACK, which releases pending entries from their consumer so that any consumer can claim them immediately. One
 * instance serves one call.
 */
final class StreamRelease {
    private final Call call;
    private @Nullable List<StreamId> ids;
    private long retryCount = -1;
    private boolean forces;

    private StreamRelease(Call call) {
        this.call = call;
    }

    // XNACK key group <SILENT | FAIL | FATAL> IDS numids id [id ...] [RETRYCOUNT count] [FORCE]
    static void run(Call call) {
        long ref = call.find(1);
        if (ref != Keyspace.MISSING && call.replyIfWrongType(ref, ValueType.STREAM)) {
            return;
        }
        int found = StreamClaimCommands.findGroup(call, ref);
        StreamRelease command = new StreamRelease(call);
        if (found >= 0 && command.readsOptions() && command.ids != null) {
            Stream stream = Streams.forWrite(call.db(), ref);
            StreamGroup group = stream.groupForWrite(found);
            StreamLookup entries = stream.lookup();
            call.rewrite().replaceCommand();
            call.reply()
                    .integer(command.ids.stream()
                            .filter(id -> command.release(group, id, entries.has(id)))
                            .count());
        }
    }

    private boolean readsOptions() {
        Args args = call.args();
        if (!args.is(3, "SILENT") && !args.is(3, "FAIL") && !args.is(3, "FATAL")) {
            return refuses("ERR mode must be SILENT, FAIL, or FATAL");
        }
        for (int i = 4; i < args.count(); i++) {
            boolean more = i + 1 < args.count();
            if (more && args.is(i, "IDS")) {
                if (!call.readsRange(++i, 1, Long.MAX_VALUE, "ERR numids must be a positive integer")) {
                    return false;
                }
                if (call.number() >= args.count() - i) {
                    return refuses("ERR number of IDs doesn't match numids");
                }
                ids = StreamCommands.ids(call, i + 1, (int) call.number());
                if (ids == null) {
                    return false;
                }
                i += ids.size();
            } else if (more && args.is(i, "RETRYCOUNT")) {
                if (!call.readsInteger(++i)
                        || !call.readsRange(i, 0, Long.MAX_VALUE, "ERR Invalid RETRYCOUNT value, must be >= 0")) {
                    return false;
                }
                retryCount = call.number();
            } else if (args.is(i, "FORCE")) {
                forces = true;
            } else {
                return refuses("ERR Unrecognized XNACK option '" + call.cText(i) + "'");
            }
        }
        return ids != null || refuses("ERR syntax error, expected IDS keyword");
    }

    private boolean release(StreamGroup group, StreamId id, boolean exists) {
        if (forces && exists) {
            var _ = group.restore(id, 0, 0);
        }
        long place = group.pending().find(id.ms(), id.seq());
        if (place == IdMap.NONE) {
            return false;
        }
        Args args = call.args();
        long deliveries = retryCount >= 0
                ? retryCount
                : args.is(3, "FATAL")
                        ? Long.MAX_VALUE
                        : Math.max(0, group.deliveries(place) - (args.is(3, "SILENT") ? 1 : 0));
        group.release(place, deliveries);
        // The second FORCE reserves space for the XCLAIM that replaces this command for an older Redis replica.
        call.rewrite()
                .add(
                        "XNACK",
                        args.copy(1),
                        args.copy(2),
                        "SILENT",
                        "IDS",
                        1,
                        id,
                        "RETRYCOUNT",
                        deliveries,
                        exists ? List.of("FORCE", "FORCE") : List.of());
        return true;
    }

    private boolean refuses(String error) {
        call.reply().error(error);
        return false;
    }
}
