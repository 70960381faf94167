package dev.balsa.node.command.stream;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.engine.Streams;
import dev.balsa.node.engine.value.Stream;
import dev.balsa.node.engine.value.StreamGroup;
import dev.balsa.node.engine.value.StreamId;
import dev.balsa.proto.log.Feature;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RequestBytes;
import java.util.List;
import java.util.Objects;

/*
 * An approximate trim depends on the boundaries of the stream's nodes, and a replay ignores its LIMIT. For such a trim,
 * and with KEEPREF, DELREF, ACKED or IDMP, the change stream gets exact commands that every version of Redis has:
 *
 *     XACK s g id...               DELREF: for each group that had some of the entries pending
 *     XTRIM s MINID id ACKED       ACKED, if entries after a retained one were removed; an older Redis replica skips
 *     XDEL s id...                 the XTRIM and deletes them one by one
 *     XTRIM s MAXLEN length        otherwise
 */
/** Trims a stream for XADD and XTRIM. Pure functions. */
public final class StreamTrim {
    private StreamTrim() {}

    /**
     * Rewrites a valid XADD or XTRIM to trim to an exact length. Its effect then does not depend on the boundaries of
     * the stream's nodes.
     */
    public static List<byte[]> withExactLength(Call call, long length) {
        Args args = call.args();
        StreamArguments.Addition options = Objects.requireNonNull(StreamArguments.addition(call, args.is(0, "XADD")));
        List<byte[]> sent = RequestBytes.words(args);
        int producerAt = options.idempotentAt();
        int producerWords = producerAt == 0 ? 0 : args.is(producerAt, "IDMP") ? 3 : 2;
        return RequestBytes.words(
                sent.subList(0, 2),
                "MAXLEN",
                length,
                options.references() == null ? List.of() : options.references(),
                sent.subList(producerAt, producerAt + producerWords),
                sent.subList(options.idAt(), sent.size()));
    }

    /** Returns whether XADD or XTRIM states its effect itself, instead of entering the change stream as it was sent. */
    static boolean isRewritten(Call call, StreamArguments.Addition options) {
        Stream.Trim trim = options.trim();
        return options.references() != null
                || options.idempotentAt() > 0
                || trim != null && trim.approximate() && call.supports(Feature.EXACT_TRIMS);
    }

    /** Returns the number of entries that were removed. */
    static long run(Call call, Stream stream, StreamArguments.Addition options) {
        Stream.Trim trim = options.trim();
        if (trim == null) {
            return 0;
        }
        StreamCommands.References references = options.references();
        if (references == StreamCommands.References.DELREF || references == StreamCommands.References.ACKED) {
            boolean keepsAwaited = references == StreamCommands.References.ACKED;
            try (StreamIdList ids = new StreamIdList(call)) {
                stream.trimmable(trim, id -> keepsAwaited && Streams.isAwaited(stream, id), ids);
                return trimReferenced(call, stream, ids, keepsAwaited);
            }
        }
        long removed = stream.trim(trim);
        if (removed > 0 && isRewritten(call, options)) {
            call.rewrite().add("XTRIM", call.args().copy(1), "MAXLEN", stream.size());
        }
        return removed;
    }

    private static long trimReferenced(Call call, Stream stream, List<StreamId> ids, boolean keepsAwaited) {
        if (ids.isEmpty()) {
            return 0;
        }
        byte[] key = call.args().copy(1);
        for (int i = 0; i < stream.groups() && !keepsAwaited; i++) {
            StreamGroup group = stream.groupForWrite(i);
            try (StreamIdList pending = new StreamIdList(call)) {
                ids.stream().filter(id -> group.acknowledge(id.ms(), id.seq())).forEachOrdered(pending::add);
                if (!pending.isEmpty()) {
                    call.rewrite().add("XACK", key, group.name(), pending);
                }
            }
        }
        // A trim does not count as a deletion.
        StreamId maxDeleted = stream.maxDeleted();
        ids.forEach(stream::delete);
        stream.counters(stream.last(), maxDeleted, stream.entriesAdded());
        if (stream.size() == 0 || stream.first().compareTo(ids.getLast()) > 0) {
            call.rewrite().add("XTRIM", key, "MAXLEN", stream.size());
        } else {
            if (!ids.getLast().isMax()) {
                call.rewrite().add("XTRIM", key, "MINID", ids.getLast().next(), "ACKED");
            }
            call.rewrite().add("XDEL", key, ids);
        }
        return ids.size();
    }
}
