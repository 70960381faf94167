package dev.balsa.node.command.call;

import dev.balsa.node.engine.Database;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.node.engine.value.Decimal;
import dev.balsa.node.engine.value.StringView;
import dev.balsa.proto.resp.RespWriter;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;

/** Presents string values as bytes, whether the keyspace stores them as integers or as bytes. Pure functions. */
public final class Strings {
    /**
     * The maximum length of a string value: Redis' proto-max-bulk-len. It is not configurable here, because all
     * replicas must agree on it.
     */
    public static final int LENGTH_MAX_BYTES = 512 * 1024 * 1024;

    /** A slice of this size is copied in a few microseconds. */
    private static final int SLICE_BYTES = 128 << 10;

    private static final byte[] END = {'\r', '\n'};

    private Strings() {}

    /** Replies with the value of an unexpired string. */
    public static void reply(Call call, long ref) {
        Database db = call.db();
        if (db.isInteger(ref)) {
            call.reply().bulk(db.integer(ref));
        } else {
            call.reply().bulk(db.segment(), db.valueOffset(ref), db.valueLength(ref));
        }
    }

    /** Like {@link #reply(Call, int)} when the string is the entire reply. A long string may be written in slices. */
    public static void replyInSlices(Call call, long ref) {
        Database db = call.db();
        if (db.isInteger(ref) || db.valueLength(ref) <= SLICE_BYTES) {
            reply(call, ref);
            return;
        }
        int length = db.valueLength(ref);
        byte[] head = ("$" + length + "\r\n").getBytes(StandardCharsets.US_ASCII);
        call.reply().raw(head, 0, head.length);
        call.reply(ref, new Slices(db.segment(), db.valueOffset(ref), length));
    }

    /** The slices of a long held string, followed by the line terminator. */
    private static final class Slices implements SlicedReply.Slices {
        private final MemorySegment memory;
        private long at;
        private int left;

        Slices(MemorySegment memory, long at, int length) {
            this.memory = memory;
            this.at = at;
            this.left = length;
        }

        @Override
        public boolean next(RespWriter reply, int bytes) {
            int length = Math.min(left, SLICE_BYTES);
            reply.raw(memory, at, length);
            at += length;
            left -= length;
            if (left == 0) {
                reply.raw(END, 0, END.length);
            }
            return left > 0;
        }
    }

    /** Replies with an element of a collection. */
    public static void reply(RespWriter reply, StringView string) {
        if (string.isNumber()) {
            reply.bulk(string.number());
        } else {
            reply.bulk(string.memory(), string.offset(), string.byteLength());
        }
    }

    public static int length(Database db, long ref) {
        return db.isInteger(ref) ? Decimal.length(db.integer(ref)) : db.valueLength(ref);
    }

    /** Charges the zeros that extend a string, which may be missing. Returns false after an OOM reply. */
    public static boolean reserve(Call call, long ref, long length) {
        return call.reserve(length - (ref == Keyspace.MISSING ? 0 : length(call.db(), ref)));
    }

    /** Points a view at a string. */
    public static StringView view(Database db, long ref, StringView into) {
        return db.isInteger(ref) ? into.number(db.integer(ref)) : into.bytes(db.valueOffset(ref), db.valueLength(ref));
    }

    public static byte[] bytes(Database db, long ref) {
        if (db.isInteger(ref)) {
            return Long.toString(db.integer(ref)).getBytes(StandardCharsets.US_ASCII);
        }
        return slice(db, ref, 0, db.valueLength(ref));
    }

    /** Returns a string that is to be parsed as a number. One that is far too long for that is not copied. */
    public static byte[] numberText(Database db, long ref) {
        return length(db, ref) > SLICE_BYTES ? new byte[0] : bytes(db, ref);
    }

    /** Returns a copy of {@code length} bytes starting at {@code from}. The string must not be integer-encoded. */
    static byte[] slice(Database db, long ref, int from, int length) {
        byte[] bytes = new byte[length];
        MemorySegment.copy(db.segment(), ValueLayout.JAVA_BYTE, db.valueOffset(ref) + from, bytes, 0, length);
        return bytes;
    }
}
