package dev.balsa.node.command.string;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * Bit operations on strings, eight bytes at a time. Bit 0 is the most significant bit of the first byte. Pure
 * functions.
 */
final class Bits {
    private static final ValueLayout.OfByte BYTE = ValueLayout.JAVA_BYTE;
    private static final ValueLayout.OfLong LONG = ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN);
    private static final ValueLayout.OfLong NATIVE = ValueLayout.JAVA_LONG_UNALIGNED;
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private Bits() {}

    /** Counts the set bits from {@code from} to {@code to}, inclusive. */
    static long count(MemorySegment memory, long at, long from, long to) {
        long count = 0;
        long byteAt = from >>> 3;
        long end = (to >>> 3) + 1;
        // An int loop counter and four independent sums let the JIT check bounds once instead of for each access.
        int steps = (int) ((end - byteAt) >>> 5);
        long start = at + byteAt;
        long second = 0;
        long third = 0;
        long fourth = 0;
        for (int i = 0; i < steps; i++) {
            long word = start + ((long) i << 5);
            count += Long.bitCount(memory.get(NATIVE, word));
            second += Long.bitCount(memory.get(NATIVE, word + 8));
            third += Long.bitCount(memory.get(NATIVE, word + 16));
            fourth += Long.bitCount(memory.get(NATIVE, word + 24));
        }
        count += second + third + fourth;
        byteAt += (long) steps << 5;
        for (; byteAt < end; byteAt++) {
            count += Integer.bitCount(memory.get(BYTE, at + byteAt) & 0xff);
        }
        int first = memory.get(BYTE, at + (from >>> 3)) & 0xff;
        int last = memory.get(BYTE, at + (to >>> 3)) & 0xff;
        return count - Integer.bitCount(first & ~(0xff >> (from & 7))) - Integer.bitCount(last & (0x7f >> (to & 7)));
    }

    /** Returns the first bit from {@code from} to {@code to}, inclusive, that equals {@code wanted}, or -1. */
    static long find(MemorySegment memory, long at, long from, long to, boolean wanted) {
        long turned = wanted ? 0 : -1;
        long bit = from & ~7L;
        int first = (memory.get(BYTE, at + (bit >>> 3)) ^ (int) turned) & 0xff >> (from & 7);
        if (first != 0) {
            bit += Integer.numberOfLeadingZeros(first) - 24;
            return bit <= to ? bit : -1;
        }
        bit += 8;
        for (; bit + 63 <= to; bit += 64) {
            long word = memory.get(LONG, at + (bit >>> 3)) ^ turned;
            if (word != 0) {
                return bit + Long.numberOfLeadingZeros(word);
            }
        }
        for (; bit <= to; bit += 8) {
            int one = (memory.get(BYTE, at + (bit >>> 3)) ^ (int) turned) & 0xff;
            if (one != 0) {
                bit += Integer.numberOfLeadingZeros(one) - 24;
                return bit <= to ? bit : -1;
            }
        }
        return -1;
    }

    /** The operations of BITOP. */
    enum Operation {
        AND,
        OR,
        XOR,
        NOT,
        DIFF,
        DIFF1,
        ANDOR,
        ONE;

        /** Returns whether the operation was added in Redis 8.2. */
        boolean isRecent() {
            return compareTo(NOT) > 0;
        }
    }

    /**
     * Computes one of the operations of Redis 8.2 from three masks.
     *
     * @param first the bits of the first source; receives the result
     * @param others the bits that are set in any other source
     * @param repeated the bits that are set in more than one of the other sources
     */
    static void select(Operation operation, byte[] first, byte[] others, byte[] repeated) {
        for (int i = 0; i < others.length; i++) {
            first[i] = (byte)
                    switch (operation) {
                        case DIFF -> first[i] & ~others[i];
                        case DIFF1 -> ~first[i] & others[i];
                        case ANDOR -> first[i] & others[i];
                        default -> (first[i] ^ others[i]) & ~repeated[i];
                    };
        }
    }

    /** Combines {@code into[0, length)} with the same number of bytes from memory. NOT uses only the latter. */
    static void combine(Operation operation, byte[] into, MemorySegment memory, long at, int length) {
        int i = 0;
        for (; i + 8 <= length; i += 8) {
            long word = memory.get(LONG, at + i);
            long old = (long) LONGS.get(into, i);
            long combined = switch (operation) {
                case AND -> old & word;
                case OR -> old | word;
                case XOR -> old ^ word;
                default -> ~word;
            };
            LONGS.set(into, i, combined);
        }
        for (; i < length; i++) {
            byte one = memory.get(BYTE, at + i);
            into[i] = (byte)
                    switch (operation) {
                        case AND -> into[i] & one;
                        case OR -> into[i] | one;
                        case XOR -> into[i] ^ one;
                        default -> ~one;
                    };
        }
    }
}
