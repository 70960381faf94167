package dev.balsa.node.type.json;

import dev.balsa.node.engine.module.ModuleException;
import dev.balsa.node.engine.value.Decimal;

/**
 * The size by which documents are limited: a close upper bound of the length of the compact text. It is a sum over the
 * entries, so a change can update it, and it is independent of the layout, so all replicas agree on it. Stateless.
 */
public final class TextSize {
    /** The limit for a document, and for what a command adds to it. Loading one needs several times as much heap. */
    static final int MAX_BYTES = 64 << 20;

    private static final int DOUBLE_BYTES = 24;

    private TextSize() {}

    /** Refuses a size above the limit. */
    static void check(long bytes) {
        if (bytes > MAX_BYTES) {
            throw ModuleException.limit(
                    "ERR the document would exceed " + (MAX_BYTES >> 20) + " MB: split it into several keys");
        }
    }

    /** Returns the size of a value, including the separator that follows it. */
    public static long of(JsonValue value) {
        if (!value.isRope()) {
            return of(value.bytes(), value.at(), value.end());
        }
        long size = 3;
        for (Entries entries = value.entries(); entries.nextStored(); ) {
            size += of(entries.value())
                    + (value.type() == JsonValue.Type.OBJECT ? of(entries.name()) : value.isContainer() ? 0 : -3);
        }
        return size;
    }

    private static long of(byte[] bytes, int start, int end) {
        long size = 0;
        for (int at = start; at < end; ) {
            int tag = bytes[at] & 0xff;
            int next = Tag.end(bytes, at);
            if (tag <= Tag.SHORT_STRING_MAX || tag >= Tag.STRING) {
                int body = Tag.body(bytes, at);
                int base = tag <= Tag.SHORT_STRING_MAX ? Tag.STRING : Tag.base(tag);
                size += 3
                        + (base == Tag.STRING
                                ? next - body
                                : base == Tag.ESCAPED_STRING ? JsonPrinter.escapedLength(bytes, body, next) : 0);
                next = base >= Tag.ARRAY ? body : next;
            } else {
                size += 1 + ofScalar(tag, bytes, at);
            }
            at = next;
        }
        return size;
    }

    private static int ofScalar(int tag, byte[] bytes, int at) {
        if (tag >= Tag.NULL) {
            return tag <= Tag.TRUE ? "false".length() : DOUBLE_BYTES;
        }
        long value = Tag.integer(bytes, at);
        return tag < Tag.DECIMAL
                ? Decimal.length(value)
                : 2 + Math.max(Decimal.length(value >> Tag.SCALE_BITS), 1 + ((int) value & Tag.SCALE_MAX));
    }
}
