package dev.balsa.node.engine.value;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.util.Arrays;

/*
 * The problem: store a short sequence of strings and numbers contiguously, traversable from either end, in exactly the
 * format of RDB files and DUMP.
 *
 *     bytes (4)  count (2)   entry  entry  ...  entry   0xff
 *
 *     entry = encoding and data, then its back-length (its own length, read backwards: 1 to 5 bytes of 7 bits)
 *
 *     0vvvvvvv                 0 to 127                   10llllll  string of up to 63 bytes
 *     110vvvvv v8              13-bit number              1110llll l8  string of up to 4,095 bytes
 *     0xf1 0xf2 0xf3 0xf4      16, 24, 32, 64-bit number  0xf0 l32     longer string
 *
 * Numbers are little-endian. A string that is a canonical integer is stored as a number. A count of 65,535 means that
 * the entries must be counted by traversal.
 *
 *     first, last, next, previous    O(1)
 *     seek, find                     O(n), sequential bytes
 *     insert, remove, replace        O(following bytes), one move
 *
 * Source: the listpack specification (S. Sanfilippo, 2017) and the files that redis-server writes.
 */

/**
 * Reads and writes listpacks. {@code at} is the offset of a listpack, {@code p} that of an entry (0 = none). Before an
 * insertion the caller must provide the space that {@link #entryBytes} returns. Immutable: it holds only the memory
 * segment.
 */
public final class Listpack {
    public static final int EMPTY_BYTES = 7;

    /** The result of {@link #first}, {@link #next} and similar methods if there is no such entry. */
    public static final long NONE = 0;

    private static final int HEADER_BYTES = 6;
    private static final int COUNT_UNKNOWN = 0xffff;
    private static final int END = 0xff;
    private static final int SHORT_STRING_MAX = 63;
    private static final int MIDDLE_STRING_MAX = 4095;

    private static final ValueLayout.OfByte BYTE = ValueLayout.JAVA_BYTE;
    private static final ValueLayout.OfInt INT = ValueLayout.JAVA_INT_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);
    private static final ValueLayout.OfShort SHORT =
            ValueLayout.JAVA_SHORT_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);
    private static final ValueLayout.OfLong LONG = ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);

    /** The size of an entry by its first byte; 0 if that is not enough. A scan then has no branch to mispredict. */
    private static final byte[] BODY_BYTES = bodyBytesByEncoding();

    private final MemorySegment memory;

    public Listpack(MemorySegment memory) {
        this.memory = memory;
    }

    public MemorySegment memory() {
        return memory;
    }

    // -- whole listpack -----------------------------------------------------------------------------------------

    /** Writes an empty listpack. */
    public void init(long at) {
        memory.set(INT, at, EMPTY_BYTES);
        memory.set(SHORT, at + 4, (short) 0);
        memory.set(BYTE, at + HEADER_BYTES, (byte) END);
    }

    /** The size in bytes, including header and end marker. */
    public int bytes(long at) {
        return memory.get(INT, at);
    }

    public int count(long at) {
        int count = memory.get(SHORT, at + 4) & 0xffff;
        if (count < COUNT_UNKNOWN) {
            return count;
        }
        int walked = 0;
        for (long p = first(at); p != NONE; p = next(p)) {
            walked++;
        }
        return walked;
    }

    /** The offset of the end marker; inserting there appends. */
    public long end(long at) {
        return at + bytes(at) - 1;
    }

    // -- traversal ----------------------------------------------------------------------------------------------

    public long first(long at) {
        return orNone(at + HEADER_BYTES);
    }

    /** The offset of the first entry, or of the end marker; inserting there prepends. */
    public long begin(long at) {
        return at + HEADER_BYTES;
    }

    public long next(long p) {
        return orNone(after(p));
    }

    public long last(long at) {
        return before(at, end(at));
    }

    public long previous(long at, long p) {
        return before(at, p);
    }

    /** The entry at an index, from the end if negative (-1 = last), or NONE. */
    public long seek(long at, long index) {
        long p;
        if (index >= 0) {
            p = first(at);
            for (long i = 0; i < index && p != NONE; i++) {
                p = next(p);
            }
        } else {
            p = last(at);
            for (long i = -1; i > index && p != NONE; i--) {
                p = previous(at, p);
            }
        }
        return p;
    }

    /**
     * The first entry that equals a value, checking every {@code step}-th entry starting at {@code p} (an entry or
     * NONE); NONE if there is none.
     */
    public long find(long p, byte[] value, int offset, int length, int step) {
        boolean number = Decimal.isCanonical(value, offset, length);
        long wanted = number ? Decimal.parse(value, offset, length) : 0;
        for (long q = p; q != NONE; ) {
            if (number ? isNumber(q, wanted) : isText(q, value, offset, length)) {
                return q;
            }
            for (int i = 0; i < step && q != NONE; i++) {
                q = next(q);
            }
        }
        return NONE;
    }

    private long orNone(long p) {
        return (memory.get(BYTE, p) & 0xff) == END ? NONE : p;
    }

    /** The offset after an entry: that of the next entry or of the end marker. */
    public long after(long p) {
        int body = BODY_BYTES[memory.get(BYTE, p) & 0xff];
        return body != 0 ? p + body + 1 : p + entryBytes(p);
    }

    private long before(long at, long p) {
        if (p == at + HEADER_BYTES) {
            return NONE;
        }
        int length = 0;
        int shift = 0;
        long q = p - 1;
        while (true) {
            int piece = memory.get(BYTE, q) & 0xff;
            length |= (piece & 0x7f) << shift;
            if ((piece & 0x80) == 0) {
                return q - length;
            }
            shift += 7;
            q--;
        }
    }

    // -- entries ------------------------------------------------------------------------------------------------

    /** The size of an entry, including its back-length. */
    public int entryBytes(long p) {
        int body = bodyBytes(p);
        return body + backLengthBytes(body);
    }

    /** True if the entry is stored as an {@link #integer}; otherwise {@link #offset} and {@link #length} apply. */
    public boolean isInteger(long p) {
        int first = memory.get(BYTE, p) & 0xff;
        return first < 0x80 || (first & 0xe0) == 0xc0 || (first >= 0xf1 && first <= 0xf4);
    }

    public long integer(long p) {
        int first = memory.get(BYTE, p) & 0xff;
        if (first < 0x80) {
            return first;
        }
        return switch (first) {
            case 0xf1 -> memory.get(SHORT, p + 1);
            case 0xf2 -> (memory.get(SHORT, p + 1) & 0xffff) | memory.get(BYTE, p + 3) << 16;
            case 0xf3 -> memory.get(INT, p + 1);
            case 0xf4 -> memory.get(LONG, p + 1);
            default -> ((first << 8 | (memory.get(BYTE, p + 1) & 0xff)) << 19) >> 19;
        };
    }

    /** Offset of a string's bytes. */
    public long offset(long p) {
        int first = memory.get(BYTE, p) & 0xff;
        return p + ((first & 0xc0) == 0x80 ? 1 : (first & 0xf0) == 0xe0 ? 2 : 5);
    }

    /** Length of a string's bytes. */
    public int length(long p) {
        int first = memory.get(BYTE, p) & 0xff;
        if ((first & 0xc0) == 0x80) {
            return first & SHORT_STRING_MAX;
        }
        return (first & 0xf0) == 0xe0 ? (first & 0x0f) << 8 | (memory.get(BYTE, p + 1) & 0xff) : memory.get(INT, p + 1);
    }

    /** Length of the entry as text, number or not. */
    public int textLength(long p) {
        return isInteger(p) ? Decimal.length(integer(p)) : length(p);
    }

    /** Writes the entry as text to {@code into} (at least {@link #textLength} and 20 bytes); returns its length. */
    public int text(long p, byte[] into) {
        if (isInteger(p)) {
            return Decimal.write(integer(p), into);
        }
        int length = length(p);
        MemorySegment.copy(memory, BYTE, offset(p), into, 0, length);
        return length;
    }

    /** True if the entry's text equals {@code value[offset, offset + length)}. */
    public boolean equals(long p, byte[] value, int offset, int length) {
        return isInteger(p)
                ? Decimal.isCanonical(value, offset, length) && Decimal.parse(value, offset, length) == integer(p)
                : sameText(p, value, offset, length);
    }

    /** Compares the entry's text with a value, byte by byte, unsigned, shorter first. */
    public int compare(long p, byte[] value, int offset, int length) {
        if (isInteger(p)) {
            byte[] digits = new byte[Decimal.LENGTH_MAX];
            int own = Decimal.write(integer(p), digits);
            return Arrays.compareUnsigned(digits, 0, own, value, offset, offset + length);
        }
        long from = offset(p);
        int own = length(p);
        int common = Math.min(own, length);
        for (int i = 0; i < common; i++) {
            int difference = (memory.get(BYTE, from + i) & 0xff) - (value[offset + i] & 0xff);
            if (difference != 0) {
                return difference;
            }
        }
        return own - length;
    }

    boolean isNumber(long p, long number) {
        return isInteger(p) && integer(p) == number;
    }

    /** Returns whether the entry is stored as a string, and equals a value. */
    boolean isText(long p, byte[] value, int offset, int length) {
        int first = memory.get(BYTE, p) & 0xff;
        return (first & 0xc0) == 0x80
                ? (first & SHORT_STRING_MAX) == length && sameBytes(p + 1, value, offset, length)
                : !isInteger(p) && sameText(p, value, offset, length);
    }

    private boolean sameText(long p, byte[] value, int offset, int length) {
        return length(p) == length && sameBytes(offset(p), value, offset, length);
    }

    private boolean sameBytes(long from, byte[] value, int offset, int length) {
        // Backward, because the names in a collection often share a prefix.
        int left = length;
        for (; left >= Long.BYTES; left -= Long.BYTES) {
            if (memory.get(ValueLayout.JAVA_LONG_UNALIGNED, from + left - Long.BYTES)
                    != ByteHash.longAt(value, offset + left - Long.BYTES)) {
                return false;
            }
        }
        for (int i = left - 1; i >= 0; i--) {
            if (memory.get(BYTE, from + i) != value[offset + i]) {
                return false;
            }
        }
        return true;
    }

    /** The size of an entry without its back-length. */
    int bodyBytes(long p) {
        int first = memory.get(BYTE, p) & 0xff;
        int bytes = BODY_BYTES[first];
        return bytes != 0 ? bytes : longStringBytes(p, first);
    }

    private int longStringBytes(long p, int first) {
        return first == 0xf0
                ? 5 + memory.get(INT, p + 1)
                : 2 + ((first & 0x0f) << 8 | (memory.get(BYTE, p + 1) & 0xff));
    }

    private static byte[] bodyBytesByEncoding() {
        byte[] table = new byte[256];
        Arrays.fill(table, 0, 0x80, (byte) 1);
        for (int length = 0; length <= SHORT_STRING_MAX; length++) {
            table[0x80 | length] = (byte) (1 + length);
        }
        Arrays.fill(table, 0xc0, 0xe0, (byte) 2);
        table[0xf1] = 3;
        table[0xf2] = 4;
        table[0xf3] = 5;
        Arrays.fill(table, 0xf4, 0x100, (byte) 9);
        return table;
    }

    private static int backLengthBytes(int body) {
        // These are Redis' limits, which are one less than seven more bits would allow.
        return body <= 127 ? 1 : body < 16_383 ? 2 : body < 2_097_151 ? 3 : body < 268_435_455 ? 4 : 5;
    }

    // -- entry sizes --------------------------------------------------------------------------------------------

    /** Bytes of the entry that {@link #insert} would write. */
    public static int entryBytes(byte[] value, int offset, int length) {
        return Decimal.isCanonical(value, offset, length)
                ? numberBytes(Decimal.parse(value, offset, length))
                : stringBytes(length);
    }

    /** Bytes of a number's entry. */
    public static int numberBytes(long number) {
        return 1 + numberBody(number);
    }

    private static int stringBytes(int length) {
        int body = stringBody(length);
        return body + backLengthBytes(body);
    }

    static int stringBody(int length) {
        return length + (length <= SHORT_STRING_MAX ? 1 : length <= MIDDLE_STRING_MAX ? 2 : 5);
    }

    static int numberBody(long number) {
        if (number >= 0 && number <= 127) {
            return 1;
        }
        if (number >= -4096 && number <= 4095) {
            return 2;
        }
        if (number == (short) number) {
            return 3;
        }
        if (number >= -(1 << 23) && number < 1 << 23) {
            return 4;
        }
        return number == (int) number ? 5 : 9;
    }

    // -- changing -----------------------------------------------------------------------------------------------

    /** Inserts a value before {@code p} (an entry or the end mark); it is then at {@code p}. */
    public void insert(long at, long p, byte[] value, int offset, int length) {
        if (Decimal.isCanonical(value, offset, length)) {
            insert(at, p, Decimal.parse(value, offset, length));
        } else {
            open(at, p, stringBytes(length), 1);
            writeString(p, value, offset, length);
        }
    }

    /** Inserts a number before {@code p}. */
    public void insert(long at, long p, long number) {
        open(at, p, numberBytes(number), 1);
        writeNumber(p, number);
    }

    /** Inserts {@code entries} entries before {@code p}, copying {@code bytes} at {@code from} of another listpack. */
    public void insertEntries(long at, long p, MemorySegment source, long from, int bytes, int entries) {
        open(at, p, bytes, entries);
        MemorySegment.copy(source, from, memory, p, bytes);
    }

    /** Replaces the entry at {@code p} with a value; the listpack must have space to grow. */
    public void replace(long at, long p, byte[] value, int offset, int length) {
        if (Decimal.isCanonical(value, offset, length)) {
            replace(at, p, Decimal.parse(value, offset, length));
        } else {
            resize(at, p, stringBytes(length));
            writeString(p, value, offset, length);
        }
    }

    /** Replaces the entry at {@code p} with a number. */
    public void replace(long at, long p, long number) {
        resize(at, p, numberBytes(number));
        writeNumber(p, number);
    }

    /** Removes {@code entries} entries starting at {@code p}; the following entry is then at {@code p}. */
    public void remove(long at, long p, int entries) {
        long q = p;
        for (int i = 0; i < entries; i++) {
            q = after(q);
        }
        removeRun(at, p, q, entries);
    }

    /** Removes the {@code entries} entries in {@code [from, to)}. */
    public void removeRun(long at, long from, long to, int entries) {
        int total = bytes(at);
        MemorySegment.copy(memory, to, memory, from, at + total - to);
        memory.set(INT, at, (int) (total - (to - from)));
        countChanged(at, -entries);
    }

    /**
     * Prepends a value by moving the header; the bytes before {@code at} must be free. Returns the new offset of the
     * listpack.
     */
    public long prepend(long at, byte[] value, int offset, int length) {
        int total = bytes(at);
        int bytes = entryBytes(value, offset, length);
        long to = at - bytes;
        moveHeader(at, to, total + bytes, 1);
        if (Decimal.isCanonical(value, offset, length)) {
            writeNumber(to + HEADER_BYTES, Decimal.parse(value, offset, length));
        } else {
            writeString(to + HEADER_BYTES, value, offset, length);
        }
        return to;
    }

    /** Removes the first entries by moving the header; returns the new offset of the listpack. */
    public long removeFirst(long at, int entries) {
        int total = bytes(at);
        long p = at + HEADER_BYTES;
        for (int i = 0; i < entries; i++) {
            p = after(p);
        }
        long to = p - HEADER_BYTES;
        moveHeader(at, to, (int) (total - (to - at)), -entries);
        return to;
    }

    private void moveHeader(long at, long to, int total, int entries) {
        short count = memory.get(SHORT, at + 4);
        memory.set(INT, to, total);
        memory.set(SHORT, to + 4, count);
        countChanged(to, entries);
    }

    private void open(long at, long p, int bytes, int entries) {
        int total = bytes(at);
        MemorySegment.copy(memory, p, memory, p + bytes, at + total - p);
        memory.set(INT, at, total + bytes);
        countChanged(at, entries);
    }

    private void resize(long at, long p, int bytes) {
        int total = bytes(at);
        long after = after(p);
        long moved = p + bytes - after;
        if (moved != 0) {
            MemorySegment.copy(memory, after, memory, p + bytes, at + total - after);
            memory.set(INT, at, (int) (total + moved));
        }
    }

    private void countChanged(long at, int by) {
        int count = memory.get(SHORT, at + 4) & 0xffff;
        if (count < COUNT_UNKNOWN) {
            memory.set(SHORT, at + 4, (short) Math.min(COUNT_UNKNOWN, count + by));
        } else if (by < 0) {
            int walked = count(at);
            memory.set(SHORT, at + 4, (short) Math.min(COUNT_UNKNOWN, walked));
        }
    }

    /** Appends an entry, given as {@code bytes} bytes without the back-length. */
    void append(long at, MemorySegment source, long from, int bytes) {
        long p = end(at);
        open(at, p, bytes + backLengthBytes(bytes), 1);
        MemorySegment.copy(source, from, memory, p, bytes);
        writeBackLength(p + bytes, bytes);
    }

    private void writeString(long p, byte[] value, int offset, int length) {
        int body = writeStringBody(p, value, offset, length);
        writeBackLength(p + body, body);
    }

    /** Writes a string entry without its back-length; returns its size. */
    int writeStringBody(long p, byte[] value, int offset, int length) {
        int head = writeStringHead(p, length);
        MemorySegment.copy(value, offset, memory, BYTE, p + head, length);
        return head + length;
    }

    private int writeStringHead(long p, int length) {
        if (length <= SHORT_STRING_MAX) {
            memory.set(BYTE, p, (byte) (0x80 | length));
            return 1;
        }
        if (length <= MIDDLE_STRING_MAX) {
            memory.set(BYTE, p, (byte) (0xe0 | length >> 8));
            memory.set(BYTE, p + 1, (byte) length);
            return 2;
        }
        memory.set(BYTE, p, (byte) 0xf0);
        memory.set(INT, p + 1, length);
        return 5;
    }

    private void writeNumber(long p, long number) {
        int body = writeNumberBody(p, number);
        writeBackLength(p + body, body);
    }

    /** Writes a number entry without its back-length; returns its size. */
    int writeNumberBody(long p, long number) {
        int body = numberBody(number);
        switch (body) {
            case 1 -> memory.set(BYTE, p, (byte) number);
            case 2 -> {
                memory.set(BYTE, p, (byte) (0xc0 | (number >> 8 & 0x1f)));
                memory.set(BYTE, p + 1, (byte) number);
            }
            case 3 -> {
                memory.set(BYTE, p, (byte) 0xf1);
                memory.set(SHORT, p + 1, (short) number);
            }
            case 4 -> {
                memory.set(BYTE, p, (byte) 0xf2);
                memory.set(SHORT, p + 1, (short) number);
                memory.set(BYTE, p + 3, (byte) (number >> 16));
            }
            case 5 -> {
                memory.set(BYTE, p, (byte) 0xf3);
                memory.set(INT, p + 1, (int) number);
            }
            default -> {
                memory.set(BYTE, p, (byte) 0xf4);
                memory.set(LONG, p + 1, number);
            }
        }
        return body;
    }

    private void writeBackLength(long q, int body) {
        int bytes = backLengthBytes(body);
        for (int i = 0; i < bytes; i++) {
            int piece = body >> 7 * (bytes - 1 - i) & 0x7f;
            memory.set(BYTE, q + i, (byte) (i == 0 ? piece : piece | 0x80));
        }
    }

    // -- validation of untrusted input --------------------------------------------------------------------------

    /**
     * True if the {@code length} bytes at {@code at} are a fully valid listpack, so that traversal in either direction
     * stays in bounds.
     */
    public boolean isValid(long at, long length) {
        if (length < EMPTY_BYTES
                || (bytes(at) & 0xffff_ffffL) != length
                || (memory.get(BYTE, at + length - 1) & 0xff) != END) {
            return false;
        }
        long end = at + length - 1;
        long p = at + HEADER_BYTES;
        int entries = 0;
        while (p < end) {
            long after = validEnd(p, end);
            if (after < 0) {
                return false;
            }
            p = after;
            entries++;
        }
        int count = memory.get(SHORT, at + 4) & 0xffff;
        return count == COUNT_UNKNOWN || count == entries;
    }

    /** The offset after an entry that is valid and ends before {@code end}, or -1. */
    private long validEnd(long p, long end) {
        int first = memory.get(BYTE, p) & 0xff;
        int head = first < 0xc0 ? 1 : first < 0xf0 ? 2 : first <= 0xf4 ? 5 : 0;
        if (head == 0 || p + Math.min(head, first == 0xf1 ? 3 : first == 0xf2 ? 4 : head) > end) {
            return -1;
        }
        long body = first == 0xf0 ? 5 + (memory.get(INT, p + 1) & 0xffff_ffffL) : bodyBytes(p);
        if (body > Integer.MAX_VALUE - 8 || p + body + backLengthBytes((int) body) > end) {
            return -1;
        }
        long after = p + body + backLengthBytes((int) body);
        return backLengthIs(after, (int) body) ? after : -1;
    }

    private boolean backLengthIs(long after, int body) {
        int bytes = backLengthBytes(body);
        for (int i = 0; i < bytes; i++) {
            int piece = body >> 7 * (bytes - 1 - i) & 0x7f;
            if (memory.get(BYTE, after - bytes + i) != (byte) (i == 0 ? piece : piece | 0x80)) {
                return false;
            }
        }
        return true;
    }
}
