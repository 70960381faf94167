package dev.balsa.node.type.json;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/*
 * A packed value is a tag byte and its bytes. A container states its length, so that a lookup can skip it.
 *
 *     00-7f   a string of that length that needs no escapes
 *     80-bf   the integers 0 to 63
 *     c0-c7   an integer in 1 to 8 bytes
 *     c8-ce   the double digits / 10^scale, as the integer digits * 16 + scale in 1 to 7 bytes
 *     d0-d5   null, false, true, an integer above 2^63 - 1, a double that is an exact float, any other double
 *     e0-e3   a length in one byte, and a string, a string that needs escapes, elements, or names and values
 *     e4-e7   the same with a length in four bytes
 *     f0-f3   a string, array or object in a Rope: its root, and the string's length or the next member's number
 *
 * Each value has one packed form. A container that holds a rope is a rope itself, so packed values are self-contained.
 */

/** The tags of packed values. Stateless. */
final class Tag {
    static final int SHORT_STRING_MAX = 0x7f;
    static final int SMALL_INTEGER = 0x80;
    static final int INTEGER = 0xc0;
    static final int DECIMAL = 0xc8;
    static final int NULL = 0xd0;
    static final int FALSE = 0xd1;
    static final int TRUE = 0xd2;
    static final int UNSIGNED = 0xd3;
    static final int FLOAT = 0xd4;
    static final int DOUBLE = 0xd5;
    static final int STRING = 0xe0;
    static final int ESCAPED_STRING = 0xe1;
    static final int ARRAY = 0xe2;
    static final int OBJECT = 0xe3;
    /** Added to the four tags above for a length in four bytes. */
    static final int WIDE = 0x04;
    /** Added to {@link #STRING}, {@link #ARRAY} or {@link #OBJECT} for a rope. */
    static final int ROPE = 0x10;

    static final int SCALE_BITS = 4;
    static final int SCALE_MAX = 15;
    static final int WIDE_HEADER_BYTES = 5;

    static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
    static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    /** The size of a value by its tag; 0 if a length follows the tag. */
    private static final int[] SIZES = new int[256];

    static {
        Arrays.setAll(
                SIZES,
                tag -> tag <= SHORT_STRING_MAX
                        ? 1 + tag
                        : tag >= INTEGER && tag < NULL
                                ? 2 + (tag & 7)
                                : tag == UNSIGNED || tag == DOUBLE
                                        ? 1 + Long.BYTES
                                        : tag == FLOAT
                                                ? 1 + Float.BYTES
                                                : tag < STRING ? 1 : isRope(tag) ? 1 + 2 * Long.BYTES : 0);
    }

    private Tag() {}

    static boolean isRope(int tag) {
        return tag >= STRING + ROPE;
    }

    /** Returns a tag from {@link #STRING} on without {@link #WIDE} and {@link #ROPE}. */
    static int base(int tag) {
        return tag & ~(WIDE | ROPE);
    }

    /** Returns the offset behind the value at {@code at}. */
    static int end(byte[] bytes, int at) {
        int tag = bytes[at] & 0xff;
        int size = SIZES[tag];
        return size > 0
                ? at + size
                : (tag & WIDE) == 0
                        ? at + 2 + (bytes[at + 1] & 0xff)
                        : at + WIDE_HEADER_BYTES + (int) INT.get(bytes, at + 1);
    }

    /** Returns the offset behind {@code values} consecutive values. */
    static int skip(byte[] bytes, int at, int values) {
        int end = at;
        for (int i = 0; i < values; i++) {
            end = end(bytes, end);
        }
        return end;
    }

    /** Returns the offset of the content of a packed string or container. */
    static int body(byte[] bytes, int at) {
        int tag = bytes[at] & 0xff;
        return at + (tag <= SHORT_STRING_MAX ? 1 : (tag & WIDE) == 0 ? 2 : WIDE_HEADER_BYTES);
    }

    /** Returns the value of an integer, or the digits and the scale of a decimal. */
    static long integer(byte[] bytes, int at) {
        int tag = bytes[at] & 0xff;
        if (tag < INTEGER) {
            return (long) tag - SMALL_INTEGER;
        }
        int last = at + 1 + (tag & 7);
        long value = bytes[last];
        for (int i = last - 1; i > at; i--) {
            value = value << 8 | (bytes[i] & 0xff);
        }
        return value;
    }

    /** Compares two packed strings by their bytes, which is the order of their code points. */
    static int compare(byte[] a, int atA, byte[] b, int atB) {
        return Arrays.compareUnsigned(a, body(a, atA), end(a, atA), b, body(b, atB), end(b, atB));
    }
}
