package dev.balsa.node.engine.rdb;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/*
 * The compression of strings in RDB files: LZF (Marc Lehmann), a byte-wise LZ77 without entropy coding.
 *
 *     000lllll  l+1 literal bytes follow                                   (1 to 32)
 *     lllooooo oooooooo             copy l+2 bytes from o+1 bytes back     (3 to 8)
 *     111ooooo llllllll oooooooo    copy l+9 bytes from o+1 bytes back     (9 to 264)
 */

/** Compresses and decompresses LZF. Owned by one thread (the compressor's table is reused). */
final class Lzf {
    private static final int HASH_BITS = 14;
    private static final int LITERAL_MAX = 32;
    private static final int DISTANCE_MAX = 1 << 13;
    private static final int MATCH_MAX = 264;

    /** The maximum ratio of decompressed to compressed length. */
    static final int EXPANSION_MAX = MATCH_MAX / 3;

    private final int[] lastSeen = new int[1 << HASH_BITS]; // position + 1 of three bytes with that hash

    /**
     * Compresses {@code from[0, length)} into {@code into}; returns the length, or 0 when it would not be smaller
     * than the input.
     */
    int compress(byte[] from, int length, byte[] into) {
        Arrays.fill(lastSeen, 0);
        int out = 0;
        int literals = 0; // start of the run that is not yet written
        int at = 0;
        while (at + 2 < length) {
            int hash = hash(from, at);
            int match = lastSeen[hash] - 1;
            lastSeen[hash] = at + 1;
            if (match < 0 || at - match > DISTANCE_MAX || !sameThree(from, match, at)) {
                at++;
                continue;
            }
            int matched = 3;
            int matchedMax = Math.min(MATCH_MAX, length - at);
            while (matched < matchedMax && from[match + matched] == from[at + matched]) {
                matched++;
            }
            out = writeLiterals(from, literals, at, into, out, length);
            if (out < 0 || out + 3 >= length) {
                return 0;
            }
            int distance = at - match - 1;
            int coded = matched - 2;
            if (coded < 7) {
                into[out++] = (byte) ((coded << 5) | (distance >> 8));
            } else {
                into[out++] = (byte) ((7 << 5) | (distance >> 8));
                into[out++] = (byte) (coded - 7);
            }
            into[out++] = (byte) distance;
            at += matched;
            literals = at;
        }
        out = writeLiterals(from, literals, length, into, out, length);
        return Math.max(out, 0);
    }

    /**
     * Decompresses {@code from[offset, offset + length)} to exactly {@code into[0, intoLength)}; false if the input is
     * not valid LZF of that length.
     */
    static boolean expand(byte[] from, int offset, int length, byte[] into, int intoLength) {
        int at = offset;
        int end = offset + length;
        int out = 0;
        while (at < end) {
            int control = from[at++] & 0xff;
            if (control < LITERAL_MAX) {
                int count = control + 1;
                if (count > end - at || count > intoLength - out) {
                    return false;
                }
                System.arraycopy(from, at, into, out, count);
                at += count;
                out += count;
                continue;
            }
            int count = control >> 5;
            if (count == 7) {
                if (at == end) {
                    return false;
                }
                count += from[at++] & 0xff;
            }
            count += 2;
            if (at == end) {
                return false;
            }
            int source = out - (((control & 0x1f) << 8) | (from[at++] & 0xff)) - 1;
            if (source < 0 || count > intoLength - out) {
                return false;
            }
            for (int i = 0; i < count; i++) { // may overlap: a short distance repeats
                into[out++] = into[source + i];
            }
        }
        return out == intoLength;
    }

    private static int writeLiterals(byte[] from, int start, int end, byte[] into, int at, int outMax) {
        int out = at;
        int next = start;
        while (next < end) {
            int count = Math.min(LITERAL_MAX, end - next);
            if (out + 1 + count >= outMax) {
                return -1;
            }
            into[out++] = (byte) (count - 1);
            System.arraycopy(from, next, into, out, count);
            out += count;
            next += count;
        }
        return out;
    }

    private static boolean sameThree(byte[] bytes, int a, int b) {
        return bytes[a] == bytes[b] && bytes[a + 1] == bytes[b + 1] && bytes[a + 2] == bytes[b + 2];
    }

    private static int hash(byte[] bytes, int at) {
        int three = ((bytes[at] & 0xff) << 16) | ((bytes[at + 1] & 0xff) << 8) | (bytes[at + 2] & 0xff);
        return (three * 0x9e37_79b1) >>> (32 - HASH_BITS);
    }

    /** Returns the length to which data outside the heap expands, or -1 if it is malformed. */
    static long expandedLength(MemorySegment in) {
        try {
            return decode(in, null);
        } catch (IndexOutOfBoundsException _) {
            return -1;
        }
    }

    /** Expands valid data into memory of its {@link #expandedLength}. */
    static void expand(MemorySegment in, MemorySegment out) {
        long _ = decode(in, out);
    }

    private static long decode(MemorySegment in, @Nullable MemorySegment out) {
        long to = 0;
        for (long at = 0; at < in.byteSize(); ) {
            int control = in.get(ValueLayout.JAVA_BYTE, at++) & 0xff;
            int length = control >> 5;
            boolean literal = length == 0;
            long from;
            if (literal) {
                length = control + 1;
                from = Objects.checkFromIndexSize(at, length, in.byteSize());
                at += length;
            } else {
                length += 2 + (length == 7 ? in.get(ValueLayout.JAVA_BYTE, at++) & 0xff : 0);
                int distance = (control & 0x1f) << 8 | (in.get(ValueLayout.JAVA_BYTE, at++) & 0xff);
                from = Objects.checkIndex(to - 1 - distance, to);
            }
            // Byte by byte, because a match may overlap its own output.
            for (int i = 0; out != null && i < length; i++) {
                out.set(ValueLayout.JAVA_BYTE, to + i, (literal ? in : out).get(ValueLayout.JAVA_BYTE, from + i));
            }
            to += length;
        }
        return to;
    }
}
