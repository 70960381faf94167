package dev.balsa.node.engine.rdb;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * The checksum of RDB files and DUMP payloads: CRC-64 with Jones' polynomial, reflected, starting at 0, without a final
 * xor. It processes sixteen bytes per step with sixteen tables ("slicing-by-16", Kounavis and Berry 2005). Its check
 * value for {@code 123456789} is {@code e9c6d914c4b8d9ca}. Stateless.
 */
final class Crc64 {
    private static final long POLYNOMIAL_REFLECTED = 0x95ac_9329_ac4b_c9b5L;
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final int STEP = 16;

    /**
     * Entry {@code 256 * k + b} is the contribution of byte b followed by k more bytes of the step. A single array lets
     * the compiler know its length and omit the bounds checks.
     */
    private static final long[] TABLE = table();

    private Crc64() {}

    /** Extends the checksum {@code crc} with {@code bytes[from, to)}. */
    static long update(long crc, byte[] bytes, int from, int to) {
        long state = crc;
        int at = from;
        for (; at + STEP <= to; at += STEP) {
            long first = state ^ (long) LONG.get(bytes, at);
            long second = (long) LONG.get(bytes, at + 8);
            // The second half does not depend on the previous step.
            state = effect((int) second, 4)
                    ^ effect((int) (second >>> 32), 0)
                    ^ (effect((int) first, 12) ^ effect((int) (first >>> 32), 8));
        }
        for (; at < to; at++) {
            state = TABLE[(int) (state ^ bytes[at]) & 0xff] ^ (state >>> 8);
        }
        return state;
    }

    /**
     * Extends the checksum {@code crc} with {@code count} zero bytes. The checksum is linear, so this computes the
     * effect of a change at the start of a file in logarithmic time.
     */
    static long withZeros(long crc, long count) {
        long result = crc;
        long power = 1L << 55; // x to the eighth, reflected
        for (long left = count; left != 0; left >>>= 1) {
            result = (left & 1) == 0 ? result : multiply(result, power);
            power = multiply(power, power);
        }
        return result;
    }

    private static long multiply(long a, long b) {
        long product = 0;
        long shifted = b;
        for (long bits = a; bits != 0; bits <<= 1) {
            product ^= bits < 0 ? shifted : 0;
            shifted = (shifted >>> 1) ^ ((shifted & 1) == 0 ? 0 : POLYNOMIAL_REFLECTED);
        }
        return product;
    }

    /** The contribution of four bytes that are followed by {@code more} bytes. */
    private static long effect(int four, int more) {
        return TABLE[256 * (more + 3) + (four & 0xff)]
                ^ TABLE[256 * (more + 2) + ((four >>> 8) & 0xff)]
                ^ (TABLE[256 * (more + 1) + ((four >>> 16) & 0xff)] ^ TABLE[256 * more + (four >>> 24)]);
    }

    private static long[] table() {
        long[] table = new long[256 * STEP];
        for (int i = 0; i < 256; i++) {
            long crc = i;
            for (int bit = 0; bit < 8; bit++) {
                crc = (crc & 1) != 0 ? (crc >>> 1) ^ POLYNOMIAL_REFLECTED : crc >>> 1;
            }
            table[i] = crc;
        }
        for (int i = 256; i < table.length; i++) {
            long before = table[i - 256];
            table[i] = (before >>> 8) ^ table[(int) before & 0xff];
        }
        return table;
    }
}
