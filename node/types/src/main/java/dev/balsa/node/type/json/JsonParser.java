package dev.balsa.node.type.json;

import ch.randelshofer.fastdoubleparser.JavaDoubleParser;
import dev.balsa.node.engine.module.ModuleException;
import dev.balsa.node.engine.value.ByteHash;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * Parses JSON text (RFC 8259) into a packed value. A leading byte order mark is ignored. The errors have the wording of
 * Redis, with a line and a column. Used once.
 */
public final class JsonParser {
    static final String TOO_DEEP = "recursion limit exceeded: a document can have " + JsonValue.DEPTH_MAX + " levels";

    private static final long ONES = 0x0101_0101_0101_0101L;
    private static final long HIGH_BITS = 0x8080_8080_8080_8080L;
    private static final int LONG_DIGITS = 18;
    private static final int DECIMAL_DIGITS = 15;
    private static final int PROBES_MAX = 32;

    private final byte[] text;
    private final int start;
    private final int end;
    private final Packer out;
    private int at;
    /** A stack with the hashes of the names in the open objects. */
    private int[] hashes = new int[32];

    private int names;
    private int[] table = {};

    private JsonParser(byte[] text, int start, int end) {
        this.text = text;
        this.start = start;
        this.end = end;
        at = start;
        out = new Packer(end - start);
    }

    /** @throws ModuleException if the text is not one JSON value */
    public static JsonValue parse(byte[] text, int offset, int length) {
        JsonParser parser = new JsonParser(text, offset, offset + length);
        parser.skipByteOrderMark();
        parser.value(0);
        if (parser.peek() >= 0) {
            throw parser.error("trailing characters");
        }
        return parser.out.value();
    }

    private void skipByteOrderMark() {
        if (end - at >= 3 && text[at] == (byte) 0xef && text[at + 1] == (byte) 0xbb && text[at + 2] == (byte) 0xbf) {
            at += 3;
        } else if (end - at >= 2 && (text[at] == 0 || text[at + 1] == 0 || (text[at] & 0xfe) == 0xfe)) {
            throw error("expected UTF-8, but the text is binary or UTF-16");
        }
    }

    /** Skips white space, and returns the next byte, or -1 at the end. */
    private int peek() {
        for (; at < end; at++) {
            int next = text[at] & 0xff;
            if (next > ' ' || next != ' ' && next != '\n' && next != '\r' && next != '\t') {
                return next;
            }
        }
        return -1;
    }

    private void value(int depth) {
        switch (peek()) {
            case '"' -> string();
            case '{' -> object(deeper(depth));
            case '[' -> array(deeper(depth));
            case 't' -> word("true", Tag.TRUE);
            case 'f' -> word("false", Tag.FALSE);
            case 'n' -> word("null", Tag.NULL);
            case '-', '0', '1', '2', '3', '4', '5', '6', '7', '8', '9' -> number();
            default -> throw expected("expected value", "a value");
        }
    }

    private int deeper(int depth) {
        if (depth == JsonValue.DEPTH_MAX) {
            throw error(TOO_DEEP);
        }
        at++;
        return depth + 1;
    }

    private void word(String word, int tag) {
        for (int i = 0; i < word.length(); i++, at++) {
            if (at == end || text[at] != word.charAt(i)) {
                throw expected("expected ident", "a value");
            }
        }
        out.raw(tag);
    }

    private void array(int depth) {
        int mark = out.open(Tag.ARRAY);
        if (peek() != ']') {
            do {
                value(depth);
            } while (continues(']', "a list"));
        }
        at++;
        out.close(mark);
    }

    private void object(int depth) {
        int mark = out.open(Tag.OBJECT);
        int first = names;
        if (peek() != '}') {
            do {
                name();
                value(depth);
            } while (continues('}', "an object"));
        }
        at++;
        if (mayRepeatNames(first)) {
            out.closeWithDuplicates(mark);
        } else {
            out.close(mark);
        }
        names = first;
    }

    /** Consumes a comma, or returns false at the closing bracket. */
    private boolean continues(char closing, String within) {
        int next = peek();
        if (next == closing) {
            return false;
        }
        TextSize.check(out.length());
        if (next != ',') {
            throw expected("expected `,` or `" + closing + "`", within);
        }
        at++;
        if (peek() == closing) {
            throw error("trailing comma");
        }
        return true;
    }

    private void name() {
        if (peek() != '"') {
            throw expected("key must be a string", "an object");
        }
        int from = out.length();
        string();
        if (names == hashes.length) {
            hashes = Arrays.copyOf(hashes, 2 * names);
        }
        hashes[names++] = ByteHash.of(out.array(), from, out.length() - from) | 1;
        if (peek() != ':') {
            throw expected("expected `:`", "an object");
        }
        at++;
    }

    /** Looks for equal hashes with linear probing. Long probe sequences count as a repetition, to bound the time. */
    private boolean mayRepeatNames(int first) {
        if (names - first < 2) {
            return false;
        }
        int size = Integer.highestOneBit(names - first) * 4;
        if (table.length < size) {
            table = new int[size];
        }
        Arrays.fill(table, 0, size, 0);
        for (int i = first; i < names; i++) {
            int slot = (hashes[i] >>> 1) & (size - 1);
            for (int probes = 0; table[slot] != 0; slot = (slot + 1) & (size - 1)) {
                if (table[slot] == hashes[i] || ++probes == PROBES_MAX) {
                    return true;
                }
            }
            table[slot] = hashes[i];
        }
        return false;
    }

    // -- strings ----------------------------------------------------------------------------------------------------

    private void string() {
        int from = ++at;
        skipPlain();
        if (text[at] == '"') {
            out.plainString(text, from, at++);
            return;
        }
        Packer decoded = new Packer(2 * (at - from));
        for (; text[at] != '"'; skipPlain()) {
            decoded.raw(text, from, at++);
            escape(decoded);
            from = at;
        }
        decoded.raw(text, from, at++);
        out.string(decoded.array(), 0, decoded.length());
    }

    /** Advances to the next quote or backslash, eight bytes at a time. */
    private void skipPlain() {
        while (true) {
            int next = at;
            for (; next + Long.BYTES <= end; next += Long.BYTES) {
                long word = (long) Tag.LONG.get(text, next);
                long special =
                        (word | (word - ' ' * ONES) | ((word ^ '"' * ONES) - ONES) | ((word ^ '\\' * ONES) - ONES))
                                & HIGH_BITS;
                if (special != 0) {
                    next += Long.numberOfTrailingZeros(special) / Byte.SIZE;
                    break;
                }
            }
            at = next;
            if (at == end) {
                throw error("EOF while parsing a string");
            }
            int special = text[at] & 0xff;
            if (special == '"' || special == '\\') {
                return;
            }
            if (special < ' ') {
                throw error("control character (\\u0000-\\u001F) found while parsing a string");
            }
            int length = Utf8.sequenceLength(text, at, end);
            if (length == 0) {
                throw error("invalid UTF-8: convert the text to UTF-8");
            }
            at += length;
        }
    }

    private void escape(Packer decoded) {
        int letter = at < end ? "\"\\/bfnrtu".indexOf(text[at]) : -1;
        if (letter < 0) {
            throw expected("invalid escape", "a string");
        }
        if (text[at++] != 'u') {
            decoded.raw("\"\\/\b\f\n\r\t".charAt(letter));
            return;
        }
        int point = hex();
        if (Character.isHighSurrogate((char) point) && end - at > 2 && text[at] == '\\' && text[at + 1] == 'u') {
            at += 2;
            char low = (char) hex();
            point = Character.isLowSurrogate(low) ? Character.toCodePoint((char) point, low) : point;
        }
        if (point >= Character.MIN_SURROGATE && point <= Character.MAX_SURROGATE) {
            throw error("lone surrogate in hex escape");
        }
        byte[] utf8 = Character.toString(point).getBytes(StandardCharsets.UTF_8);
        decoded.raw(utf8, 0, utf8.length);
    }

    private int hex() {
        int value = 0;
        for (int i = 0; i < 4; i++, at++) {
            if (at == end || !HexFormat.isHexDigit(text[at])) {
                throw expected("invalid escape", "a string");
            }
            value = value << 4 | HexFormat.fromHexDigit(text[at]);
        }
        return value;
    }

    // -- numbers ----------------------------------------------------------------------------------------------------

    private void number() {
        int from = at;
        boolean negative = text[at] == '-';
        at += negative ? 1 : 0;
        int wholeAt = at;
        long digits = digits(0);
        int whole = at - wholeAt;
        if (whole > 1 && text[wholeAt] == '0') {
            at = wholeAt + 1;
            throw error("invalid number");
        }
        int scale = 0;
        if (at < end && text[at] == '.') {
            int fractionAt = ++at;
            digits = digits(digits);
            scale = at - fractionAt;
        }
        boolean exponent = at < end && (text[at] | ' ') == 'e';
        if (exponent) {
            at += at + 1 < end && (text[at + 1] == '+' || text[at + 1] == '-') ? 2 : 1;
            long _ = digits(0);
        }
        // Only a double can be a negative zero.
        if (exponent || negative && digits == 0 || scale > 0 && whole + scale > DECIMAL_DIGITS) {
            real(from);
        } else if (scale > 0) {
            out.decimal(negative ? -digits : digits, scale);
        } else if (whole <= LONG_DIGITS) {
            out.integer(negative ? -digits : digits);
        } else {
            longInteger(from, negative);
        }
    }

    /** Appends at least one digit to a number, which may overflow. */
    private long digits(long before) {
        long value = before;
        int next = at;
        for (; next < end && text[next] >= '0' && text[next] <= '9'; next++) {
            value = value * 10 + text[next] - '0';
        }
        if (next == at) {
            throw expected("invalid number", "a value");
        }
        at = next;
        return value;
    }

    /** An integer beyond 64 bits becomes a double. */
    private void longInteger(int from, boolean negative) {
        BigInteger value = at - from > LONG_DIGITS + 2
                ? null
                : new BigInteger(new String(text, from, at - from, StandardCharsets.US_ASCII));
        if (value != null && value.bitLength() < Long.SIZE) {
            out.integer(value.longValue());
        } else if (value != null && !negative && value.bitLength() == Long.SIZE) {
            out.unsigned(value.longValue());
        } else {
            real(from);
        }
    }

    private void real(int from) {
        double value = JavaDoubleParser.parseDouble(text, from, at - from);
        if (Double.isInfinite(value)) {
            at--;
            throw error("number out of range");
        }
        out.real(value);
    }

    // -- errors -----------------------------------------------------------------------------------------------------

    private ModuleException expected(String problem, String within) {
        return error(at == end ? "EOF while parsing " + within : problem);
    }

    private ModuleException error(String problem) {
        int line = 1;
        int lineStart = start;
        for (int i = start; i < at; i++) {
            if (text[i] == '\n') {
                line++;
                lineStart = i + 1;
            }
        }
        int column = Math.min(at + 1, end) - lineStart;
        return new ModuleException("ERR " + problem + " at line " + line + " column " + column);
    }
}
