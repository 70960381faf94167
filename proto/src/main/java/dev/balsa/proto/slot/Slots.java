package dev.balsa.proto.slot;

import dev.balsa.proto.resp.Args;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.BitSet;

/**
 * The hash slot of a key, as Redis Cluster computes it: CRC16 (XMODEM) of the key, or of its hash tag, modulo 16384.
 * Stateless and thread-safe.
 */
public final class Slots {
    public static final int COUNT = 16_384;

    /** The position of the slot in a SCAN cursor. */
    public static final int CURSOR_SHIFT = 33;

    /** The number of bytes processed per iteration (slicing-by-8). */
    private static final int SLICES = 8;

    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
    private static final long EACH_BYTE = 0x0101010101010101L;
    private static final long HIGH_BITS = 0x8080808080808080L;
    private static final char[] TABLE = table();

    private Slots() {}

    public static int slot(Args args, int i) {
        return slot(args.array(), args.offset(i), args.length(i));
    }

    /**
     * Slot of the key {@code key[offset, offset + length)}. Only the part between the first {@code {} and the next
     * {@code }} counts, if it is not empty.
     */
    public static int slot(byte[] key, int offset, int length) {
        int end = offset + length;
        for (int open = skipWithoutBrace(key, offset, end); open < end; open++) {
            if (key[open] == '{') {
                for (int close = open + 1; close < end; close++) {
                    if (key[close] == '}') {
                        return close == open + 1
                                ? crc16(key, offset, end) & (COUNT - 1)
                                : crc16(key, open + 1, close) & (COUNT - 1);
                    }
                }
                break;
            }
        }
        return crc16(key, offset, end) & (COUNT - 1);
    }

    /** Skips groups of eight bytes that have no opening brace, by the test for a zero byte (Hacker's Delight, 6-1). */
    private static int skipWithoutBrace(byte[] key, int from, int to) {
        int at = from;
        for (; at <= to - Long.BYTES; at += Long.BYTES) {
            long differences = (long) LONG.get(key, at) ^ '{' * EACH_BYTE;
            if (((differences - EACH_BYTE) & ~differences & HIGH_BITS) != 0) {
                break;
            }
        }
        return at;
    }

    /** Returns whether only a part of a key determines its slot. */
    public static boolean hasHashTag(Args args, int i) {
        int open = -1;
        for (int at = args.offset(i); at < args.offset(i) + args.length(i); at++) {
            if (open < 0 && args.array()[at] == '{') {
                open = at;
            } else if (open >= 0 && args.array()[at] == '}') {
                return at > open + 1;
            }
        }
        return false;
    }

    /** Formats slots as ranges, such as {@code 0-100,200}; empty for none. */
    public static String text(BitSet slots) {
        StringBuilder text = new StringBuilder();
        for (int first = slots.nextSetBit(0); first >= 0; ) {
            int end = slots.nextClearBit(first);
            text.append(text.isEmpty() ? "" : ",").append(first);
            if (end > first + 1) {
                text.append('-').append(end - 1);
            }
            first = slots.nextSetBit(end);
        }
        return text.toString();
    }

    /** @throws IllegalArgumentException if the text is not in the format of {@link #text(BitSet)} */
    public static BitSet parse(String text) {
        BitSet slots = new BitSet(COUNT);
        for (String range : text.isEmpty() ? new String[0] : text.split(",", -1)) {
            if (!range.matches("[0-9]{1,5}(-[0-9]{1,5})?")) {
                throw new IllegalArgumentException("'" + range + "' is no slot, and no range like 0-100");
            }
            String[] ends = range.split("-", -1);
            int first = Integer.parseInt(ends[0]);
            int last = Integer.parseInt(ends[ends.length - 1]);
            if (first > last || last >= COUNT) {
                throw new IllegalArgumentException("'" + range + "' is no range of slots between 0 and " + (COUNT - 1));
            }
            slots.set(first, last + 1);
        }
        return slots;
    }

    private static int crc16(byte[] bytes, int from, int to) {
        int crc = 0;
        int i = from;
        for (; i <= to - SLICES; i += SLICES) {
            long word = (long) LONG.get(bytes, i);
            int high = (int) (word >>> Integer.SIZE) ^ crc << Character.SIZE;
            int low = (int) word;
            crc = TABLE[7 * 256 + (high >>> 24)]
                    ^ TABLE[6 * 256 + (high >>> 16 & 0xff)]
                    ^ TABLE[5 * 256 + (high >>> 8 & 0xff)]
                    ^ TABLE[4 * 256 + (high & 0xff)]
                    ^ TABLE[3 * 256 + (low >>> 24)]
                    ^ TABLE[2 * 256 + (low >>> 16 & 0xff)]
                    ^ TABLE[256 + (low >>> 8 & 0xff)]
                    ^ TABLE[low & 0xff];
        }
        for (; i < to; i++) {
            crc = next(crc, bytes[i]);
        }
        return crc;
    }

    private static int next(int crc, int b) {
        return ((crc << 8) & 0xffff) ^ TABLE[((crc >>> 8) ^ b) & 0xff];
    }

    /** Builds the slicing-by-8 tables: table k holds the CRC of each byte followed by k zero bytes. */
    private static char[] table() {
        char[] table = new char[SLICES * 256];
        for (int i = 0; i < 256; i++) {
            int crc = i << 8;
            for (int bit = 0; bit < 8; bit++) {
                crc = (crc & 0x8000) != 0 ? (crc << 1) ^ 0x1021 : crc << 1;
            }
            table[i] = (char) crc;
        }
        for (int i = 256; i < table.length; i++) {
            int before = table[i - 256];
            table[i] = (char) ((before << 8) ^ table[before >>> 8]);
        }
        return table;
    }

    /** Returns the slot that a SCAN cursor points to. */
    public static int ofCursor(long cursor) {
        return (int) (cursor >>> CURSOR_SHIFT) & (COUNT - 1);
    }

    /** Returns a new set with those of the slots that are not among the others. */
    public static BitSet without(BitSet slots, BitSet others) {
        BitSet rest = (BitSet) slots.clone();
        rest.andNot(others);
        return rest;
    }
}
