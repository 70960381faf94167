package dev.balsa.node.type.array;

import dev.balsa.node.engine.memory.Refs;
import dev.balsa.node.engine.value.StringView;
import dev.balsa.node.engine.value.ValueSpace;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/*
 * A leaf has up to 64 elements, in the order of their indexes:
 *
 *     header  [gap]  body         If bit 7 of the header is set, a varint counts the empty positions before the element.
 *
 *     bits 0 to 6 of the header   body
 *     0 to 117                    a string of that length
 *     118 to 126                  an integer of 0 to 8 bytes, little-endian
 *     127                         the reference (5 bytes) and the length (4 bytes) of a longer string
 */
/** Decodes the elements of a leaf. Owned by one thread. */
final class LeafReader {
    static final int ELEMENTS_MAX = 64;
    static final int INLINE_MAX_BYTES = 117;
    static final int INTEGER = 118;
    static final int EXTERNAL = 127;
    static final int HAS_GAP = 0x80;

    final MemorySegment memory;

    /** The index of the current element, and the one that would need no gap in its place. */
    long index;

    long base;
    int kind;

    // Offsets in the memory: of the current element, of its body, of the next element, and of the leaf's end.
    long start;
    long body;
    long end;
    long limit;

    LeafReader(MemorySegment memory) {
        this.memory = memory;
    }

    /** Moves before the first element of a leaf. */
    LeafReader open(long offset, int length) {
        index = -1;
        end = offset;
        limit = offset + length;
        return this;
    }

    /** Returns false at the end, where {@link #start} and {@link #base} describe an element that would be appended. */
    boolean next() {
        start = end;
        base = index + 1;
        if (start == limit) {
            return false;
        }
        body = start;
        int header = readByte();
        long gap = 0;
        for (int shift = 0, part = header; (part & HAS_GAP) != 0; shift += 7) {
            part = readByte();
            gap |= (long) (part & ~HAS_GAP) << shift;
        }
        index = base + gap;
        kind = header & ~HAS_GAP;
        end = body + (kind < INTEGER ? kind : kind - INTEGER);
        return true;
    }

    /** Moves on to the first element at or after an index. */
    boolean skipTo(long from) {
        while (next()) {
            if (Long.compareUnsigned(index, from) >= 0) {
                return true;
            }
        }
        return false;
    }

    private int readByte() {
        return memory.get(ValueLayout.JAVA_BYTE, body++) & 0xff;
    }

    /** Returns the reference of the element's own blob, or 0. */
    long external() {
        return kind == EXTERNAL ? Refs.get(memory, body) : 0;
    }

    StringView value(StringView view) {
        if (kind < INTEGER) {
            return view.bytes(body, kind);
        }
        return kind == EXTERNAL
                ? view.bytes(ValueSpace.offset(external()), (int) number(body + Refs.BYTES))
                : view.number(number(body));
    }

    private long number(long from) {
        long number = from == end ? 0 : memory.get(ValueLayout.JAVA_BYTE, end - 1);
        for (long at = end - 2; at >= from; at--) {
            number = number << Byte.SIZE | (memory.get(ValueLayout.JAVA_BYTE, at) & 0xff);
        }
        return number;
    }
}
