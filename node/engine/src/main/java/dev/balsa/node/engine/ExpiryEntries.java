package dev.balsa.node.engine;

import dev.balsa.node.engine.memory.Refs;
import dev.balsa.node.engine.memory.Relocator;
import dev.balsa.node.engine.memory.Slabs;
import dev.balsa.node.engine.value.LargeValue;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;

/**
 * The entries of an {@link ExpiryIndex}: a stack with random access, in blobs of fixed size. It grows and shrinks by
 * one page at a time, and never copies entries. Owned by the engine thread; no snapshot reads it.
 */
final class ExpiryEntries {
    private static final int SHIFT = 8;
    private static final int PER_PAGE = 1 << SHIFT;

    private static final int MARK_AT = Refs.BYTES;
    private static final int NEXT_AT = MARK_AT + 1;
    private static final int PREVIOUS_AT = NEXT_AT + Integer.BYTES;
    private static final int BYTES = PREVIOUS_AT + Integer.BYTES;
    private static final ValueLayout.OfInt INT = ValueLayout.JAVA_INT_UNALIGNED;

    private final Slabs slabs;
    private final MemorySegment memory;
    private long[] pages = new long[1];
    private int pageCount;
    private int size;

    ExpiryEntries(Slabs slabs) {
        this.slabs = slabs;
        memory = slabs.memory();
    }

    int size() {
        return size;
    }

    long heapBytes() {
        return (long) Long.BYTES * pages.length;
    }

    /** Ensures that the next {@link #addLast} needs no memory. */
    void reserve() {
        if (size >>> SHIFT == pageCount) {
            if (pageCount == pages.length) {
                pages = Arrays.copyOf(pages, 2 * pageCount);
            }
            pages[pageCount] = slabs.allocate(PER_PAGE * BYTES);
            pageCount++;
        }
    }

    /** Appends and returns an entry without a mark. Its other fields are undefined. */
    int addLast() {
        reserve();
        mark(size, (byte) 0);
        return size++;
    }

    void removeLast() {
        size--;
        // A spare page keeps a size that alternates at a page boundary from allocating at every step.
        if (size >>> SHIFT < pageCount - 2) {
            slabs.free(pages[--pageCount]);
            if (pageCount <= pages.length / 4) {
                pages = Arrays.copyOf(pages, pages.length / 2);
            }
        }
    }

    /** Frees at most {@code limit} pages, and returns their number. No other method may be called afterwards. */
    int free(int limit) {
        int freed = 0;
        for (; freed < limit && pageCount > 0; freed++) {
            slabs.free(pages[--pageCount]);
        }
        return freed;
    }

    /** As {@link LargeValue#compact}. */
    long compact(long position, Relocator relocator) {
        int page = (int) position;
        for (; page < pageCount && relocator.hasBudget(); page++) {
            pages[page] = relocator.move(pages[page]);
        }
        return page < pageCount ? page : LargeValue.COMPACTED;
    }

    long ref(int entry) {
        return Refs.get(memory, at(entry));
    }

    void ref(int entry, long ref) {
        Refs.set(memory, at(entry), ref);
    }

    int next(int entry) {
        return memory.get(INT, at(entry) + NEXT_AT);
    }

    int previous(int entry) {
        return memory.get(INT, at(entry) + PREVIOUS_AT);
    }

    /** Makes two entries neighbors in a list. */
    void join(int first, int second) {
        memory.set(INT, at(first) + NEXT_AT, second);
        memory.set(INT, at(second) + PREVIOUS_AT, first);
    }

    byte mark(int entry) {
        return memory.get(ValueLayout.JAVA_BYTE, at(entry) + MARK_AT);
    }

    void mark(int entry, byte mark) {
        memory.set(ValueLayout.JAVA_BYTE, at(entry) + MARK_AT, mark);
    }

    private long at(int entry) {
        return Slabs.offset(pages[entry >>> SHIFT]) + (long) (entry & (PER_PAGE - 1)) * BYTES;
    }
}
