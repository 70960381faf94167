package dev.balsa.node.engine.memory;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;

/**
 * A stack of references whose heap use does not grow with its size. The top is in an array, and the rest is in a
 * linked list of blobs. Owned by the engine thread.
 */
public final class RefStack {
    /** With the link to the next block, these fill a blob of 4 KiB. */
    private static final int PER_BLOCK = 511;

    private static final int BLOCK_BYTES = (1 + PER_BLOCK) * Long.BYTES;

    private final Slabs slabs;
    private long[] top = new long[8];
    private int count;
    private long block;

    public RefStack(Slabs slabs) {
        this.slabs = slabs;
    }

    public boolean isEmpty() {
        return count == 0 && block == 0;
    }

    /** Succeeds even if the slabs are full, because deletions depend on it. */
    public void push(long ref) {
        if (count == top.length) {
            if (count >= 2 * PER_BLOCK && slabs.freeBytes() > 0) {
                spill();
            } else {
                top = Arrays.copyOf(top, 2 * count);
            }
        }
        top[count++] = ref;
    }

    private void spill() {
        long added = slabs.allocate(BLOCK_BYTES);
        long at = Slabs.offset(added);
        slabs.memory().set(ValueLayout.JAVA_LONG, at, block);
        MemorySegment.copy(top, 0, slabs.memory(), ValueLayout.JAVA_LONG, at + Long.BYTES, PER_BLOCK);
        block = added;
        count -= PER_BLOCK;
        System.arraycopy(top, PER_BLOCK, top, 0, count);
    }

    public long pop() {
        if (count == 0) {
            long at = Slabs.offset(block);
            long next = slabs.memory().get(ValueLayout.JAVA_LONG, at);
            MemorySegment.copy(slabs.memory(), ValueLayout.JAVA_LONG, at + Long.BYTES, top, 0, PER_BLOCK);
            slabs.free(block);
            block = next;
            count = PER_BLOCK;
        }
        return top[--count];
    }
}
