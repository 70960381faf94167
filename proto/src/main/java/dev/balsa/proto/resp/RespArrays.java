package dev.balsa.proto.resp;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * Decodes complete requests that are RESP arrays of bulk strings in canonical form, as log entries contain and nearly
 * all clients send. Stateless and thread-safe.
 */
public final class RespArrays {
    /** The number of digits that always fits in an int. */
    private static final int DIGITS_MAX = 9;

    private static final VarHandle SHORT = MethodHandles.byteArrayViewVarHandle(short[].class, ByteOrder.LITTLE_ENDIAN);
    private static final short CR_LF = '\r' | '\n' << Byte.SIZE;

    private RespArrays() {}

    /**
     * Decodes the request that begins at {@code from}.
     *
     * @return its length, with {@code args} filled; or 0, with {@code args} undefined, if there is no complete
     *     canonical array of at least one bulk string before {@code to}
     */
    public static int decode(byte[] array, int from, int to, Args args) {
        return decode(array, from, to, args, Integer.MAX_VALUE, Integer.MAX_VALUE);
    }

    /** Also returns 0 if an argument exceeds {@code bulkMaxBytes} or there are more than {@code argumentsMax}. */
    static int decode(byte[] array, int from, int to, Args args, int bulkMaxBytes, int argumentsMax) {
        if (to - from < 4 || array[from] != '*') {
            return 0;
        }
        args.reset(array);
        long header = line(array, from + 1, to);
        int left = (int) header;
        if (header <= 0 || left == 0 || left > argumentsMax) {
            return 0;
        }
        int at = (int) (header >>> 32);
        do {
            if (to - at < 4 || array[at] != '$') {
                return 0;
            }
            long bulk = line(array, at + 1, to);
            int length = (int) bulk;
            at = (int) (bulk >>> 32);
            if (bulk <= 0 || length > bulkMaxBytes || to - at - 2 < length) {
                return 0;
            }
            args.add(at, length);
            at += length;
            if (!endsLine(array, at)) {
                return 0;
            }
            at += 2;
        } while (--left != 0);
        args.span(from, at);
        return at - from;
    }

    /**
     * Parses the canonical decimal number at {@code from}, which ends with CR LF.
     *
     * @return the offset of the next line times 2^32, plus the number; 0 if the number is invalid or incomplete
     */
    private static long line(byte[] array, int from, int to) {
        int digit = array[from] - '0';
        if (digit < 0 || digit > 9) {
            return 0;
        }
        if (endsLine(array, from + 1)) {
            return (long) (from + 3) << 32 | digit;
        }
        int second = array[from + 1] - '0';
        if (to - from >= 4 && endsLine(array, from + 2) && digit != 0 && second >= 0 && second <= 9) {
            return (long) (from + 4) << 32 | digit * 10 + second;
        }
        return longLine(array, from, to);
    }

    private static boolean endsLine(byte[] array, int at) {
        return (short) SHORT.get(array, at) == CR_LF;
    }

    /** As {@link #line}, for any number of digits. The first byte is a digit. */
    private static long longLine(byte[] array, int from, int to) {
        int digit = array[from] - '0';
        int number = digit;
        int at = from + 1;
        int end = Math.min(to - 1, from + DIGITS_MAX + 1);
        while (at < end) {
            digit = array[at] - '0';
            if (digit < 0 || digit > 9) {
                boolean canonical =
                        array[at] == '\r' && array[at + 1] == '\n' && (array[from] != '0' || at == from + 1);
                return canonical ? (long) (at + 2) << 32 | number : 0;
            }
            number = number * 10 + digit;
            at++;
        }
        return 0;
    }
}
