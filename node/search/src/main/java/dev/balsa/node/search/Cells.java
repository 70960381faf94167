package dev.balsa.node.search;

import dev.balsa.node.engine.value.ValueSpace;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;

/** An array of longs in pages outside the heap. It grows on demand, and a new cell is 0. Owned by the engine thread. */
final class Cells {
    private static final int PAGE_CELLS = 512;
    private static final int PAGE_BYTES = PAGE_CELLS * Long.BYTES;

    private final ValueSpace space;
    private final MemorySegment memory;
    private long[] pages = {};
    private int allocated;

    Cells(ValueSpace space) {
        this.space = space;
        this.memory = space.memory();
    }

    long memoryBytes() {
        return (long) allocated * PAGE_BYTES + (long) pages.length * Long.BYTES;
    }

    long get(int cell) {
        int page = cell / PAGE_CELLS;
        return page < pages.length && pages[page] != 0 ? memory.get(ValueLayout.JAVA_LONG, at(cell)) : 0;
    }

    void set(int cell, long value) {
        int page = cell / PAGE_CELLS;
        if (page >= pages.length) {
            resize(page + page / 2 + 1);
        }
        if (pages[page] == 0) {
            pages[page] = space.allocate(PAGE_BYTES);
            memory.asSlice(ValueSpace.offset(pages[page]), PAGE_BYTES).fill((byte) 0);
            allocated++;
        }
        memory.set(ValueLayout.JAVA_LONG, at(cell), value);
    }

    private long at(int cell) {
        return ValueSpace.offset(pages[cell / PAGE_CELLS]) + (long) (cell % PAGE_CELLS) * Long.BYTES;
    }

    private void resize(int length) {
        space.heapChanged((long) (length - pages.length) * Long.BYTES);
        pages = Arrays.copyOf(pages, length);
    }

    /** Sets all cells to 0, and frees their memory. */
    void clear() {
        Arrays.stream(pages).filter(page -> page != 0).forEach(space::free);
        allocated = 0;
        resize(0);
    }
}
