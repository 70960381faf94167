package dev.balsa.node.command.stream;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.SlicedReply;
import dev.balsa.node.engine.value.Decimal;
import dev.balsa.node.engine.value.Listpack;
import dev.balsa.node.engine.value.Stream;
import dev.balsa.node.engine.value.StreamCursor;
import dev.balsa.node.engine.value.StreamId;
import dev.balsa.node.engine.value.StreamLookup;
import dev.balsa.proto.resp.RespWriter;

/** Writes IDs and entries into replies directly from a stream's memory. Pure functions. */
final class StreamReplies {
    private StreamReplies() {}

    static void id(Call call, StreamId id) {
        id(call, id.ms(), id.seq());
    }

    static void id(Call call, long ms, long seq) {
        id(call.reply(), call.scratch(), ms, seq);
    }

    private static void id(RespWriter reply, byte[] text, long ms, long seq) {
        int length = unsigned(ms, text, 0);
        text[length++] = '-';
        length = unsigned(seq, text, length);
        reply.bulk(text, 0, length);
    }

    private static int unsigned(long value, byte[] into, int at) {
        long tens = Long.divideUnsigned(value, 10);
        int end = at + (tens == 0 ? 1 : Decimal.length(tens) + 1);
        into[end - 1] = (byte) ('0' + (value - tens * 10));
        int place = end - 2;
        for (long rest = tens; rest != 0; rest /= 10) {
            into[place--] = (byte) ('0' + rest % 10);
        }
        return end;
    }

    /** Writes the entry at the cursor as an array of its ID and its fields. */
    static void entry(Call call, Stream stream, StreamCursor entry) {
        call.reply().array(2);
        idAndFields(call.reply(), call.scratch(), stream, entry);
    }

    /** Writes an entry of XREADGROUP CLAIM, which includes its idle time and its number of earlier deliveries. */
    static void claimedEntry(Call call, Stream stream, StreamCursor entry, long idleMillis, long deliveries) {
        call.reply().array(4);
        idAndFields(call.reply(), call.scratch(), stream, entry);
        call.reply().integer(idleMillis);
        call.reply().integer(deliveries);
    }

    private static void idAndFields(RespWriter reply, byte[] scratch, Stream stream, StreamCursor entry) {
        id(reply, scratch, entry.ms(), entry.seq());
        int fields = entry.fieldCount();
        reply.array(2L * fields);
        Listpack lp = stream.listpack();
        for (int i = 0; i < fields; i++) {
            entry.nextField();
            text(reply, lp, entry.field());
            text(reply, lp, entry.value());
        }
    }

    private static void text(RespWriter reply, Listpack lp, long p) {
        if (lp.isInteger(p)) {
            reply.bulk(lp.integer(p));
        } else {
            reply.bulk(lp.memory(), lp.offset(p), lp.length(p));
        }
    }

    /** Writes an array of the cursor's remaining entries, at most {@code count} of them unless that is 0. */
    static void entries(Call call, Stream stream, StreamCursor cursor, long count) {
        int mark = call.reply().arrayLater();
        int entries = 0;
        while ((count == 0 || entries < count) && cursor.next()) {
            entry(call, stream, cursor);
            entries++;
        }
        call.reply().arrayLength(mark, entries);
    }

    /** As {@link #entries}, for a new cursor whose entries end the reply. A long reply continues in slices. */
    static void entriesInSlices(Call call, long ref, Stream stream, StreamCursor cursor, long count) {
        long most = count == 0 ? Long.MAX_VALUE : count;
        EntrySlices slices = new EntrySlices(stream, cursor, most);
        int mark = call.reply().arrayLater();
        boolean more = slices.next(call.reply(), Call.SLICE_BYTES);
        call.reply().arrayLength(mark, Math.toIntExact(more ? cursor.count(most) : slices.written));
        if (more) {
            call.reply(ref, slices);
        }
    }

    private static final class EntrySlices implements SlicedReply.Slices {
        private final byte[] idText = new byte[2 * Decimal.LENGTH_MAX + 1];
        private final Stream stream;
        private final StreamCursor cursor;
        private long left;
        private long written;

        EntrySlices(Stream stream, StreamCursor cursor, long most) {
            this.stream = stream;
            this.cursor = cursor;
            left = cursor.next() ? most : 0;
        }

        @Override
        public boolean next(RespWriter reply, int bytes) {
            for (long end = (long) reply.length() + bytes; left > 0 && reply.length() < end; written++) {
                reply.array(2);
                idAndFields(reply, idText, stream, cursor);
                left = left > 1 && cursor.next() ? left - 1 : 0;
            }
            return left > 0;
        }
    }

    /** Writes the entry with an ID. If it was deleted, writes an array of the ID and nil, and returns false. */
    static boolean entryOrNil(Call call, Stream stream, StreamLookup lookup, StreamId id) {
        StreamCursor cursor = lookup.find(id);
        if (cursor != null) {
            entry(call, stream, cursor);
            return true;
        }
        call.reply().array(2);
        id(call, id);
        call.reply().nilArray();
        return false;
    }
}
