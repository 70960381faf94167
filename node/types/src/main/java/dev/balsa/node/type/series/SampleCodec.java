package dev.balsa.node.type.series;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;

/*
 * A variant of Gorilla compression (Pelkonen et al., 2015). Bits are filled from the lowest. A sample is its time,
 * followed by its value:
 *
 *     time     integer                              the change of the interval between samples
 *     value    0                                    the previous value
 *              1 0  integer                         a decimal: the change of value * 10^scale
 *              1 1 0  scale: 4 bits  integer        the same, at another scale
 *              1 1 1  leading: 6  trailing: 6  bits the XOR with the previous value, without its outer zeros
 *     integer  k ones, a zero unless k is 5, and the zigzag form in 0, 4, 9, 16, 32 or 64 bits
 *
 * The decimal form matters because measurements are rounded: 21.3 and 21.4 differ in 49 bits.
 * An uncompressed sample is two words.
 */
/** The state of reading or writing a chunk of samples. Owned by one thread. */
final class SampleCodec {
    /** Bits are accessed in words, so this many bytes must follow the end of a chunk. */
    static final int SLACK_BYTES = Long.BYTES;

    static final int SAMPLE_MAX_BYTES = 19;

    private static final ValueLayout.OfLong WORD = ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);
    private static final int[] WIDTHS = {0, 4, 9, 16, 32, 64};
    private static final int WIDEST = WIDTHS.length - 1;
    private static final double[] TENS = {
        1e0, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9, 1e10, 1e11, 1e12, 1e13, 1e14, 1e15
    };
    private static final double DECIMAL_MAX = 1e15;

    /** After a larger change, a smaller scale is worth looking for. */
    private static final int SMALL_CHANGE = 256;

    private final MemorySegment memory;
    private final boolean isCompressed;
    private long time;
    private long interval;
    private double value;
    private int scale;
    private int position;

    SampleCodec(MemorySegment memory, boolean isCompressed) {
        this.memory = memory;
        this.isCompressed = isCompressed;
    }

    /** Returns to the beginning of a chunk. */
    SampleCodec begin(long firstTime) {
        time = firstTime;
        interval = 0;
        value = 0;
        scale = 0;
        position = 0;
        return this;
    }

    void set(SampleCodec other) {
        time = other.time;
        interval = other.interval;
        value = other.value;
        scale = other.scale;
        position = other.position;
    }

    long time() {
        return time;
    }

    double value() {
        return value;
    }

    /** Reads both ends of this object, which may lie in different cache lines. */
    int touch() {
        return (int) time + position;
    }

    /** The length of the chunk so far. */
    int bytes() {
        return Math.ceilDiv(position, Byte.SIZE);
    }

    // -- writing ----------------------------------------------------------------------------------------------------

    /** @param chunk the offset of the chunk's bytes */
    void write(long chunk, long nextTime, double nextValue) {
        if (isCompressed) {
            putInteger(chunk, nextTime - time - interval);
            putValue(chunk, nextValue);
        } else {
            put(chunk, nextTime, Long.SIZE);
            put(chunk, Double.doubleToLongBits(nextValue), Long.SIZE);
        }
        interval = nextTime - time;
        time = nextTime;
        value = nextValue;
    }

    private void putValue(long chunk, double next) {
        long xor = Double.doubleToLongBits(next) ^ Double.doubleToLongBits(value);
        if (xor == 0) {
            put(chunk, 0, 1);
            return;
        }
        long change = change(next);
        boolean keepsScale = isDecimal(next, scale) && (scale == 0 || Math.abs(change) < SMALL_CHANGE);
        int best = keepsScale ? scale : smallestScale(next);
        if (best < 0) {
            int leading = Long.numberOfLeadingZeros(xor);
            int trailing = Long.numberOfTrailingZeros(xor);
            put(chunk, 0b111 | leading << 3 | trailing << 9, 15);
            put(chunk, xor >>> trailing, Long.SIZE - leading - trailing);
            return;
        }
        if (best == scale) {
            put(chunk, 0b01, 2);
        } else {
            put(chunk, 0b011 | best << 3, 7);
            scale = best;
            change = change(next);
        }
        putInteger(chunk, change);
    }

    private long change(double next) {
        return scaled(next, scale) - scaled(value, scale);
    }

    private static long scaled(double number, int digits) {
        return Math.round(number * TENS[digits]);
    }

    private static boolean isDecimal(double number, int digits) {
        return Math.abs(number * TENS[digits]) < DECIMAL_MAX
                && Double.compare(scaled(number, digits) / TENS[digits], number) == 0;
    }

    private static int smallestScale(double number) {
        for (int digits = 0; digits < TENS.length; digits++) {
            if (isDecimal(number, digits)) {
                return digits;
            }
        }
        return -1;
    }

    private void putInteger(long chunk, long number) {
        long zigzag = number << 1 ^ number >> 63;
        int kind = 0;
        while (WIDTHS[kind] < Long.SIZE - Long.numberOfLeadingZeros(zigzag)) {
            kind++;
        }
        if (kind == WIDEST) {
            put(chunk, (1L << kind) - 1, kind);
            put(chunk, zigzag, WIDTHS[kind]);
        } else {
            put(chunk, (1L << kind) - 1 | zigzag << kind + 1, kind + 1 + WIDTHS[kind]);
        }
    }

    /** Also clears the rest of the last byte. */
    private void put(long chunk, long bits, int width) {
        if (width > Integer.SIZE) {
            put(chunk, bits & 0xffff_ffffL, Integer.SIZE);
            put(chunk, bits >>> Integer.SIZE, width - Integer.SIZE);
        } else if (width > 0) {
            long at = chunk + position / Byte.SIZE;
            int used = position % Byte.SIZE;
            memory.set(WORD, at, memory.get(ValueLayout.JAVA_BYTE, at) & (1 << used) - 1 | bits << used);
            position += width;
        }
    }

    // -- reading ----------------------------------------------------------------------------------------------------

    /** Reads one sample. Any bits yield a sample, and take at most {@link #SAMPLE_MAX_BYTES}. */
    void read(long chunk) {
        if (!isCompressed) {
            time = take(chunk, Long.SIZE);
            value = Double.longBitsToDouble(take(chunk, Long.SIZE));
            return;
        }
        interval += takeInteger(chunk);
        time += interval;
        int form = takeOnes(chunk, 3);
        if (form == 3) {
            int leading = (int) take(chunk, 6);
            int trailing = (int) take(chunk, 6);
            long xor = take(chunk, Math.max(0, Long.SIZE - leading - trailing)) << trailing;
            value = Double.longBitsToDouble(Double.doubleToLongBits(value) ^ xor);
        } else if (form > 0) {
            scale = form == 2 ? (int) take(chunk, 4) : scale;
            value = (scaled(value, scale) + takeInteger(chunk)) / TENS[scale];
        }
    }

    private long takeInteger(long chunk) {
        long zigzag = take(chunk, WIDTHS[takeOnes(chunk, WIDEST)]);
        return zigzag >>> 1 ^ -(zigzag & 1);
    }

    /** Reads a number in unary form. */
    private int takeOnes(long chunk, int most) {
        int ones = Math.min(most, Long.numberOfTrailingZeros(~peek(chunk)));
        position += Math.min(ones + 1, most);
        return ones;
    }

    private long take(long chunk, int width) {
        if (width > Integer.SIZE) {
            return take(chunk, Integer.SIZE) | take(chunk, width - Integer.SIZE) << Integer.SIZE;
        }
        long bits = peek(chunk) & (1L << width) - 1;
        position += width;
        return bits;
    }

    private long peek(long chunk) {
        return memory.get(WORD, chunk + position / Byte.SIZE) >>> position % Byte.SIZE;
    }
}
