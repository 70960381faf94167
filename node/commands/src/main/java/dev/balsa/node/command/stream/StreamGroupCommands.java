package dev.balsa.node.command.stream;

import static dev.balsa.node.command.call.Row.container;
import static dev.balsa.node.command.call.Row.help;
import static dev.balsa.node.command.call.Row.read;
import static dev.balsa.node.command.call.Row.table;
import static dev.balsa.node.command.call.Row.write;
import static dev.balsa.node.engine.Keyspace.MISSING;
import static dev.balsa.proto.command.CommandFlag.DENYOOM;
import static dev.balsa.proto.command.CommandFlag.FAST;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.command.call.CommandError;
import dev.balsa.node.command.call.Export;
import dev.balsa.node.command.call.KeyspaceEvents;
import dev.balsa.node.engine.Streams;
import dev.balsa.node.engine.ValueType;
import dev.balsa.node.engine.value.IdMap;
import dev.balsa.node.engine.value.Stream;
import dev.balsa.node.engine.value.StreamConsumer;
import dev.balsa.node.engine.value.StreamGroup;
import dev.balsa.node.engine.value.StreamId;
import dev.balsa.proto.log.Feature;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Commands that create and destroy consumer groups and manage their pending entries. */
public final class StreamGroupCommands {
    public static final List<Command> TABLE = table(
            container("xgroup", -2)
                    .group("stream")
                    .doc("5.0.0", "depends on the subcommand", "Manages the consumer groups of streams.")
                    .subs(
                            write("create", -5, StreamGroupCommands::create, DENYOOM)
                                    .of("stream")
                                    .event("xgroup-create")
                                    .key("RW INSERT", 2)
                                    .syntax("key groupname id=(id | new_id=$) [MKSTREAM] [ENTRIESREAD"
                                            + " entries_read:integer]")
                                    .doc("5.0.0", "O(1)", "Makes a consumer group."),
                            write("createconsumer", 5, StreamGroupCommands::createConsumer, DENYOOM)
                                    .of("stream")
                                    .event("xgroup-createconsumer")
                                    .key("RW INSERT", 2)
                                    .syntax("key groupname consumername")
                                    .doc("6.2.0", "O(log N), N = consumers", "Makes a consumer in a group."),
                            write("delconsumer", 5, StreamGroupCommands::delConsumer)
                                    .of("stream")
                                    .event("xgroup-delconsumer")
                                    .key("RW DELETE", 2)
                                    .syntax("key groupname consumername")
                                    .doc(
                                            "5.0.0",
                                            "O(N log M), N = pending entries of the consumer, M = those of the group",
                                            "Removes a consumer from a group, with what it has pending."),
                            write("destroy", 4, StreamGroupCommands::destroy)
                                    .of("stream")
                                    .event("xgroup-destroy")
                                    .key("RW DELETE", 2)
                                    .syntax("key groupname")
                                    .doc("5.0.0", "O(N), N = consumers", "Removes a consumer group."),
                            help("5.0.0").of("stream"),
                            write("setid", -5, StreamGroupCommands::setId)
                                    .of("stream")
                                    .event("xgroup-setid")
                                    .key("RW UPDATE", 2)
                                    .syntax("key groupname id=(id | new_id=$) [ENTRIESREAD entries_read:integer]")
                                    .doc("5.0.0", "O(1)", "Sets from where on a consumer group reads.")),
            write("xack", -4, StreamGroupCommands::xack, FAST)
                    .of("stream")
                    .silent()
                    .key("RW UPDATE", 1)
                    .syntax("key group id...")
                    .doc(
                            "5.0.0",
                            "O(log N) per ID, N = pending entries",
                            "Acknowledges pending entries of a consumer group."),
            write("xackdel", -6, StreamGroupCommands::xackdel, FAST)
                    .of("stream")
                    .event("xdel")
                    .export(Export.WHAT_IS_LEFT)
                    .key("RW UPDATE DELETE", 1)
                    .syntax("key group [condition=(KEEPREF | DELREF | ACKED)] IDS ids=(numids:integer id...)")
                    .doc(
                            "8.2.0",
                            "O(log N) per ID and group, N = pending entries",
                            "Acknowledges pending entries of a consumer group and deletes them from the stream."),
            read("xpending", -3, StreamGroupCommands::xpending)
                    .of("stream")
                    .key("RO ACCESS", 1)
                    .tips("nondeterministic_output")
                    .syntax("key group [filters=([IDLE min-idle-time:integer^6.2.0] start end count:integer "
                            + "[consumer])]")
                    .doc(
                            "5.0.0",
                            "O(N), N = entries returned, or consumers for a summary",
                            "Returns the pending entries of a consumer group, or a summary of them."));

    private StreamGroupCommands() {}

    // XGROUP CREATE key group <id | $> [MKSTREAM] [ENTRIESREAD entries-read]
    private static void create(Call call) {
        Args args = call.args();
        boolean makesStream = false;
        long entriesRead = StreamGroup.UNKNOWN;
        for (int i = 5; i < args.count(); i++) {
            if (args.is(i, "MKSTREAM")) {
                makesStream = true;
            } else if (args.is(i, "ENTRIESREAD") && i + 1 < args.count()) {
                if (!readsEntriesRead(call, ++i)) {
                    return;
                }
                entriesRead = call.number();
            } else {
                refuse(call, "XGROUP");
                return;
            }
        }
        long ref = call.find(2);
        if (ref != MISSING && call.replyIfWrongType(ref, ValueType.STREAM)) {
            return;
        }
        if (ref == MISSING && !makesStream) {
            call.reply().error(StreamError.NO_KEY);
            return;
        }
        if (args.count() > 8) {
            refuse(call, "XGROUP");
            return;
        }
        StreamId id = isDollar(args, 4)
                ? ref == MISSING ? StreamId.ZERO : Streams.at(call.db(), ref).last()
                : StreamArguments.id(call, 4);
        if (id == null) {
            return;
        }
        int found = ref == MISSING ? -1 : findGroup(args, Streams.at(call.db(), ref), 3);
        if (found >= 0) {
            call.reply().error(StreamError.BUSY_GROUP);
            return;
        }
        if (!call.reserveObjects(ref == MISSING ? 2 : 1, args.length(3))) {
            return;
        }
        Stream stream = ref == MISSING
                ? Streams.create(call.keyspace(), call.db(), args.array(), args.offset(2), args.length(2))
                : Streams.forWrite(call.db(), ref);
        stream.addGroup(found, args.copy(3), id, limitEntriesRead(call, stream, entriesRead));
        call.reply().ok();
    }

    // XGROUP CREATECONSUMER key group consumer
    private static void createConsumer(Call call) {
        StreamGroup group = call.reserveObjects(1, call.args().length(4)) ? groupForWrite(call) : null;
        if (group == null) {
            return;
        }
        int found = findConsumer(call, group);
        if (found < 0) {
            group.addConsumer(found, call.args().copy(4), call.nowMillis(), -1);
        } else {
            call.quiet();
        }
        call.reply().integer(found < 0 ? 1 : 0);
    }

    // XGROUP DELCONSUMER key group consumer
    private static void delConsumer(Call call) {
        if (lacksConsumer(call)) {
            call.reply().integer(0);
            return;
        }
        StreamGroup group = groupForWrite(call);
        if (group == null) {
            return;
        }
        int found = findConsumer(call, group);
        if (found < 0) {
            call.reply().integer(0);
            return;
        }
        call.reply().integer(group.consumer(found).pending().size());
        group.removeConsumer(found);
    }

    // XGROUP DESTROY key group
    private static void destroy(Call call) {
        long ref = call.findOrError(2, ValueType.STREAM, StreamError.NO_KEY);
        if (ref == MISSING) {
            return;
        }
        Stream stream = Streams.forWrite(call.db(), ref);
        int found = findGroup(call.args(), stream, 3);
        if (found >= 0) {
            stream.removeGroup(found);
        } else {
            call.quiet();
        }
        call.reply().integer(found >= 0 ? 1 : 0);
    }

    // XGROUP SETID key group <id | $> [ENTRIESREAD entries-read]
    private static void setId(Call call) {
        Args args = call.args();
        long entriesRead = StreamGroup.UNKNOWN;
        for (int i = 5; i < args.count(); i += 2) {
            if (!args.is(i, "ENTRIESREAD") || i + 1 == args.count()) {
                refuse(call, "XGROUP");
                return;
            }
            if (!readsEntriesRead(call, i + 1)) {
                return;
            }
            entriesRead = call.number();
        }
        long ref = call.findOrError(2, ValueType.STREAM, StreamError.NO_KEY);
        if (ref == MISSING) {
            return;
        }
        Stream stream = Streams.at(call.db(), ref);
        int found = findGroup(args, stream, 3);
        if (found < 0) {
            call.reply().error(StreamError.noGroup(call.cText(3), call.cText(2)));
            return;
        }
        if (args.count() > 7) {
            refuse(call, "XGROUP");
            return;
        }
        StreamId id = isDollar(args, 4) ? stream.last() : StreamArguments.idOrEnd(call, 4);
        if (id != null) {
            Stream written = Streams.forWrite(call.db(), ref);
            StreamGroup group = written.groupForWrite(found);
            group.last(id);
            group.entriesRead(limitEntriesRead(call, written, entriesRead));
            call.reply().ok();
        }
    }

    /** A group cannot have read more entries than were added. Below cluster version 3 any count is stored. */
    private static long limitEntriesRead(Call call, Stream stream, long entriesRead) {
        return call.supports(Feature.REDIS_8) ? Math.min(entriesRead, stream.entriesAdded()) : entriesRead;
    }

    private static boolean readsEntriesRead(Call call, int i) {
        return call.readsWithin(i, StreamGroup.UNKNOWN, Long.MAX_VALUE, StreamError.READ_NEGATIVE);
    }

    /** Returns whether the group exists but the consumer does not, in which case nothing changes. */
    private static boolean lacksConsumer(Call call) {
        long ref = call.peek(2);
        if (ref == MISSING || call.db().type(ref) != ValueType.STREAM) {
            return false;
        }
        Stream stream = Streams.at(call.db(), ref);
        int found = findGroup(call.args(), stream, 3);
        return found >= 0 && findConsumer(call, stream.group(found)) < 0;
    }

    /** Returns the index of the consumer in argument 4, or a negative value if it does not exist. */
    private static int findConsumer(Call call, StreamGroup group) {
        Args args = call.args();
        return group.findConsumer(args.array(), args.offset(4), args.length(4));
    }

    /** Opens the group in arguments 2 and 3 for writing. Returns null after an error. */
    private static @Nullable StreamGroup groupForWrite(Call call) {
        long ref = call.findOrError(2, ValueType.STREAM, StreamError.NO_KEY);
        if (ref == MISSING) {
            return null;
        }
        int found = findGroup(call.args(), Streams.at(call.db(), ref), 3);
        if (found < 0) {
            call.reply().error(StreamError.noGroup(call.cText(3), call.cText(2)));
            return null;
        }
        return Streams.forWrite(call.db(), ref).groupForWrite(found);
    }

    /** Replies with the error for an unknown subcommand or a wrong number of arguments. */
    static void refuse(Call call, String containerName) {
        call.reply().error(StreamError.subcommand(call.cText(1), containerName));
    }

    private static boolean isDollar(Args args, int i) {
        return args.length(i) == 1 && args.array()[args.offset(i)] == '$';
    }

    static int findGroup(Args args, Stream stream, int i) {
        return stream.findGroup(args.array(), args.offset(i), args.length(i));
    }

    // XACK key group id [id ...]
    private static void xack(Call call) {
        Args args = call.args();
        long ref = call.find(1);
        if (ref != MISSING && call.replyIfWrongType(ref, ValueType.STREAM)) {
            return;
        }
        int found = ref == MISSING ? -1 : findGroup(args, Streams.at(call.db(), ref), 2);
        if (found < 0) {
            call.reply().integer(0);
            return;
        }
        List<StreamId> ids = StreamCommands.ids(call, 3, args.count() - 3);
        if (ids == null) {
            return;
        }
        StreamGroup group = Streams.forWrite(call.db(), ref).groupForWrite(found);
        int acknowledged = 0;
        for (StreamId id : ids) {
            acknowledged += group.acknowledge(id.ms(), id.seq()) ? 1 : 0;
        }
        call.reply().integer(acknowledged);
    }

    // XACKDEL key group [KEEPREF | DELREF | ACKED] IDS numids id [id ...]
    private static void xackdel(Call call) {
        StreamCommands.Deletion deletion = StreamCommands.deletion(call, 3);
        if (deletion == null) {
            return;
        }
        Stream stream = deletion.stream();
        int found = stream == null ? -1 : findGroup(call.args(), stream, 2);
        call.reply().array(deletion.ids().size());
        for (StreamId id : deletion.ids()) {
            if (stream == null || found < 0 || !stream.groupForWrite(found).acknowledge(id.ms(), id.seq())) {
                call.reply().integer(StreamCommands.NO_SUCH_ID);
                continue;
            }
            int result = StreamCommands.delete(stream, id, deletion.references());
            // A pending entry is reported as deleted even if it was already gone from the stream.
            call.reply().integer(result == StreamCommands.NO_SUCH_ID ? StreamCommands.DELETED : result);
        }
    }

    // XPENDING key group [[IDLE min-idle-time] start end count [consumer]]
    private static void xpending(Call call) {
        int count = call.args().count();
        if (count != 3 && (count < 6 || count > 9)) {
            call.reply().error(CommandError.SYNTAX);
            return;
        }
        PendingRange range = count == 3 ? null : pendingRange(call);
        if (count != 3 && range == null) {
            return;
        }
        long ref = call.find(1);
        if (ref != MISSING && call.replyIfWrongType(ref, ValueType.STREAM)) {
            return;
        }
        int found = StreamClaimCommands.findGroup(call, ref);
        if (found < 0) {
            return;
        }
        StreamGroup group = Streams.at(call.db(), ref).group(found);
        if (range == null) {
            summary(call, group);
        } else {
            list(call, group, range);
        }
    }

    /** @param consumerAt the index of the consumer's name; 0 for all consumers */
    private record PendingRange(StreamId start, StreamId end, long count, long minIdleMillis, int consumerAt) {}

    private static @Nullable PendingRange pendingRange(Call call) {
        Args args = call.args();
        int at = 3;
        long minIdleMillis = 0;
        if (args.is(3, "IDLE")) {
            if (!call.readsInteger(4)) {
                return null;
            }
            minIdleMillis = call.number();
            if (args.count() < 8) {
                call.reply().error(CommandError.SYNTAX);
                return null;
            }
            at = 5;
        }
        if (!call.readsInteger(at + 2)) {
            return null;
        }
        long count = Math.max(0, call.number());
        StreamId start = StreamArguments.from(call, at);
        StreamId end = start == null ? null : StreamArguments.to(call, at + 1);
        return start == null || end == null
                ? null
                : new PendingRange(start, end, count, minIdleMillis, args.count() > at + 3 ? at + 3 : 0);
    }

    private static void summary(Call call, StreamGroup group) {
        RespWriter reply = call.reply();
        IdMap pending = group.pending();
        reply.array(4);
        reply.integer(pending.size());
        if (pending.size() == 0) {
            reply.nil();
            reply.nil();
            reply.nilArray();
            return;
        }
        StreamReplies.id(call, pending.ms(pending.first()), pending.seq(pending.first()));
        StreamReplies.id(call, pending.ms(pending.last()), pending.seq(pending.last()));
        int mark = reply.arrayLater();
        int busy = 0;
        for (int i = 0; i < group.consumers(); i++) {
            StreamConsumer consumer = group.consumer(i);
            if (consumer.pending().size() > 0) {
                reply.array(2);
                reply.bulk(consumer.name());
                reply.bulk(consumer.pending().size());
                busy++;
            }
        }
        reply.arrayLength(mark, busy);
    }

    private static void list(Call call, StreamGroup group, PendingRange range) {
        Args args = call.args();
        RespWriter reply = call.reply();
        IdMap ids = group.pending();
        if (range.consumerAt() > 0) {
            int found =
                    group.findConsumer(args.array(), args.offset(range.consumerAt()), args.length(range.consumerAt()));
            if (found < 0) {
                reply.array(0);
                return;
            }
            ids = group.consumer(found).pending();
        }
        int mark = reply.arrayLater();
        int shown = 0;
        for (long place = ids.ceiling(range.start().ms(), range.start().seq());
                place != IdMap.NONE && shown < range.count();
                place = ids.next(place)) {
            long ms = ids.ms(place);
            long seq = ids.seq(place);
            if (IdMap.compare(ms, seq, range.end().ms(), range.end().seq()) > 0) {
                break;
            }
            long pending = ids == group.pending() ? place : group.pending().find(ms, seq);
            long idleMillis = call.nowMillis() - group.deliveredAt(pending);
            if (!group.isReleased(pending) && range.minIdleMillis() != 0 && idleMillis < range.minIdleMillis()) {
                continue;
            }
            shown++;
            reply.array(4);
            StreamReplies.id(call, ms, seq);
            reply.bulk(group.ownerName(pending));
            reply.integer(group.isReleased(pending) ? -1 : Math.max(0, idleMillis));
            reply.integer(group.deliveries(pending));
        }
        reply.arrayLength(mark, shown);
    }

    /** Charges a consumer that an existing group lacks. Returns false after an OOM reply. */
    static boolean reserveConsumer(Call call, long ref, int groupAt, int nameAt) {
        Args args = call.args();
        Stream stream = Streams.at(call.db(), ref);
        StreamGroup group = stream.group(findGroup(args, stream, groupAt));
        return group.findConsumer(args.array(), args.offset(nameAt), args.length(nameAt)) >= 0
                || call.reserveObjects(1, args.length(nameAt));
    }

    /**
     * Opens the consumer in argument {@code nameAt} for writing, creating it if necessary, and updates its seen time.
     * Argument {@code streamAt} is the key.
     */
    static StreamConsumer consumer(Call call, StreamGroup group, int streamAt, int nameAt) {
        Args args = call.args();
        int name = args.offset(nameAt);
        if (group.findConsumer(args.array(), name, args.length(nameAt)) < 0) {
            call.also(KeyspaceEvents.STREAM, "xgroup-createconsumer", streamAt);
        }
        return Streams.consumer(group, args.array(), name, args.length(nameAt), call.nowMillis());
    }
}
