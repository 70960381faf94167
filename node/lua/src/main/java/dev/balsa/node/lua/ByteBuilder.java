package dev.balsa.node.lua;

import dev.balsa.node.lua.value.LuaString;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** A builder for strings. Its capacity is charged to the budget as it grows. */
public final class ByteBuilder {
    private final Budget budget;
    private byte[] bytes = new byte[64];
    private int length;

    public ByteBuilder(Budget budget) {
        this.budget = budget;
    }

    public int length() {
        return length;
    }

    /** Grows the buffer. If the budget is exhausted, it throws an error that scripts cannot catch. */
    private void ensureCapacity(int more) {
        long wanted = (long) length + more;
        if (wanted > bytes.length) {
            budget.checkString(wanted);
            int grown = (int) Math.min(Math.max(wanted, bytes.length * 2L), Integer.MAX_VALUE - 16);
            budget.allocate(grown - bytes.length);
            bytes = Arrays.copyOf(bytes, grown);
        }
    }

    public ByteBuilder add(int b) {
        if (length == bytes.length) {
            ensureCapacity(1);
        }
        bytes[length++] = (byte) b;
        return this;
    }

    public ByteBuilder add(byte[] from, int offset, int count) {
        ensureCapacity(count);
        System.arraycopy(from, offset, bytes, length, count);
        length += count;
        return this;
    }

    public ByteBuilder add(LuaString s) {
        return add(s.bytes(), 0, s.length());
    }

    /** Appends the characters of {@code text}, which must all be below 256. */
    public ByteBuilder add(String text) {
        return add(text.getBytes(StandardCharsets.ISO_8859_1), 0, text.length());
    }

    /** Appends {@code count} copies of a byte. */
    public ByteBuilder fill(int b, int count) {
        if (count > 0) {
            ensureCapacity(count);
            Arrays.fill(bytes, length, length + count, (byte) b);
            length += count;
        }
        return this;
    }

    /** Appends {@code size} bytes of {@code value} in the given byte order. */
    public ByteBuilder addInteger(long value, int size, boolean bigEndian) {
        for (int i = 0; i < size; i++) {
            int place = bigEndian ? size - 1 - i : i;
            add(place < 8 ? (int) (value >>> 8 * place) : 0);
        }
        return this;
    }

    public void clear() {
        length = 0;
    }

    public LuaString toLuaString() {
        budget.allocate(length + LuaString.OVERHEAD_BYTES);
        return LuaString.copyOf(bytes, 0, length);
    }
}
