package dev.balsa.node.type.array;

import dev.balsa.node.engine.memory.Refs;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/** Builds a leaf on the heap, in the format that {@link LeafReader} describes. Used once. */
final class LeafWriter {
    /** One more element with its gap, and a new gap for the next one. */
    private static final int GROWTH_MAX_BYTES = LeafReader.INLINE_MAX_BYTES + 21;

    final byte[] bytes;
    int length;
    private long base;

    /** @param oldBytes the length of the leaf from which elements are copied */
    LeafWriter(int oldBytes) {
        bytes = new byte[oldBytes + GROWTH_MAX_BYTES];
    }

    /** Starts with the elements that precede the reader's, in the leaf at an offset. */
    void head(long offset, LeafReader reader) {
        copy(reader.memory, offset, reader.start);
        base = reader.base;
    }

    /** Ends with the reader's element and those that follow it. */
    void tail(LeafReader reader) {
        header(reader.index, reader.kind);
        copy(reader.memory, reader.body, reader.limit);
    }

    void string(long index, MemorySegment from, long offset, int count) {
        header(index, count);
        copy(from, offset, offset + count);
    }

    void integer(long index, long value) {
        int bits = Long.SIZE + 1 - Long.numberOfLeadingZeros(value < 0 ? ~value : value);
        int count = value == 0 ? 0 : Math.ceilDiv(bits, Byte.SIZE);
        header(index, LeafReader.INTEGER + count);
        number(value, count);
    }

    void external(long index, long ref, int count) {
        header(index, LeafReader.EXTERNAL);
        Refs.set(MemorySegment.ofArray(bytes), length, ref);
        length += Refs.BYTES;
        number(count, Integer.BYTES);
    }

    private void header(long index, int kind) {
        long gap = index - base;
        int part = kind;
        for (; gap != 0; gap >>>= 7) {
            bytes[length++] = (byte) (part | LeafReader.HAS_GAP);
            part = (int) gap & Byte.MAX_VALUE;
        }
        bytes[length++] = (byte) part;
        base = index + 1;
    }

    private void number(long value, int count) {
        for (int i = 0; i < count; i++) {
            bytes[length++] = (byte) (value >> (i * Byte.SIZE));
        }
    }

    private void copy(MemorySegment memory, long from, long to) {
        MemorySegment.copy(memory, ValueLayout.JAVA_BYTE, from, bytes, length, (int) (to - from));
        length += (int) (to - from);
    }
}
