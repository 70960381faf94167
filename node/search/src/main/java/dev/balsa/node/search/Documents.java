package dev.balsa.node.search;

import dev.balsa.node.engine.value.ValueSpace;
import dev.balsa.proto.search.Letters;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;
import java.util.BitSet;

/*
 * A record:     size | key length | score | length | key | sections
 */

/** The {@link Document}s of an index by their numbers, outside the heap. Owned by the engine thread. */
final class Documents {
    private static final int KEY_LENGTH_AT = 4;
    private static final int SCORE_AT = 8;
    private static final int LENGTH_AT = 16;
    private static final int KEY_AT = 24;

    private final ValueSpace space;
    private final MemorySegment memory;
    private final BitSet used = new BitSet();
    private long[] refs = {};
    /** No lower number is free. */
    private int firstFree;

    private int count;
    private long totalLength;
    private long bytes;

    Documents(ValueSpace space) {
        this.space = space;
        this.memory = space.memory();
    }

    /** Returns the numbers that are in use. The caller must not change the set. */
    BitSet all() {
        return used;
    }

    int count() {
        return count;
    }

    long totalLength() {
        return totalLength;
    }

    long memoryBytes() {
        return bytes + (long) refs.length * Long.BYTES;
    }

    /** Returns the lowest free number. */
    int freeNumber() {
        firstFree = used.nextClearBit(firstFree);
        return firstFree;
    }

    void put(int number, Document document) {
        remove(number);
        long ref = write(document);
        if (number >= refs.length) {
            space.heapChanged((number / 2 + 8L) * Long.BYTES);
            refs = Arrays.copyOf(refs, refs.length + number / 2 + 8);
        }
        refs[number] = ref;
        used.set(number);
        count++;
        totalLength += document.length();
        bytes += space.capacity(ref);
    }

    void remove(int number) {
        if (used.get(number)) {
            used.clear(number);
            firstFree = Math.min(firstFree, number);
            count--;
            totalLength -= length(number);
            bytes -= space.capacity(refs[number]);
            space.free(refs[number]);
        }
    }

    /** Frees at most {@code limit} documents, and returns their number. */
    int free(int limit) {
        int freed = 0;
        for (; freed < limit && count > 0; freed++) {
            remove(used.length() - 1);
        }
        if (count == 0) {
            space.heapChanged(-(long) refs.length * Long.BYTES);
            refs = new long[0];
        }
        return freed;
    }

    private long at(int number) {
        return ValueSpace.offset(refs[number]);
    }

    String key(int number) {
        byte[] key = new byte[memory.get(ValueLayout.JAVA_INT, at(number) + KEY_LENGTH_AT)];
        MemorySegment.copy(memory, ValueLayout.JAVA_BYTE, at(number) + KEY_AT, key, 0, key.length);
        return Letters.of(key);
    }

    double score(int number) {
        return memory.get(ValueLayout.JAVA_DOUBLE, at(number) + SCORE_AT);
    }

    long length(int number) {
        return memory.get(ValueLayout.JAVA_LONG, at(number) + LENGTH_AT);
    }

    Sections sections(int number) {
        int from = KEY_AT + memory.get(ValueLayout.JAVA_INT, at(number) + KEY_LENGTH_AT);
        return Sections.of(memory.asSlice(at(number) + from, memory.get(ValueLayout.JAVA_INT, at(number)) - from)
                .toArray(ValueLayout.JAVA_BYTE));
    }

    private long write(Document document) {
        byte[] key = Letters.bytes(document.key());
        MemorySegment sections = MemorySegment.ofBuffer(document.sections().toBytes());
        int size = Math.toIntExact(KEY_AT + key.length + sections.byteSize());
        long ref = space.allocate(size);
        long at = ValueSpace.offset(ref);
        memory.set(ValueLayout.JAVA_INT, at, size);
        memory.set(ValueLayout.JAVA_INT, at + KEY_LENGTH_AT, key.length);
        memory.set(ValueLayout.JAVA_DOUBLE, at + SCORE_AT, document.score());
        memory.set(ValueLayout.JAVA_LONG, at + LENGTH_AT, document.length());
        MemorySegment.copy(key, 0, memory, ValueLayout.JAVA_BYTE, at + KEY_AT, key.length);
        MemorySegment.copy(sections, 0, memory, at + KEY_AT + key.length, sections.byteSize());
        return ref;
    }
}
