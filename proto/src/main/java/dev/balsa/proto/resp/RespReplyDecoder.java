package dev.balsa.proto.resp;

/**
 * Finds the end of a RESP2 or RESP3 reply without building it, which lets a proxy forward replies in order.
 * Incremental: bytes are not scanned twice. The state is relative to the reply's start, so the caller may move the
 * bytes between calls. Owned by one thread; one per upstream connection.
 */
public final class RespReplyDecoder {
    /** The result of {@link #decode} for bytes that are not a valid reply; see {@link #error()}. */
    public static final int ERROR = -1;

    /** Deepest nesting of arrays, maps, sets and pushes; Redis' own replies nest less than ten deep. */
    public static final int DEPTH_MAX = 64;

    private static final int LINE_MAX_BYTES = 64 << 10;
    private static final long BAD = Long.MIN_VALUE;

    /** The number of values remaining at each depth; depth 0 is the reply itself. */
    private final long[] left = new long[DEPTH_MAX + 1];

    private int depth;
    private int at;
    private boolean begun;
    private int scanned;
    /** The end of a partly received bulk string, relative to the reply's start; 0 if there is none. */
    private long bulkEnd;
    /** True if the beginning of that bulk string has been forwarded. */
    private boolean withinBulk;

    private int needed = 1;
    private String error = "";

    /**
     * @param from the start of the reply; after a call that returned 0, the next call starts with the same bytes
     * @return the length of the complete reply that begins at {@code from}, 0 if it is not complete before {@code to},
     *     or {@link #ERROR} if it is malformed (including streamed types and attributes, which Redis sends only on
     *     request)
     */
    public int decode(byte[] array, int from, int to) {
        if (!error.isEmpty()) {
            return ERROR;
        }
        if (at == 0 && !begun) {
            depth = 0;
            left[0] = 1;
        }
        if (withinBulk) {
            if (bulkEnd > to - from) {
                needed = (int) Math.min(bulkEnd - (to - from), Integer.MAX_VALUE);
                return 0;
            }
            withinBulk = false;
            took((int) bulkEnd);
        }
        while (!isComplete()) {
            if (from + at >= to) {
                needed = Math.max(1, from + at - to + 1);
                return 0;
            }
            int step = value(array, from, to);
            if (step <= 0) {
                return step;
            }
        }
        int length = at;
        reset();
        return length;
    }

    private boolean isComplete() {
        while (left[depth] == 0 && depth > 0) {
            depth--;
        }
        return left[depth] == 0;
    }

    /**
     * After a result of 0: returns how many of the {@code arrived} bytes can be forwarded, namely all complete values
     * and the received part of a bulk string. The next {@link #decode} starts after them, and its final result is the
     * length of the remainder.
     */
    public int passOn(int arrived) {
        int passed = at;
        if (bulkEnd > 0) {
            passed = arrived;
            bulkEnd -= arrived;
            withinBulk = true;
        }
        at = 0;
        scanned = Math.max(0, scanned - passed);
        begun |= passed > 0;
        return passed;
    }

    /** After a result of 0: the minimum number of additional bytes needed. */
    public int needed() {
        return needed;
    }

    /** After {@link #ERROR}: the cause and its position. */
    public String error() {
        return error;
    }

    /** Discards an unfinished reply or an error. */
    public void reset() {
        at = 0;
        begun = false;
        scanned = 0;
        needed = 1;
        depth = 0;
        bulkEnd = 0;
        withinBulk = false;
        error = "";
    }

    /** Skips one value's line and payload. Returns 1, or 0 if they are incomplete, or {@link #ERROR}. */
    private int value(byte[] array, int from, int to) {
        int start = from + at;
        int cr = Math.max(start + 1, from + scanned);
        while (cr < to - 1 && array[cr] != '\r') {
            cr++;
        }
        if (cr >= to - 1) {
            scanned = cr - from;
            needed = 1;
            boolean text = array[start] == '+' || array[start] == '-' || array[start] == '(';
            return cr - start > LINE_MAX_BYTES && !text ? refuse("a line without end") : 0;
        }
        if (array[cr + 1] != '\n') {
            return refuse("CR without LF");
        }
        return switch (array[start]) {
            case '+', '-', ':', '_', ',', '#', '(' -> {
                left[depth]--;
                at = cr + 2 - from;
                yield 1;
            }
            case '$', '=', '!' -> bulk(array, from, to, cr);
            case '*', '~', '>' -> open(array, from, cr, 1);
            case '%' -> open(array, from, cr, 2);
            case '|' -> refuse("an attribute");
            default -> refuse("type byte " + (array[start] & 0xff));
        };
    }

    private int bulk(byte[] array, int from, int to, int cr) {
        long length = number(array, from + at + 1, cr);
        if (length == BAD || length < -1 || length > Integer.MAX_VALUE - 64) {
            return refuse("length of a bulk string");
        }
        if (length >= 0) {
            long end = cr + 2 + length + 2;
            if (end > to) {
                // The line is parsed again once the payload has arrived, which is cheaper than another state.
                needed = (int) Math.min(end - to, Integer.MAX_VALUE);
                bulkEnd = end - from;
                return 0;
            }
            took((int) end - from);
        } else {
            took(cr + 2 - from);
        }
        return 1;
    }

    /** Records that a value ends at this position. */
    private void took(int end) {
        at = end;
        scanned = end;
        bulkEnd = 0;
        left[depth]--;
    }

    private int open(byte[] array, int from, int cr, int valuesEach) {
        long size = number(array, from + at + 1, cr);
        if (size == BAD || size < -1 || size > Integer.MAX_VALUE) {
            return refuse("length of an array");
        }
        at = cr + 2 - from;
        scanned = at;
        left[depth]--;
        if (size > 0) {
            if (depth == DEPTH_MAX) {
                return refuse("nested deeper than " + DEPTH_MAX);
            }
            left[++depth] = size * valuesEach;
        }
        return 1;
    }

    private int refuse(String what) {
        error = what + " at byte " + at + " of a reply";
        return ERROR;
    }

    private static long number(byte[] array, int from, int to) {
        boolean negative = from < to && array[from] == '-';
        int at = negative ? from + 1 : from;
        if (at == to || to - at > 10) {
            return BAD;
        }
        long value = 0;
        for (; at < to; at++) {
            int digit = array[at] - '0';
            if (digit < 0 || digit > 9) {
                return BAD;
            }
            value = value * 10 + digit;
        }
        return negative ? -value : value;
    }
}
