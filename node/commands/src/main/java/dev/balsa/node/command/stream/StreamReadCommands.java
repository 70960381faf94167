package dev.balsa.node.command.stream;

import static dev.balsa.node.command.call.Row.read;
import static dev.balsa.node.command.call.Row.table;
import static dev.balsa.node.command.call.Row.write;
import static dev.balsa.node.engine.Keyspace.MISSING;
import static dev.balsa.proto.command.CommandFlag.BLOCKING;
import static dev.balsa.proto.command.CommandFlag.NOSCRIPT;
import static dev.balsa.proto.command.CommandFlag.NO_MULTI;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.command.call.CommandError;
import dev.balsa.node.command.call.Export;
import dev.balsa.node.command.call.Row;
import dev.balsa.node.engine.Streams;
import dev.balsa.node.engine.ValueType;
import dev.balsa.node.engine.value.IdMap;
import dev.balsa.node.engine.value.Stream;
import dev.balsa.node.engine.value.StreamConsumer;
import dev.balsa.node.engine.value.StreamCursor;
import dev.balsa.node.engine.value.StreamGroup;
import dev.balsa.node.engine.value.StreamId;
import dev.balsa.node.engine.value.StreamLookup;
import dev.balsa.node.state.Waiters;
import dev.balsa.proto.log.Feature;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RequestBytes;
import dev.balsa.proto.resp.RespWriter;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** XREAD and XREADGROUP, which read the entries after an ID, independently or as a consumer of a group. */
public final class StreamReadCommands {
    public static final List<Command> TABLE = table(
            read("xread", -4, StreamReadCommands::xread, BLOCKING)
                    .of("stream")
                    .keysAfter("RO ACCESS", "STREAMS", 1)
                    .syntax("[COUNT count:integer] [BLOCK milliseconds:integer] STREAMS streams=(key... id...)")
                    .doc(
                            "5.0.0",
                            "O(N) per stream, N = entries returned",
                            "Returns the entries of streams after the given IDs. Optionally blocks until one is"
                                    + " available."),
            write("xreadgroup", -7, StreamReadCommands::xreadgroup, BLOCKING)
                    .of("stream")
                    .silent()
                    .export(Export.WITHOUT_WAITING)
                    .keysAfter("RO ACCESS", "STREAMS", 4)
                    .syntax("GROUP group_consumer=(group consumer) [COUNT count:integer] [BLOCK "
                            + "milliseconds:integer] [CLAIM min-idle-time:integer^8.4.0] [NOACK] STREAMS "
                            + "streams=(key... id...)")
                    .doc(
                            "5.0.0",
                            "O(N) per stream, N = entries returned",
                            "Returns new entries for a consumer of a group, or its unacknowledged entries. Optionally"
                                    + " blocks until one is available."));

    /** A subcommand of BALSA, for frontends that read streams of several groups. */
    public static final Row XFROM = read("xfrom", -6, StreamReadCommands::xfrom, NOSCRIPT, NO_MULTI)
            .of("server")
            .internal()
            .doc("7.2.0", "O(N), N = streams", "Returns the IDs after which XREAD or XREADGROUP would read.");

    private static final long NEVER_WAITS = -1;

    private StreamReadCommands() {}

    // XREAD [COUNT count] [BLOCK milliseconds] STREAMS key [key ...] id [id ...]
    private static void xread(Call call) {
        new ReadRequest(call, false).run();
    }

    // XREADGROUP GROUP group consumer [COUNT count] [BLOCK milliseconds] [NOACK] STREAMS key [key ...] id [id ...]
    private static void xreadgroup(Call call) {
        new ReadRequest(call, true).run();
    }

    // BALSA XFROM XREAD ... | XREADGROUP ...
    private static void xfrom(Call call) {
        new ReadRequest(
                        call.with(RequestBytes.slice(call.args(), 2, call.args().count())),
                        call.args().is(2, "XREADGROUP"))
                .replyIds();
    }

    /** One XREAD or XREADGROUP. */
    private static final class ReadRequest {
        private final Call call;
        private final Args args;
        private final boolean grouped;
        private long count;
        private long timeoutMillis = NEVER_WAITS;
        private boolean pends = true;

        /** The option CLAIM; negative without it. */
        private long minIdleMillis = -1;

        private int groupAt;
        private int streamsAt;
        private int streams;

        ReadRequest(Call call, boolean grouped) {
            this.call = call;
            this.grouped = grouped;
            args = call.args();
        }

        void run() {
            StreamId @Nullable [] after = readsOptions() ? ids() : null;
            if (after == null || minIdleMillis >= 0 && !call.withinBudget(this::requireHeapToClaim)) {
                return;
            }
            for (int i = 0; grouped && i < streams; i++) {
                if (!StreamGroupCommands.reserveConsumer(call, call.peek(streamsAt + i), groupAt, groupAt + 1)) {
                    return;
                }
            }
            RespWriter reply = call.reply();
            int mark = reply.arrayLater();
            int served = 0;
            for (int i = 0; i < streams; i++) {
                long ref = call.find(streamsAt + i);
                if (ref != MISSING && (grouped ? servesGroup(i, ref, after[i]) : serves(i, ref, after[i]))) {
                    served++;
                }
            }
            if (served > 0) {
                if (reply.protocol() == 2) {
                    reply.arrayLength(mark, served);
                } else {
                    reply.mapLength(mark, served);
                }
                return;
            }
            reply.truncate(mark);
            if (timeoutMillis == NEVER_WAITS || !waits(after)) {
                reply.nilArray();
            }
        }

        private void requireHeapToClaim() {
            for (int i = 0; i < streams; i++) {
                Stream stream = Streams.at(call.db(), call.peek(streamsAt + i));
                long pending = stream.group(findGroup(stream)).pending().size();
                call.keyspace()
                        .account()
                        .requireHeap((count == 0 ? pending : Math.min(count, pending)) * StreamGroup.SORTED_BYTES);
            }
        }

        /** Replies with the command's error, or with the IDs after which it would read. Changes nothing. */
        void replyIds() {
            StreamId @Nullable [] after = readsOptions() ? ids() : null;
            if (after == null) {
                return;
            }
            call.reply().array(streams);
            for (int i = 0; i < streams; i++) {
                Stream stream = grouped ? Streams.at(call.db(), call.find(streamsAt + i)) : null;
                call.reply()
                        .bulk((stream == null
                                        ? after[i]
                                        : stream.group(findGroup(stream)).last())
                                .toString());
            }
        }

        private boolean waits(StreamId[] after) {
            int to = streamsAt + streams;
            if (minIdleMillis >= 0) {
                return waitsToClaim(to);
            }
            return grouped
                    ? call.waits(Waiters.Kind.GROUP, streamsAt, to, args.copy(groupAt), timeoutMillis, args)
                    : call.waits(Waiters.Kind.STREAM, streamsAt, to, new byte[0], timeoutMillis, resolved(after));
        }

        /** Each idle time has its own queue, because an entry may serve a later waiter and not the first one. */
        private boolean waitsToClaim(int to) {
            byte[] queue = ByteBuffer.allocate(args.length(groupAt) + Long.BYTES)
                    .put(args.copy(groupAt))
                    .putLong(minIdleMillis)
                    .array();
            if (!call.waits(Waiters.Kind.GROUP, streamsAt, to, queue, timeoutMillis, args)) {
                return false;
            }
            for (int key = streamsAt; key < to; key++) {
                Stream stream = Streams.at(call.db(), call.find(key));
                long delivered = stream.group(findGroup(stream)).firstDeliveryAfter(call.nowMillis() - minIdleMillis);
                if (delivered < Long.MAX_VALUE - minIdleMillis) {
                    call.state().waiters().recheckAt(delivered + minIdleMillis);
                }
            }
            return true;
        }

        /** Returns the command with $ and + replaced by the IDs that they denoted when it arrived. */
        private Args resolved(StreamId[] after) {
            byte[][] words = new byte[args.count()][];
            for (int i = 0; i < words.length; i++) {
                int stream = i - streamsAt - streams;
                words[i] = stream < 0 ? args.copy(i) : after[stream].toString().getBytes(StandardCharsets.US_ASCII);
            }
            return Args.of(words);
        }

        private boolean readsOptions() {
            for (int i = 1; i < args.count(); i++) {
                int more = args.count() - i - 1;
                if (args.is(i, "BLOCK") && more > 0) {
                    if (!readsTimeout(++i)) {
                        return false;
                    }
                } else if (args.is(i, "COUNT") && more > 0) {
                    if (!call.readsInteger(++i)) {
                        return false;
                    }
                    count = Math.max(0, call.number());
                } else if (args.is(i, "CLAIM") && more > 0 && call.supports(Feature.REDIS_8)) {
                    if (!readsClaim(++i)) {
                        return false;
                    }
                } else if (args.is(i, "STREAMS") && more > 0) {
                    streamsAt = i + 1;
                    if (more % 2 != 0) {
                        call.reply()
                                .error(StreamError.unbalanced(grouped ? "xreadgroup" : "xread", grouped ? '>' : '$'));
                        return false;
                    }
                    streams = more / 2;
                    break;
                } else if (args.is(i, "GROUP") && more >= 2) {
                    if (!grouped) {
                        call.reply().error(StreamError.GROUP_IN_XREAD);
                        return false;
                    }
                    groupAt = i + 1;
                    i += 2;
                } else if (args.is(i, "NOACK")) {
                    if (!grouped) {
                        call.reply().error(StreamError.NOACK_IN_XREAD);
                        return false;
                    }
                    pends = false;
                } else {
                    call.reply().error(CommandError.SYNTAX);
                    return false;
                }
            }
            if (streamsAt == 0 || (grouped && groupAt == 0)) {
                call.reply().error(streamsAt == 0 ? CommandError.SYNTAX : StreamError.NO_GROUP_OPTION);
                return false;
            }
            return true;
        }

        private boolean readsClaim(int i) {
            if (!grouped) {
                call.reply().error("ERR The CLAIM option is only supported by XREADGROUP. You called XREAD instead.");
                return false;
            }
            boolean valid = call.readsInteger(i, "ERR min-idle-time is not an integer or out of range")
                    && call.readsRange(i, 0, Long.MAX_VALUE, "ERR min-idle-time must be a positive integer");
            minIdleMillis = call.number();
            return valid;
        }

        private boolean readsTimeout(int i) {
            if (!call.readsInteger(i, StreamError.TIMEOUT)) {
                return false;
            }
            if (call.number() < 0) {
                call.reply().error(CommandError.TIMEOUT_NEGATIVE);
                return false;
            }
            if (call.number() > Long.MAX_VALUE - call.nowMillis()) {
                call.reply().error(CommandError.TIMEOUT_TOO_LARGE);
                return false;
            }
            timeoutMillis = call.number();
            return true;
        }

        /**
         * Returns the IDs to read after, with {@link StreamId#MAX} for a group's undelivered entries; null after an
         * error.
         */
        private StreamId @Nullable [] ids() {
            StreamId[] after = new StreamId[streams];
            for (int i = 0; i < streams; i++) {
                int key = streamsAt + i;
                long ref = call.find(key);
                if (ref != MISSING && call.replyIfWrongType(ref, ValueType.STREAM)) {
                    return null;
                }
                Stream stream = ref == MISSING ? null : Streams.at(call.db(), ref);
                if (grouped && (stream == null || findGroup(stream) < 0)) {
                    call.reply()
                            .error(StreamError.noKeyOrGroup(call.cText(key), call.cText(groupAt))
                                    + " in XREADGROUP with GROUP option");
                    return null;
                }
                StreamId id = id(key + streams, stream);
                if (id == null) {
                    return null;
                }
                after[i] = id;
            }
            return after;
        }

        private @Nullable StreamId id(int i, @Nullable Stream stream) {
            char sign = args.length(i) == 1 ? (char) args.array()[args.offset(i)] : 0;
            String error = switch (sign) {
                case '$' -> grouped ? StreamError.DOLLAR_IN_XREADGROUP : null;
                case '+' -> grouped ? StreamError.PLUS_IN_XREADGROUP : null;
                case '>' -> grouped ? null : StreamError.GREATER_IN_XREAD;
                default -> null;
            };
            if (error != null) {
                call.reply().error(error);
                return null;
            }
            return switch (sign) {
                case '$' -> stream == null ? StreamId.ZERO : stream.last();
                case '+' ->
                    stream == null
                            ? StreamId.ZERO
                            : stream.size() == 0
                                    ? stream.last()
                                    : stream.lastThere().previous();
                case '>' -> StreamId.MAX;
                default -> StreamArguments.id(call, i);
            };
        }

        private int findGroup(Stream stream) {
            return stream.findGroup(args.array(), args.offset(groupAt), args.length(groupAt));
        }

        private boolean serves(int i, long ref, StreamId after) {
            Stream stream = Streams.at(call.db(), ref);
            if (stream.size() == 0 || stream.lastThere().compareTo(after) <= 0) {
                return false;
            }
            begin(i);
            StreamReplies.entries(call, stream, stream.range(after.next(), StreamId.MAX, false), count);
            return true;
        }

        private boolean servesGroup(int i, long ref, StreamId after) {
            Stream stream = Streams.forWrite(call.db(), ref);
            StreamGroup group = stream.groupForWrite(findGroup(stream));
            StreamConsumer consumer = StreamGroupCommands.consumer(call, group, streamsAt + i, groupAt + 1);
            if (minIdleMillis >= 0) {
                call.rewrite().add("XGROUP", "CREATECONSUMER", args.copy(streamsAt + i), group.name(), consumer.name());
            }
            if (!after.isMax()) {
                begin(i);
                history(i, stream, group, consumer, after.next());
                return true;
            }
            StreamId last = group.last();
            List<StreamId> idle = minIdleMillis < 0
                    ? List.of()
                    : group.idleSince(
                            call.nowMillis() - minIdleMillis,
                            count == 0 ? Long.MAX_VALUE : count,
                            stream.lookup()::has);
            if (idle.isEmpty() && (stream.size() == 0 || stream.lastThere().compareTo(last) <= 0)) {
                return false;
            }
            begin(i);
            int mark = call.reply().arrayLater();
            if (!idle.isEmpty()) {
                StreamLookup lookup = stream.lookup();
                idle.forEach(id -> claim(i, stream, Objects.requireNonNull(lookup.find(id)), group, consumer));
            }
            int entries = idle.size();
            StreamCursor cursor = stream.range(last.next(), StreamId.MAX, false);
            while ((count == 0 || entries < count) && !last.isMax() && cursor.next()) {
                Streams.deliver(
                        stream, group, consumer, cursor, pends, call.supports(Feature.REDIS_8), call.nowMillis());
                if (minIdleMillis < 0) {
                    StreamReplies.entry(call, stream, cursor);
                } else {
                    if (pends) {
                        exportDelivery(i, group, cursor.id());
                    }
                    StreamReplies.claimedEntry(call, stream, cursor, 0, 0);
                }
                entries++;
            }
            if (minIdleMillis >= 0 && entries > idle.size()) {
                call.rewrite()
                        .add(
                                "XGROUP",
                                "SETID",
                                args.copy(streamsAt + i),
                                group.name(),
                                group.last(),
                                "ENTRIESREAD",
                                Math.max(StreamGroup.UNKNOWN, group.entriesRead()));
            }
            call.reply().arrayLength(mark, entries);
            return true;
        }

        private void claim(int i, Stream stream, StreamCursor cursor, StreamGroup group, StreamConsumer consumer) {
            StreamId id = cursor.id();
            long place = group.pending().find(id.ms(), id.seq());
            long deliveries = group.deliveries(place);
            StreamReplies.claimedEntry(call, stream, cursor, call.nowMillis() - group.deliveredAt(place), deliveries);
            group.give(place, consumer);
            group.delivered(place, call.nowMillis(), StreamClaimCommands.redelivered(call, deliveries));
            consumer.active(call.nowMillis());
            exportDelivery(i, group, id);
        }

        /** The entries that CLAIM selects depend on the time, so the change stream names each of them. */
        private void exportDelivery(int i, StreamGroup group, StreamId id) {
            if (minIdleMillis >= 0) {
                long place = group.pending().find(id.ms(), id.seq());
                call.rewrite()
                        .add(
                                "XCLAIM",
                                args.copy(streamsAt + i),
                                group.name(),
                                group.ownerName(place),
                                0,
                                id,
                                "TIME",
                                call.nowMillis(),
                                "RETRYCOUNT",
                                group.deliveries(place),
                                "FORCE",
                                "JUSTID");
            }
        }

        private void begin(int i) {
            if (call.reply().protocol() == 2) {
                call.reply().array(2);
            }
            call.reply().bulk(args, streamsAt + i);
        }

        /** Replies with the entries that were delivered to the consumer and are not yet acknowledged. */
        private void history(int i, Stream stream, StreamGroup group, StreamConsumer consumer, StreamId from) {
            int mark = call.reply().arrayLater();
            int entries = 0;
            IdMap ids = consumer.pending();
            StreamLookup lookup = stream.lookup();
            for (long place = ids.ceiling(from.ms(), from.seq());
                    place != IdMap.NONE && (count == 0 || entries < count);
                    place = ids.next(place)) {
                StreamId id = new StreamId(ids.ms(place), ids.seq(place));
                if (StreamReplies.entryOrNil(call, stream, lookup, id)) {
                    long pending = group.pending().find(id.ms(), id.seq());
                    group.delivered(
                            pending,
                            call.nowMillis(),
                            StreamClaimCommands.redelivered(call, group.deliveries(pending)));
                    exportDelivery(i, group, id);
                }
                entries++;
            }
            call.reply().arrayLength(mark, entries);
        }
    }
}
