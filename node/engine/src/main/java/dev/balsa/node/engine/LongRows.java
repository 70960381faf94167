package dev.balsa.node.engine;

import dev.balsa.node.engine.value.StringView;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.function.IntBinaryOperator;

/** A growing table of longs in {@link WorkingMemory}. Owned by one command. */
public final class LongRows {
    private final WorkingMemory memory;
    private final MemorySegment segment;
    private final long rowBytes;
    private long capacity;
    private long at;
    private int size;

    public LongRows(WorkingMemory memory, int columns, long expectedRows) {
        this.memory = memory;
        segment = memory.segment();
        rowBytes = (long) columns * Long.BYTES;
        capacity = expectedRows;
        at = memory.allocate(capacity * rowBytes);
    }

    public int size() {
        return size;
    }

    /** Adds a row with undefined content, and returns its number. */
    public int add() {
        if (size == capacity) {
            capacity = Math.max(16, 2 * capacity);
            long larger = memory.allocate(capacity * rowBytes);
            MemorySegment.copy(segment, at, segment, larger, size * rowBytes);
            at = larger;
        }
        size = Math.incrementExact(size);
        return size - 1;
    }

    public long get(int row, int column) {
        return segment.get(ValueLayout.JAVA_LONG, offset(row, column));
    }

    public void set(int row, int column, long value) {
        segment.set(ValueLayout.JAVA_LONG, offset(row, column), value);
    }

    public double getDouble(int row, int column) {
        return Double.longBitsToDouble(get(row, column));
    }

    public void setDouble(int row, int column, double value) {
        set(row, column, Double.doubleToRawLongBits(value));
    }

    /** Stores the offset and the length of a string in two columns. They are valid until the keyspace changes. */
    public void setString(int row, int column, StringView string) {
        set(row, column, memory.locate(string));
        set(row, column + 1, string.length());
    }

    public StringView getString(int row, int column, StringView into) {
        return into.bytes(get(row, column), (int) get(row, column + 1));
    }

    private long offset(int row, int column) {
        return at + row * rowBytes + (long) column * Long.BYTES;
    }

    /** Compares two doubles, of which neither is NaN. The two zeros are equal. */
    public int compareDoubles(int a, int b, int column) {
        return Double.compare(getDouble(a, column) + 0.0, getDouble(b, column) + 0.0);
    }

    /** Compares two strings bytewise. A negative length stands for null, which comes first. */
    public int compareStrings(int a, int b, int column) {
        long left = get(a, column);
        long right = get(b, column);
        long common = Math.min(get(a, column + 1), get(b, column + 1));
        long i =
                common <= 0 ? -1 : MemorySegment.mismatch(segment, left, left + common, segment, right, right + common);
        return i < 0
                ? Long.compare(get(a, column + 1), get(b, column + 1))
                : Byte.compareUnsigned(
                        segment.get(ValueLayout.JAVA_BYTE, left + i), segment.get(ValueLayout.JAVA_BYTE, right + i));
    }

    /** Sorts by bottom-up merge sort, which is stable. {@code order} compares two rows by their numbers. */
    public void sort(IntBinaryOperator order) {
        capacity = size;
        long spare = memory.allocate(size * rowBytes);
        for (long run = 1; run < size; run *= 2) {
            for (long from = 0; from < size; from += 2 * run) {
                merge((int) from, (int) Math.min(size, from + run), (int) Math.min(size, from + 2 * run), order, spare);
            }
            long merged = spare;
            spare = at;
            at = merged;
        }
    }

    private void merge(int from, int middle, int to, IntBinaryOperator order, long into) {
        for (int row = from, left = from, right = middle; row < to; row++) {
            int next = right == to || (left < middle && order.applyAsInt(left, right) <= 0) ? left++ : right++;
            MemorySegment.copy(segment, offset(next, 0), segment, into + row * rowBytes, rowBytes);
        }
    }
}
