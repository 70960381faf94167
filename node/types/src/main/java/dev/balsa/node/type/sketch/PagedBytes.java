package dev.balsa.node.type.sketch;

import dev.balsa.node.engine.memory.Relocator;
import dev.balsa.node.engine.module.ModuleType;
import dev.balsa.node.engine.module.ModuleValue;
import dev.balsa.node.engine.value.LargeValue;
import dev.balsa.node.engine.value.ValueSpace;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A long array of bytes in pages outside the heap. A snapshot shares the pages, and a page is copied before its first
 * change. A page of zeros is not allocated, so that a large filter is created at once.
 */
final class PagedBytes extends ModuleValue {
    static final int PAGE_BYTES = 16 << 10;

    private static final int HEAP_BYTES = 64;

    private long[] pages;
    private long length;
    private int freedPages;

    private PagedBytes(ModuleType type, ValueSpace space, long[] pages, long length) {
        super(type, space);
        this.pages = pages;
        this.length = length;
    }

    /** Returns zeros. */
    static PagedBytes of(ModuleType type, ValueSpace space, long length) {
        space.heapChanged(HEAP_BYTES);
        PagedBytes bytes = new PagedBytes(type, space, new long[0], 0);
        bytes.resize(length);
        return bytes;
    }

    long length() {
        return length;
    }

    /** The caller must have zeroed the bytes that are cut off within the last page. */
    void resize(long newLength) {
        int count = (int) Math.ceilDiv(newLength, PAGE_BYTES);
        for (int i = count; i < pages.length; i++) {
            free(pages, i);
        }
        space.heapChanged((long) (count - pages.length) * Long.BYTES);
        pages = count == pages.length ? pages : Arrays.copyOf(pages, count);
        length = newLength;
    }

    private void free(long[] all, int page) {
        if (all[page] != 0) {
            space.free(all[page]);
        }
    }

    /** Returns the offset of a byte in memory, or -1 if its page is zeros. */
    long offset(long at) {
        long ref = pages[(int) (at / PAGE_BYTES)];
        return ref == 0 ? -1 : ValueSpace.offset(ref) + at % PAGE_BYTES;
    }

    long offsetForWrite(long at) {
        int page = (int) (at / PAGE_BYTES);
        if (pages[page] == 0 || !space.changeable(pages[page])) {
            long own = copyOf(pages[page]);
            free(pages, page);
            pages[page] = own;
        }
        return offset(at);
    }

    private long copyOf(long page) {
        long ref = space.allocate(PAGE_BYTES);
        if (page == 0) {
            space.memory().asSlice(ValueSpace.offset(ref), PAGE_BYTES).fill((byte) 0);
        } else {
            MemorySegment.copy(
                    space.memory(), ValueSpace.offset(page), space.memory(), ValueSpace.offset(ref), PAGE_BYTES);
        }
        return ref;
    }

    @Override
    public byte @Nullable [] packed() {
        return length > PAGE_BYTES ? null : SketchBytes.of(view()).get(0, (int) length);
    }

    /** The length depends on the history of some sketches, so it is not reported. */
    @Override
    public long size() {
        return 1;
    }

    @Override
    protected LargeValue fork(ValueSpace to) {
        return new PagedBytes(type(), to, pages.clone(), length);
    }

    @Override
    public LargeValue copy() {
        PagedBytes twin = of(type(), space, length);
        Arrays.setAll(twin.pages, i -> pages[i] == 0 ? 0 : copyOf(pages[i]));
        return twin;
    }

    @Override
    public int free(int limit) {
        int count = Math.min(limit, pages.length - freedPages);
        for (int i = 0; i < count; i++) {
            free(pages, freedPages++);
        }
        if (isFreed()) {
            space.heapChanged(-HEAP_BYTES - (long) pages.length * Long.BYTES);
        }
        return count;
    }

    @Override
    public long compact(long position, Relocator relocator) {
        int page = (int) Math.min(position, pages.length);
        for (; page < pages.length && relocator.hasBudget(); page++) {
            pages[page] = pages[page] == 0 ? 0 : relocator.move(pages[page]);
        }
        return page < pages.length ? page : COMPACTED;
    }

    @Override
    public boolean isFreed() {
        return freedPages == pages.length;
    }

    /** Includes the pages of zeros, because the value will fill them, and its payload has them. */
    @Override
    public long memoryBytes() {
        return HEAP_BYTES + (long) pages.length * (Long.BYTES + PAGE_BYTES);
    }
}
