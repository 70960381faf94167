package dev.balsa.proto.resp;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * One request: its arguments as slices of one byte array. Argument 0 is the command's name.
 *
 * <p>Reused across requests and owned by one thread. The contents are valid until the owner decodes the next request,
 * so a caller must copy any argument that it retains.
 */
public final class Args {
    /** The number of digits that always fits in a long. */
    private static final int SHORT_DIGITS = 18;

    private static final int FIRST = 16;
    /** The most that the encoding adds to an argument. */
    public static final int FRAMING_MAX_BYTES = 16;
    /** Capacity for more arguments than this is released after a request that did not need it. */
    private static final int KEPT_MAX = 4096;

    private byte[] array;
    private int[] offsets;
    private int[] lengths;
    private int count;
    private int start;
    private int end;
    private boolean lasting;

    public Args() {
        this(new byte[0], FIRST);
    }

    private Args(byte[] array, int capacity) {
        this.array = array;
        offsets = new int[Math.max(1, capacity)];
        lengths = new int[offsets.length];
    }

    /** The array that contains all arguments. */
    public byte[] array() {
        return array;
    }

    /** Number of arguments, the command's name included. */
    public int count() {
        return count;
    }

    /** The offset of argument {@code i} in {@link #array()}. */
    public int offset(int i) {
        return offsets[i];
    }

    public int length(int i) {
        return lengths[i];
    }

    /** The offset of the request's RESP encoding in {@link #array()}. */
    public int start() {
        return start;
    }

    /** The end of the request's RESP encoding (exclusive). */
    public int end() {
        return end;
    }

    /** Returns whether {@link #start()} to {@link #end()} holds the request as a RESP array, ready to be copied. */
    public boolean isRespArray() {
        return end > start;
    }

    public byte[] copy(int i) {
        return Arrays.copyOfRange(array, offsets[i], offsets[i] + lengths[i]);
    }

    /** Argument {@code i} as text, one char per byte (ISO 8859-1), for names and error messages. */
    public String text(int i) {
        return new String(array, offsets[i], lengths[i], StandardCharsets.ISO_8859_1);
    }

    /** Argument {@code i} up to its first zero byte, which is how Redis quotes it in an error. */
    public String cText(int i) {
        return cText(text(i));
    }

    /** The text up to its first zero byte. */
    public static String cText(String text) {
        int zero = text.indexOf('\0');
        return zero < 0 ? text : text.substring(0, zero);
    }

    /** Parses argument {@code i} as an integer by Redis' rules; returns {@link Long#MIN_VALUE} if it is invalid. */
    public long number(int i) {
        int length = lengths[i];
        long value = length == 0 || length > SHORT_DIGITS || length > 1 && array[offsets[i]] == '0' ? -1 : 0;
        for (int k = 0; k < length && value >= 0; k++) {
            int digit = array[offsets[i] + k] - '0';
            value = digit < 0 || digit > 9 ? -1 : value * 10 + digit;
        }
        return value >= 0 ? value : parse(text(i));
    }

    private static long parse(String text) {
        boolean plain = !text.isEmpty()
                && text.length() <= 20
                && text.charAt(0) != '+'
                && (text.charAt(0) != '0' || text.length() == 1)
                && !text.startsWith("-0");
        if (!plain) {
            return Long.MIN_VALUE;
        }
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException _) {
            return Long.MIN_VALUE;
        }
    }

    /** Returns whether argument {@code i} equals {@code upperWord}, an upper-case ASCII word, ignoring case. */
    public boolean is(int i, String upperWord) {
        int n = lengths[i];
        if (n != upperWord.length()) {
            return false;
        }
        int o = offsets[i];
        for (int k = 0; k < n; k++) {
            int c = array[o + k];
            if (c >= 'a' && c <= 'z') {
                c -= 'a' - 'A';
            }
            if (c != upperWord.charAt(k)) {
                return false;
            }
        }
        return true;
    }

    /** Returns whether arguments {@code i} and {@code j} have the same bytes. */
    public boolean same(int i, int j) {
        return Arrays.equals(array, offsets[i], offsets[i] + lengths[i], array, offsets[j], offsets[j] + lengths[j]);
    }

    /** Starts a new request in {@code array}. */
    @SuppressWarnings("ReferenceEquality")
    public void reset(byte[] array) {
        if (offsets.length > KEPT_MAX && count < KEPT_MAX / 2) {
            offsets = new int[FIRST];
            lengths = new int[FIRST];
        }
        if (this.array != array) {
            // Most requests share their array with the previous one, and the collector's write barrier is not free.
            this.array = array;
        }
        this.count = 0;
        this.start = 0;
        this.end = 0;
        this.lasting = false;
    }

    /** Declares that the array will not be modified again, so that {@link #keep} need not copy it. */
    public void lasting() {
        lasting = true;
    }

    /** Returns the same request for another thread or later use. The bytes are copied unless they are immutable. */
    public Args keep() {
        if (!lasting) {
            return copy();
        }
        Args same = new Args(array, count);
        for (int i = 0; i < count; i++) {
            same.add(offset(i), length(i));
        }
        same.span(start, end);
        same.lasting = true;
        return same;
    }

    /** Appends the argument {@code array[offset, offset + length)}. */
    public void add(int offset, int length) {
        if (count == offsets.length) {
            offsets = Arrays.copyOf(offsets, count * 2);
            lengths = Arrays.copyOf(lengths, count * 2);
        }
        offsets[count] = offset;
        lengths[count] = length;
        count++;
    }

    /** Sets the range of the request's RESP encoding. */
    public void span(int start, int end) {
        this.start = start;
        this.end = end;
    }

    /** Creates a request from text arguments (ISO 8859-1), encoded as a RESP array. */
    public static Args of(String... arguments) {
        byte[][] bytes = new byte[arguments.length][];
        for (int i = 0; i < arguments.length; i++) {
            bytes[i] = arguments[i].getBytes(StandardCharsets.ISO_8859_1);
        }
        return of(bytes);
    }

    /** Creates a request from byte arguments, encoded as a RESP array. */
    public static Args of(byte[]... arguments) {
        long bytes = FRAMING_MAX_BYTES;
        for (byte[] argument : arguments) {
            bytes += argument.length + FRAMING_MAX_BYTES;
        }
        RespWriter writer = new RespWriter(Math.toIntExact(bytes + 2 * FRAMING_MAX_BYTES));
        writer.array(arguments.length);
        int[] at = new int[arguments.length];
        for (int i = 0; i < arguments.length; i++) {
            writer.bulk(arguments[i], 0, arguments[i].length);
            at[i] = writer.length() - 2 - arguments[i].length;
        }
        Args args = new Args(writer.copy(), arguments.length);
        for (int i = 0; i < arguments.length; i++) {
            args.add(at[i], arguments[i].length);
        }
        args.span(0, writer.length());
        return args;
    }

    /** Returns a deep copy of the request, for another thread or later use. */
    public Args copy() {
        Args own = new Args(Arrays.copyOfRange(array, start, end), count);
        for (int i = 0; i < count; i++) {
            own.add(offset(i) - start, length(i));
        }
        own.span(0, end - start);
        own.lasting = true;
        return own;
    }

    /** Returns this request if it is encoded as a RESP array, otherwise an encoded copy. */
    public Args laidOut() {
        if (isRespArray()) {
            return this;
        }
        byte[][] arguments = new byte[count][];
        for (int i = 0; i < count; i++) {
            arguments[i] = copy(i);
        }
        return of(arguments);
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < count; i++) {
            text.append(i == 0 ? "" : " ").append(text(i));
        }
        return text.toString();
    }
}
