package dev.balsa.node.type.json;

import java.util.Arrays;

/** Builds packed values; see {@link Tag}. Owned by one thread. */
final class Packer {
    /** A decimal has at most 15 digits, so that it converts to a double and back exactly. */
    static final long DIGITS_LIMIT = 1_000_000_000_000_000L;

    private static final double[] POWERS_OF_TEN = {
        1e0, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9, 1e10, 1e11, 1e12, 1e13, 1e14, 1e15
    };
    private static final int NARROW_MAX = 0xff;

    private byte[] bytes;
    private int length;

    Packer(int capacityBytes) {
        bytes = new byte[capacityBytes + 16];
    }

    /** Returns the value of a decimal. The division is exact to the last bit, because both operands are exact. */
    static double decimalValue(long digits, int scale) {
        return digits / POWERS_OF_TEN[scale];
    }

    byte[] array() {
        return bytes;
    }

    int length() {
        return length;
    }

    /** Returns the first value. */
    JsonValue value() {
        return new JsonValue(bytes, 0);
    }

    private void ensure(int more) {
        if (bytes.length - length < more) {
            bytes = Arrays.copyOf(bytes, Math.addExact(length, Math.max(more, length / 2)));
        }
    }

    void raw(int value) {
        ensure(1);
        bytes[length++] = (byte) value;
    }

    void raw(byte[] from, int start, int end) {
        ensure(end - start);
        System.arraycopy(from, start, bytes, length, end - start);
        length += end - start;
    }

    void raw(JsonValue value) {
        raw(value.bytes(), value.at(), value.end());
    }

    private void fixed(int tag, long bits, int count) {
        ensure(1 + Long.BYTES);
        bytes[length] = (byte) tag;
        Tag.LONG.set(bytes, length + 1, bits);
        length += 1 + count;
    }

    private void signed(int firstTag, long value) {
        int count = (Long.SIZE - Long.numberOfLeadingZeros(value ^ (value >> 63))) / 8 + 1;
        fixed(firstTag + count - 1, value, count);
    }

    void integer(long value) {
        if (value >= 0 && value < Tag.INTEGER - Tag.SMALL_INTEGER) {
            raw(Tag.SMALL_INTEGER + (int) value);
        } else {
            signed(Tag.INTEGER, value);
        }
    }

    void unsigned(long value) {
        if (value >= 0) {
            integer(value);
        } else {
            fixed(Tag.UNSIGNED, value, Long.BYTES);
        }
    }

    /** Packs the double {@code digits / 10^scale}. */
    void decimal(long digits, int scale) {
        long shortest = digits;
        int left = scale;
        for (; left > 0 && shortest % 10 == 0; left--) {
            shortest /= 10;
        }
        signed(Tag.DECIMAL, shortest << Tag.SCALE_BITS | left);
    }

    /** Packs a finite double in its shortest form. */
    void real(double value) {
        int scale = Tag.SCALE_MAX;
        while (scale > 0 && Math.abs(value) * POWERS_OF_TEN[scale] >= DIGITS_LIMIT) {
            scale--;
        }
        long digits = Math.round(value * POWERS_OF_TEN[scale]);
        if (digits > -DIGITS_LIMIT
                && digits < DIGITS_LIMIT
                && Double.compare(decimalValue(digits, scale), value) == 0) {
            decimal(digits, scale);
        } else if ((float) value == value) {
            fixed(Tag.FLOAT, Float.floatToRawIntBits((float) value), Float.BYTES);
        } else {
            fixed(Tag.DOUBLE, Double.doubleToRawLongBits(value), Long.BYTES);
        }
    }

    /** Packs a string that needs no escapes. */
    void plainString(byte[] from, int start, int end) {
        if (end - start <= Tag.SHORT_STRING_MAX) {
            raw(end - start);
        } else {
            header(Tag.STRING, end - start);
        }
        raw(from, start, end);
    }

    void string(byte[] from, int start, int end) {
        if (JsonPrinter.escapedLength(from, start, end) == end - start) {
            plainString(from, start, end);
        } else {
            header(Tag.ESCAPED_STRING, end - start);
            raw(from, start, end);
        }
    }

    private void header(int tag, int bodyBytes) {
        if (bodyBytes <= NARROW_MAX) {
            fixed(tag, bodyBytes, 1);
        } else {
            fixed(tag + Tag.WIDE, bodyBytes, Integer.BYTES);
        }
    }

    /** Begins an array or an object, and returns the mark for {@link #close}. */
    int open(int tag) {
        fixed(tag + Tag.WIDE, 0, Integer.BYTES);
        return length - Tag.WIDE_HEADER_BYTES;
    }

    void close(int mark) {
        int body = length - mark - Tag.WIDE_HEADER_BYTES;
        if (body > NARROW_MAX) {
            Tag.INT.set(bytes, mark + 1, body);
        } else {
            bytes[mark] = (byte) Tag.base(bytes[mark] & 0xff);
            bytes[mark + 1] = (byte) body;
            System.arraycopy(bytes, mark + Tag.WIDE_HEADER_BYTES, bytes, mark + 2, body);
            length = mark + 2 + body;
        }
    }

    /** Ends an object whose names may repeat. The last value of a name wins, at the position of the first. */
    void closeWithDuplicates(int mark) {
        int start = mark + Tag.WIDE_HEADER_BYTES;
        byte[] members = Arrays.copyOfRange(bytes, start, length);
        length = start;
        for (int at : DuplicateNames.survivors(members)) {
            raw(members, at, Tag.skip(members, at, 2));
        }
        close(mark);
    }

    /** @param extra the length of a string, or the number of an object's next member */
    void rope(int tag, long root, long extra) {
        fixed(tag + Tag.ROPE, root, Long.BYTES);
        ensure(Long.BYTES);
        Tag.LONG.set(bytes, length, extra);
        length += Long.BYTES;
    }
}
