package dev.balsa.node.command.stream;

import static dev.balsa.node.command.call.Row.table;
import static dev.balsa.node.command.call.Row.write;
import static dev.balsa.proto.command.CommandFlag.DENYOOM;
import static dev.balsa.proto.command.CommandFlag.FAST;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.command.call.CommandError;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.Streams;
import dev.balsa.node.engine.ValueType;
import dev.balsa.node.engine.value.IdempotentProducers;
import dev.balsa.node.engine.value.Stream;
import dev.balsa.node.engine.value.StreamId;
import dev.balsa.proto.log.Feature;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Idempotent producers of streams: XCFGSET, XIDMPRECORD, and the options IDMP and IDMPAUTO of XADD. */
public final class IdempotencyCommands {
    public static final List<Command> TABLE = table(
            write("xcfgset", -2, IdempotencyCommands::xcfgset, FAST)
                    .of("stream")
                    .requires(Feature.REDIS_8)
                    .silent()
                    .key("RW UPDATE", 1)
                    .syntax("key [IDMP-DURATION idmp-duration:integer] [IDMP-MAXSIZE idmp-maxsize:integer]")
                    .doc(
                            "8.6.0",
                            "O(1)",
                            "Sets the retention time and the maximum number of a stream's idempotent IDs."),
            write("xidmprecord", 5, IdempotencyCommands::xidmprecord, DENYOOM, FAST)
                    .of("stream")
                    .requires(Feature.REDIS_8)
                    .silent()
                    .key("RW UPDATE", 1)
                    .internal()
                    .syntax("key pid iid stream-id")
                    .doc("8.6.2", "O(1)", "Records the idempotent ID of an existing entry."));

    private static final int SECONDS_MAX = 86_400;
    private static final int IDS_MAX = 10_000;

    private IdempotencyCommands() {}

    // XCFGSET key [IDMP-DURATION seconds] [IDMP-MAXSIZE entries]
    private static void xcfgset(Call call) {
        long ref = find(call);
        if (ref == Keyspace.MISSING) {
            return;
        }
        Args args = call.args();
        int seconds = 0;
        int ids = 0;
        for (int i = 2; i < args.count(); i += 2) {
            if (i + 1 < args.count() && args.is(i, "IDMP-DURATION")) {
                seconds = limit(call, i, seconds, SECONDS_MAX, "seconds");
            } else if (i + 1 < args.count() && args.is(i, "IDMP-MAXSIZE")) {
                ids = limit(call, i, ids, IDS_MAX, "entries");
            } else {
                call.reply().error(CommandError.SYNTAX);
                return;
            }
            if (seconds < 0 || ids < 0) {
                return;
            }
        }
        if (args.count() == 2) {
            call.reply().error("ERR At least one parameter must be specified");
            return;
        }
        IdempotentProducers old = Streams.at(call.db(), ref).producers();
        int oldSeconds = old == null ? IdempotentProducers.DEFAULT_SECONDS : old.seconds();
        int oldIds = old == null ? IdempotentProducers.DEFAULT_IDS : old.idsMax();
        if (seconds != 0 && seconds != oldSeconds || ids != 0 && ids != oldIds) {
            Streams.forWrite(call.db(), ref)
                    .configureProducers(seconds == 0 ? oldSeconds : seconds, ids == 0 ? oldIds : ids);
        }
        call.reply().ok();
    }

    /** Returns the value of the option in argument {@code i}, or -1 after an error reply. */
    private static int limit(Call call, int i, int earlier, int most, String unit) {
        String name = "ERR " + call.args().text(i).toUpperCase(Locale.ROOT);
        if (earlier != 0) {
            call.reply().error(name + " specified multiple times");
            return -1;
        }
        return call.readsInteger(i + 1)
                        && call.readsRange(i + 1, 1, most, name + " must be between 1 and " + most + " " + unit)
                ? (int) call.number()
                : -1;
    }

    // XIDMPRECORD key pid iid stream-id
    private static void xidmprecord(Call call) {
        Args args = call.args();
        StreamId entry = StreamArguments.id(call, 4);
        if (entry == null) {
            return;
        }
        if (args.length(2) == 0 || args.length(3) == 0) {
            call.reply().error("ERR " + (args.length(2) == 0 ? "producer" : "idempotent") + " ID must be non-empty");
            return;
        }
        long ref = find(call);
        if (ref == Keyspace.MISSING) {
            return;
        }
        Stream stream = Streams.at(call.db(), ref);
        IdempotentProducers producers = stream.producers();
        StreamId known = producers == null ? null : producers.find(args.text(2), args.text(3), call.nowMillis());
        if (!stream.lookup().has(entry)) {
            call.reply().error("ERR No such message in stream");
        } else if (known != null && !known.equals(entry) && !call.isReplay()) {
            call.reply().error("ERR IID already exists for this producer with a different stream ID");
        } else {
            if (!entry.equals(known)) {
                Streams.forWrite(call.db(), ref)
                        .producersForWrite()
                        .record(args.text(2), args.text(3), entry, call.nowMillis());
            }
            call.reply().ok();
        }
    }

    private static long find(Call call) {
        long ref = call.find(1);
        if (ref == Keyspace.MISSING) {
            call.reply().error(CommandError.NO_SUCH_KEY);
            return ref;
        }
        return call.replyIfWrongType(ref, ValueType.STREAM) ? Keyspace.MISSING : ref;
    }

    /**
     * Replies with the original entry's ID if XADD repeats an idempotent ID. In a replay, the source's decision
     * applies: Redis replicates a new entry with its ID, and a duplicate with {@code *}.
     */
    static boolean repliesDuplicate(Call call, long ref, StreamArguments.Addition options, String id) {
        IdempotentProducers producers = Streams.at(call.db(), ref).producers();
        StreamId original = producers == null ? null : original(call, producers, options, id);
        if (call.isReplay() ? options.id() != null : original == null) {
            return false;
        }
        IdempotentProducers counted = Streams.forWrite(call.db(), ref).producersForWrite();
        counted.counters(counted.added(), counted.duplicates() + 1);
        call.quiet();
        call.rewrite().replaceCommand();
        StreamReplies.id(call, original == null ? StreamId.ZERO : original);
        return true;
    }

    static void record(Call call, Stream stream, StreamArguments.Addition options, String id, StreamId entry) {
        String producer = call.args().text(options.idempotentAt() + 1);
        stream.producersForWrite().record(producer, id, entry, call.nowMillis());
        call.rewrite().add("XIDMPRECORD", call.args().copy(1), producer, id, entry);
    }

    /** Returns the idempotent ID of an XADD with IDMP or IDMPAUTO. */
    static String id(Call call, StreamArguments.Addition options) {
        Args args = call.args();
        if (args.is(options.idempotentAt(), "IDMP")) {
            return args.text(options.idempotentAt() + 2);
        }
        return call.supports(Feature.SHARED_CONTENT_IDS)
                ? ContentId.of(args, options.idAt() + 1)
                : ContentId.beforeVersion5(args, options.idAt() + 1);
    }

    /** Returns the entry of an earlier XADD with the same idempotent ID, which may precede the upgrade. */
    private static @Nullable StreamId original(
            Call call, IdempotentProducers producers, StreamArguments.Addition options, String id) {
        String producer = call.args().text(options.idempotentAt() + 1);
        StreamId found = producers.find(producer, id, call.nowMillis());
        return found == null && call.args().is(options.idempotentAt(), "IDMPAUTO")
                ? producers.find(producer, ContentId.beforeVersion5(call.args(), options.idAt() + 1), call.nowMillis())
                : found;
    }

    /** Writes six fields of XINFO STREAM. */
    static void replyInfo(Call call, IdempotentProducers producers) {
        List<Long> tracked = producers.all().values().stream()
                .map(ids -> ids.values().stream()
                        .filter(entry -> !producers.isExpired(entry, call.nowMillis()))
                        .count())
                .filter(count -> count > 0)
                .toList();
        RespWriter reply = call.reply();
        reply.entry("idmp-duration", producers.seconds());
        reply.entry("idmp-maxsize", producers.idsMax());
        reply.entry("pids-tracked", tracked.size());
        reply.entry("iids-tracked", tracked.stream().mapToLong(Long::longValue).sum());
        reply.entry("iids-added", producers.added());
        reply.entry("iids-duplicates", producers.duplicates());
    }
}
