package dev.balsa.node.engine.value;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;

/**
 * A view of a collection's string as stored in memory: its bytes, or the number that replaces its text. Reused; valid
 * until the next change of the keyspace.
 */
public final class StringView {
    private static final ValueLayout.OfByte BYTE = ValueLayout.JAVA_BYTE;

    private final MemorySegment memory;
    private final Listpack packs;
    private final byte[] scratch = new byte[Decimal.LENGTH_MAX];
    private boolean isNumber;
    private long number;
    private long offset;
    private int length;

    public StringView(MemorySegment memory) {
        this.memory = memory;
        packs = new Listpack(memory);
    }

    /** Points the view at a range of bytes. */
    public StringView bytes(long at, int count) {
        isNumber = false;
        offset = at;
        length = count;
        return this;
    }

    /** Sets the view to a number. */
    public StringView number(long value) {
        isNumber = true;
        number = value;
        return this;
    }

    /** Points the view at a listpack entry. */
    public StringView entry(long p) {
        return packs.isInteger(p) ? number(packs.integer(p)) : bytes(packs.offset(p), packs.length(p));
    }

    /** True if it is stored as a number ({@link #number}); otherwise use {@link #offset} and {@link #byteLength}. */
    public boolean isNumber() {
        return isNumber;
    }

    public long number() {
        return number;
    }

    public MemorySegment memory() {
        return memory;
    }

    public long offset() {
        return offset;
    }

    /** The length of a string that is stored as bytes. */
    public int byteLength() {
        return length;
    }

    /** Length as text. */
    public int length() {
        return isNumber ? Decimal.length(number) : length;
    }

    /** True if the text is a canonical 64-bit integer; see {@link #toLong}. */
    public boolean isInteger() {
        if (isNumber) {
            return true;
        }
        return length <= Decimal.LENGTH_MAX && Decimal.isCanonical(scratch, 0, copy(scratch));
    }

    /** The value of the text as an integer. */
    public long toLong() {
        return isNumber ? number : Decimal.parse(scratch, 0, copy(scratch));
    }

    /** Writes the text to {@code into} (at least {@link #length} and 20 bytes); returns its length. */
    public int copy(byte[] into) {
        if (isNumber) {
            return Decimal.write(number, into);
        }
        MemorySegment.copy(memory, BYTE, offset, into, 0, length);
        return length;
    }

    /** Returns the text in a new array. */
    public byte[] copy() {
        byte[] into = new byte[Math.max(length(), Decimal.LENGTH_MAX)];
        int size = copy(into);
        return size == into.length ? into : Arrays.copyOf(into, size);
    }
}
