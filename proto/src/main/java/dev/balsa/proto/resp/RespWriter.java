package dev.balsa.proto.resp;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Writes RESP into a growing byte array: replies in RESP2 or RESP3 (see {@link #protocol()}), and requests, which are
 * arrays of bulk strings. Types that RESP2 lacks are mapped to RESP2 as Redis maps them.
 *
 * <p>Owned by one thread; reset and reused.
 */
public final class RespWriter {
    private static final byte[] OK = ascii("+OK\r\n");
    private static final byte[] ZERO = ascii(":0\r\n");
    private static final byte[] ONE = ascii(":1\r\n");
    private static final byte[] NIL = ascii("$-1\r\n");
    private static final byte[] NIL_ARRAY = ascii("*-1\r\n");
    private static final byte[] NIL_3 = ascii("_\r\n");
    private static final byte[] TRUE_3 = ascii("#t\r\n");
    private static final byte[] FALSE_3 = ascii("#f\r\n");

    /** The space reserved for the header of an array with a deferred length: a type, ten digits, CR LF. */
    private static final int LATER_BYTES = 13;

    private static final int TEXT_MAX_BYTES = Integer.MAX_VALUE - 8;
    private static final long[] TENS = tens();

    /** A larger array is released on reset, so that one long reply does not hold memory permanently. */
    private static final int KEPT_BYTES = 1 << 20;

    private static final int FIRST_BYTES = 16 << 10;

    private byte[] bytes;
    private int length;
    private int protocol = 2;
    private int most = TEXT_MAX_BYTES;
    private boolean lost;
    private ReplySpool.@Nullable Memory spoolMemory;
    private int spoolFrom;
    /** The output that precedes the array. */
    private @Nullable ReplySpool spool;

    public RespWriter(int capacityBytes) {
        bytes = new byte[Math.max(capacityBytes, 32)];
    }

    /** 2 or 3. */
    public int protocol() {
        return protocol;
    }

    public RespWriter protocol(int version) {
        this.protocol = version;
        return this;
    }

    /**
     * Limits the output to about this many bytes. Writes beyond the limit do not fail, but {@link #isLost} then reports
     * that the output is invalid. The effects of a command must not depend on the memory available for its reply.
     */
    public RespWriter limit(long bytes) {
        // Not TEXT_MAX_BYTES itself, which means no limit.
        most = (int) Math.max(LATER_BYTES * 2, Math.min(bytes, TEXT_MAX_BYTES - 1));
        return this;
    }

    /**
     * Lets the output leave the heap when it exceeds {@code fromBytes}, after which {@link #limit} does not apply.
     *
     * @param memory null to keep the output in the array
     */
    public void spoolTo(ReplySpool.@Nullable Memory memory, int fromBytes) {
        // This runs for each reply, and the collector's barrier makes a store cost more than the comparison.
        if (!Objects.equals(spoolMemory, memory)) {
            spoolMemory = memory;
        }
        spoolFrom = fromBytes;
    }

    /** Removes and returns the output if it has left the heap, and otherwise null. The caller must close it. */
    public @Nullable ReplySpool takeSpool() {
        if (spool != null) {
            spill(MemorySegment.NULL);
        }
        ReplySpool taken = spool;
        spool = null;
        return taken;
    }

    /** Returns whether {@link #array} holds all of the output. */
    public boolean isInArray() {
        return !lost && spool == null;
    }

    /** The limit in bytes. A caller with longer output can call {@link #lose} instead of producing it. */
    public int most() {
        return most;
    }

    /** Marks the output as lost, as if it had exceeded {@link #limit}. */
    public void lose() {
        dropSpool();
        lost = true;
        length = 0;
    }

    /** Returns whether the output has exceeded {@link #limit}. */
    public boolean isLost() {
        return lost;
    }

    /** Discards the output; keeps the protocol and the limit. */
    public void reset() {
        dropSpool();
        length = 0;
        lost = false;
        if (bytes.length > KEPT_BYTES) {
            bytes = new byte[FIRST_BYTES];
        }
    }

    /** Truncates the output to {@code newLength} bytes. */
    public void truncate(int newLength) {
        if (spool != null && newLength < spool.size()) {
            spool.replace(newLength, spool.size(), new byte[0]);
        }
        if (newLength == 0) {
            dropSpool();
        }
        length = Math.min(length, newLength - spooled());
    }

    /** Inserts a few bytes of RESP at a position of the output. */
    public void insert(int position, byte[] text) {
        ensureCapacity(text.length);
        if (spool != null && position < spool.size()) {
            spool.replace(position, position, text);
        } else if (!lost) {
            int at = position - spooled();
            System.arraycopy(bytes, at, bytes, at + text.length, length - at);
            System.arraycopy(text, 0, bytes, at, text.length);
            length += text.length;
        }
    }

    /** The array that holds the output, from 0 to {@link #length()}. Valid until the next write. */
    public byte[] array() {
        return bytes;
    }

    public int length() {
        return spooled() + length;
    }

    /** Returns a copy of the output. */
    public byte[] copy() {
        return Arrays.copyOf(bytes, length);
    }

    /** {@code +text}: text has no CR or LF. */
    public void simple(String text) {
        line('+', text);
    }

    public void ok() {
        constant(OK);
    }

    /** {@code -line}: the line begins with its code, e.g. {@code ERR syntax error}. CR and LF become spaces. */
    public void error(String line) {
        line('-', line);
    }

    public void integer(long value) {
        if (value == 0) {
            constant(ZERO);
        } else if (value == 1) {
            constant(ONE);
        } else {
            header(':', value);
        }
    }

    public void bulk(byte[] value) {
        bulk(value, 0, value.length);
    }

    public void bulk(byte[] source, int offset, int size) {
        if (!hasCapacity(size + 24L)) {
            spillBulk(MemorySegment.ofArray(source).asSlice(offset, size));
            return;
        }
        header('$', size);
        System.arraycopy(source, offset, bytes, length, size);
        length += size;
        crlf();
    }

    /** Argument {@code i} of a request as a bulk string. */
    public void bulk(Args args, int i) {
        bulk(args.array(), args.offset(i), args.length(i));
    }

    public void bulk(MemorySegment source, long offset, int size) {
        if (!hasCapacity(size + 24L)) {
            spillBulk(source.asSlice(offset, size));
            return;
        }
        header('$', size);
        MemorySegment.copy(source, ValueLayout.JAVA_BYTE, offset, bytes, length, size);
        length += size;
        crlf();
    }

    /** Text in UTF-8 as a bulk string. */
    public void bulk(String text) {
        bulk(text.getBytes(StandardCharsets.UTF_8));
    }

    /** An integer's decimal text as a bulk string. */
    public void bulk(long value) {
        int digits = decimalLength(value);
        ensureCapacity(32);
        header('$', digits);
        decimal(value);
        crlf();
    }

    /** Writes a map entry with an integer value. */
    public void entry(String name, long value) {
        bulk(name);
        integer(value);
    }

    /** Writes a map entry with a string value. */
    public void entry(String name, String value) {
        bulk(name);
        bulk(value);
    }

    /** Writes a map entry with a string value. */
    public void entry(String name, byte[] value) {
        bulk(name);
        bulk(value);
    }

    /** RESP2 {@code $-1}, RESP3 {@code _}. */
    public void nil() {
        constant(protocol == 2 ? NIL : NIL_3);
    }

    /** RESP2 {@code *-1}, RESP3 {@code _}. */
    public void nilArray() {
        constant(protocol == 2 ? NIL_ARRAY : NIL_3);
    }

    public void array(long size) {
        header('*', size);
    }

    /** RESP3 {@code %pairs}, RESP2 an array of twice as many. */
    public void map(long pairs) {
        if (protocol == 2) {
            header('*', pairs * 2);
        } else {
            header('%', pairs);
        }
    }

    /** RESP3 {@code ~size}, RESP2 an array. */
    public void set(long size) {
        header(protocol == 2 ? '*' : '~', size);
    }

    /** RESP3 {@code >size}, RESP2 an array. */
    public void push(long size) {
        header(protocol == 2 ? '*' : '>', size);
    }

    /** RESP3 {@code #t} or {@code #f}, RESP2 1 or 0. */
    public void bool(boolean value) {
        if (protocol == 2) {
            integer(value ? 1 : 0);
        } else {
            constant(value ? TRUE_3 : FALSE_3);
        }
    }

    /** A double given in Redis' own text form: RESP3 {@code ,text}, RESP2 a bulk string. */
    public void real(String text) {
        if (protocol == 2) {
            bulk(text);
        } else {
            line(',', text);
        }
    }

    /** A double in Redis' form ({@link RedisDouble}): RESP3 {@code ,}, RESP2 a bulk string. */
    public void real(double value) {
        if (!RedisDouble.isInteger(value)) {
            real(RedisDouble.text(value));
        } else if (protocol == 2) {
            bulk((long) value);
        } else {
            header(',', (long) value);
        }
    }

    /** A number of any size, as decimal digits: RESP3 {@code (digits}, RESP2 a bulk string. */
    public void bigNumber(String digits) {
        if (protocol == 2) {
            bulk(digits);
        } else {
            line('(', digits);
        }
    }

    /**
     * Begins an array whose length is not known yet.
     *
     * @return the mark for {@link #arrayLength}, which must be called once the elements are written
     */
    public int arrayLater() {
        ensureCapacity(2 * LATER_BYTES); // The header must not move the array when it is written.
        int mark = length();
        length += LATER_BYTES;
        return mark;
    }

    /** Ends an array begun by {@link #arrayLater}, with {@code size} elements. Inner arrays end before outer ones. */
    public void arrayLength(int mark, int size) {
        lengthLater(mark, '*', size);
    }

    /** Like {@link #arrayLength}, but a set in RESP3. */
    public void setLength(int mark, int size) {
        lengthLater(mark, protocol == 2 ? '*' : '~', size);
    }

    /** Like {@link #arrayLength}, but a map in RESP3 and an array of twice as many elements in RESP2. */
    public void mapLength(int mark, int pairs) {
        lengthLater(mark, protocol == 2 ? '*' : '%', protocol == 2 ? pairs * 2L : pairs);
    }

    private void lengthLater(int mark, char type, long size) {
        if (lost) {
            return;
        }
        if (spool != null && mark < spool.size()) {
            spool.replace(mark, mark + LATER_BYTES, ascii(type + Long.toString(size) + "\r\n"));
            return;
        }
        int end = length;
        length = mark - spooled();
        int body = length + LATER_BYTES;
        header(type, size);
        System.arraycopy(bytes, body, bytes, length, end - body);
        length += end - body;
    }

    /** RESP3 {@code =} with a three-letter format such as {@code txt}, RESP2 a bulk string. */
    public void verbatim(String format, String text) {
        if (protocol == 2) {
            bulk(text);
            return;
        }
        byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
        header('=', utf8.length + 4L);
        text(format);
        put(':');
        raw(utf8, 0, utf8.length);
        crlf();
    }

    /** Appends bytes that are already RESP. */
    public void raw(byte[] source, int offset, int size) {
        if (!hasCapacity(size)) {
            spill(MemorySegment.ofArray(source).asSlice(offset, size));
            return;
        }
        System.arraycopy(source, offset, bytes, length, size);
        length += size;
    }

    /** Appends off-heap bytes that are already RESP, or a fragment of it. */
    public void raw(MemorySegment source, long offset, int size) {
        if (!hasCapacity(size)) {
            spill(source.asSlice(offset, size));
            return;
        }
        MemorySegment.copy(source, ValueLayout.JAVA_BYTE, offset, bytes, length, size);
        length += size;
    }

    private void line(char type, String text) {
        int n = text.length();
        ensureCapacity(n + 3);
        put(type);
        for (int i = 0; i < n; i++) {
            char c = text.charAt(i);
            put(c == '\r' || c == '\n' ? ' ' : c);
        }
        crlf();
    }

    private void header(char type, long number) {
        ensureCapacity(24);
        bytes[length++] = (byte) type;
        decimal(number);
        bytes[length] = '\r';
        bytes[length + 1] = '\n';
        length += 2;
    }

    private void constant(byte[] text) {
        ensureCapacity(text.length);
        System.arraycopy(text, 0, bytes, length, text.length);
        length += text.length;
    }

    private void text(String ascii) {
        for (int i = 0; i < ascii.length(); i++) {
            put(ascii.charAt(i));
        }
    }

    /** The caller has already ensured the capacity. */
    private void decimal(long value) {
        if (value >= 0 && value < 10) {
            bytes[length++] = (byte) ('0' + value);
            return;
        }
        int at = length + decimalLength(value);
        length = at;
        // Work with negative values, because Long.MIN_VALUE cannot be negated.
        long rest = value < 0 ? value : -value;
        while (rest <= -10) {
            long hundredth = rest / 100;
            int pair = (int) (hundredth * 100 - rest);
            bytes[--at] = (byte) ('0' + pair % 10);
            bytes[--at] = (byte) ('0' + pair / 10);
            rest = hundredth;
        }
        if (rest != 0) {
            bytes[--at] = (byte) ('0' - rest);
        }
        if (value < 0) {
            bytes[--at] = '-';
        }
    }

    private static int decimalLength(long value) {
        if (value == Long.MIN_VALUE) {
            return 20;
        }
        long size = Math.abs(value);
        // log10(2) is approximately 1233 / 4096.
        int digits = ((64 - Long.numberOfLeadingZeros(size | 1)) * 1233) >>> 12;
        return digits + (size >= TENS[digits] ? 1 : 0) + (value < 0 ? 1 : 0);
    }

    private static long[] tens() {
        long[] tens = new long[19];
        tens[0] = 0;
        long power = 1;
        for (int i = 1; i < tens.length; i++) {
            power *= 10;
            tens[i] = power;
        }
        return tens;
    }

    private void crlf() {
        ensureCapacity(2);
        bytes[length] = '\r';
        bytes[length + 1] = '\n';
        length += 2;
    }

    private void put(char c) {
        ensureCapacity(1);
        bytes[length++] = (byte) c;
    }

    /** Ensures capacity for a small write. */
    private void ensureCapacity(long more) {
        var _ = hasCapacity(more);
    }

    /** Ensures capacity; returns false if this single write exceeds the limit, or belongs in the spool. */
    private boolean hasCapacity(long more) {
        return bytes.length - length >= more || grow(more);
    }

    private boolean grow(long more) {
        if (spoolMemory != null && length + more > spoolFrom) {
            spill(MemorySegment.NULL);
            if (bytes.length >= more || more > spoolFrom) {
                return bytes.length >= more;
            }
        }
        long least = length + more;
        if (least > most) {
            if (most == TEXT_MAX_BYTES) {
                throw new OutOfMemoryError("a text of " + least + " bytes");
            }
            lose();
            if (bytes.length >= more || more > most) {
                return bytes.length >= more;
            }
            least = more;
        }
        bytes = Arrays.copyOf(bytes, (int) Math.min(Math.max(bytes.length * 2L, least), most));
        return true;
    }

    private int spooled() {
        return spool == null ? 0 : spool.size();
    }

    private void spillBulk(MemorySegment value) {
        header('$', value.byteSize());
        spill(value);
        crlf();
    }

    /** Moves the array's content and further bytes to the spool, or loses the output. */
    private void spill(MemorySegment more) {
        if (spool == null && spoolMemory != null && !lost) {
            spool = new ReplySpool(spoolMemory);
        }
        if (spool == null || !spool.append(MemorySegment.ofArray(bytes).asSlice(0, length)) || !spool.append(more)) {
            lose();
        }
        length = 0;
    }

    private void dropSpool() {
        if (spool != null) {
            spool.close();
            spool = null;
        }
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
