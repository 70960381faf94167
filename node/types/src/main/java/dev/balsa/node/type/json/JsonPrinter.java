package dev.balsa.node.type.json;

import dev.balsa.node.engine.value.Decimal;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/** Prints values as JSON text, with the escapes and the number forms of Redis. Owned by one thread. */
public final class JsonPrinter {
    private static final byte[] NOTHING = {};
    private static final int BLOCK_BYTES = 64 << 10;
    private static final String ESCAPED = "\"\\\b\f\n\r\t";
    private static final String ESCAPES = "\"\\bfnrt";
    /** A double is printed without an exponent if its point lies within these positions after the first digit. */
    private static final int POINT_MIN = -4;

    private static final int POINT_MAX = 16;

    private final int mostBytes;
    private final byte[] digits = new byte[Decimal.LENGTH_MAX];
    private @Nullable Sink sink;
    private byte[] indent = NOTHING;
    private byte[] newline = NOTHING;
    private byte[] space = NOTHING;
    private byte[] text = NOTHING;
    private int length;
    private int level;

    /** Thrown when the text exceeds its limit. */
    public static final class TooLongException extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    @FunctionalInterface
    interface Sink {
        void accept(byte[] text, int length) throws IOException;
    }

    public JsonPrinter(int mostBytes) {
        this.mostBytes = Math.min(mostBytes, Integer.MAX_VALUE - BLOCK_BYTES);
    }

    /** Prints a value in blocks. */
    static void stream(JsonValue value, Sink sink) throws IOException {
        JsonPrinter printer = new JsonPrinter(Integer.MAX_VALUE);
        printer.sink = sink;
        try {
            printer.print(value);
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
        sink.accept(printer.text, printer.length);
    }

    /** Sets the strings for each level of indentation, for the end of a line, and for the gap after a colon. */
    public void layout(byte[] newIndent, byte[] newNewline, byte[] newSpace) {
        indent = newIndent;
        newline = newNewline;
        space = newSpace;
    }

    public byte[] array() {
        return text;
    }

    public int length() {
        return length;
    }

    // -- containers -------------------------------------------------------------------------------------------------

    /** Begins an array or an object with its opening bracket. */
    public void open(char bracket) {
        put(bracket);
        level++;
    }

    /** Begins an element or a member. */
    public void entry(boolean first) {
        if (!first) {
            put(',');
        }
        breakLine();
    }

    /** Prints the name of a member and the colon. */
    public void name(JsonValue name) {
        print(name);
        colon();
    }

    public void close(char bracket, boolean empty) {
        level--;
        if (!empty) {
            breakLine();
        }
        put(bracket);
    }

    private void colon() {
        put(':');
        if (space.length > 0) {
            put(space, 0, space.length);
        }
    }

    private void breakLine() {
        if (newline.length + indent.length > 0) {
            put(newline, 0, newline.length);
            for (int i = 0; i < level; i++) {
                put(indent, 0, indent.length);
            }
        }
    }

    // -- values -----------------------------------------------------------------------------------------------------

    public void print(JsonValue value) {
        if (!value.isRope()) {
            reserve((value.end() - value.at()) * 3 / 2);
            int _ = print(value.bytes(), value.at());
        } else if (value.isContainer()) {
            boolean object = value.type() == JsonValue.Type.OBJECT;
            open(object ? '{' : '[');
            boolean first = true;
            for (Entries entries = value.entries(); entries.next(); first = false) {
                entry(first);
                if (object) {
                    name(entries.name());
                }
                print(entries.value());
                flushIfFull();
            }
            close(object ? '}' : ']', first);
        } else {
            put('"');
            for (Entries chunks = value.entries(); chunks.next(); flushIfFull()) {
                JsonValue chunk = chunks.value();
                escape(chunk.bytes(), Tag.body(chunk.bytes(), chunk.at()), chunk.end());
            }
            put('"');
        }
    }

    /** Prints a packed value, and returns its end. */
    private int print(byte[] bytes, int at) {
        int tag = bytes[at] & 0xff;
        if (tag <= Tag.SHORT_STRING_MAX) {
            plainString(bytes, at + 1, tag);
            return at + 1 + tag;
        }
        int end = Tag.end(bytes, at);
        if (tag < Tag.STRING) {
            scalar(tag, bytes, at);
        } else if (Tag.base(tag) >= Tag.ARRAY) {
            container(Tag.base(tag) == Tag.OBJECT, bytes, Tag.body(bytes, at), end);
        } else if (Tag.base(tag) == Tag.STRING) {
            plainString(bytes, Tag.body(bytes, at), end - Tag.body(bytes, at));
        } else {
            put('"');
            escape(bytes, Tag.body(bytes, at), end);
            put('"');
        }
        return end;
    }

    private void container(boolean object, byte[] bytes, int start, int end) {
        open(object ? '{' : '[');
        for (int at = start; at < end; at = print(bytes, at)) {
            entry(at == start);
            if (object) {
                at = print(bytes, at);
                colon();
            }
        }
        close(object ? '}' : ']', start == end);
    }

    private void plainString(byte[] bytes, int start, int count) {
        ensure(count + 2);
        text[length] = '"';
        System.arraycopy(bytes, start, text, length + 1, count);
        text[length + 1 + count] = '"';
        length += count + 2;
    }

    private static boolean needsEscape(byte b) {
        return b >= 0 && b < ' ' || b == '"' || b == '\\';
    }

    /** Returns the length of a string's text without the quotes. */
    static long escapedLength(byte[] bytes, int start, int end) {
        long count = (long) end - start;
        for (int at = start; at < end; at++) {
            if (needsEscape(bytes[at])) {
                count += ESCAPED.indexOf(bytes[at]) >= 0 ? 1 : "u0000".length();
            }
        }
        return count;
    }

    private void escape(byte[] bytes, int start, int end) {
        int from = start;
        for (int at = start; at < end; at++) {
            if (needsEscape(bytes[at])) {
                put(bytes, from, at);
                put('\\');
                int letter = ESCAPED.indexOf(bytes[at]);
                if (letter >= 0) {
                    put(ESCAPES.charAt(letter));
                } else {
                    put("u" + HexFormat.of().toHexDigits((short) bytes[at]));
                }
                from = at + 1;
            }
        }
        put(bytes, from, end);
    }

    private void scalar(int tag, byte[] bytes, int at) {
        switch (tag) {
            case Tag.NULL -> put("null");
            case Tag.FALSE -> put("false");
            case Tag.TRUE -> put("true");
            case Tag.UNSIGNED -> put(Long.toUnsignedString(new JsonValue(bytes, at).longValue()));
            case Tag.FLOAT, Tag.DOUBLE -> real(new JsonValue(bytes, at).doubleValue());
            default -> {
                long value = Tag.integer(bytes, at);
                if (tag < Tag.DECIMAL) {
                    put(digits, 0, Decimal.write(value, digits));
                } else {
                    decimal(value < 0, Math.abs(value >> Tag.SCALE_BITS), -((int) value & Tag.SCALE_MAX));
                }
            }
        }
    }

    /** Takes the shortest digits from the JDK, whose text has the form {@code 1.5} or {@code 1.5E-7}. */
    private void real(double value) {
        String java = Double.toString(Math.abs(value));
        int mark = java.indexOf('E');
        int last = mark < 0 ? java.length() : mark;
        int point = java.indexOf('.');
        long significand = 0;
        for (int i = 0; i < last; i++) {
            significand = i == point ? significand : significand * 10 + java.charAt(i) - '0';
        }
        int exponent = mark < 0 ? 0 : Integer.parseInt(java, mark + 1, java.length(), 10);
        decimal(Double.doubleToRawLongBits(value) < 0, significand, exponent - (last - point - 1));
    }

    /** Prints {@code significand * 10^exponent} so that it reads as a double. */
    private void decimal(boolean negative, long significand, int exponent) {
        int count = Decimal.write(significand, digits);
        int point = significand == 0 ? 1 : count + exponent;
        while (count > 1 && digits[count - 1] == '0') {
            count--;
        }
        if (negative) {
            put('-');
        }
        if (point < POINT_MIN || point > POINT_MAX) {
            put(digits, 0, 1);
            put(count > 1 ? "." : "");
            put(digits, 1, count);
            put("e" + (point - 1));
        } else if (point <= 0) {
            put("0.");
            zeros(-point);
            put(digits, 0, count);
        } else {
            put(digits, 0, Math.min(point, count));
            zeros(point - count);
            put('.');
            put(digits, Math.min(point, count), count);
            zeros(point >= count ? 1 : 0);
        }
    }

    // -- the buffer -------------------------------------------------------------------------------------------------

    private void zeros(int count) {
        for (int i = 0; i < count; i++) {
            put('0');
        }
    }

    private void put(char ascii) {
        ensure(1);
        text[length++] = (byte) ascii;
    }

    private void put(String ascii) {
        for (int i = 0; i < ascii.length(); i++) {
            put(ascii.charAt(i));
        }
    }

    private void put(byte[] bytes, int start, int end) {
        ensure(end - start);
        System.arraycopy(bytes, start, text, length, end - start);
        length += end - start;
    }

    private void ensure(int more) {
        if (text.length - length < more) {
            if (more > mostBytes - length) {
                throw new TooLongException();
            }
            reserve(more);
        }
    }

    private void reserve(int more) {
        if (text.length - length < more && text.length < mostBytes) {
            text = Arrays.copyOf(text, (int) Math.min(mostBytes, length + Math.max(more + 32L, length / 2)));
        }
    }

    private void flushIfFull() {
        if (sink != null && length >= BLOCK_BYTES) {
            try {
                sink.accept(text, length);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            length = 0;
        }
    }
}
