package dev.balsa.node.engine.memory;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;

/**
 * The earlier content of ranges of memory that were changed in place. The log is on the heap, so its users copy their
 * blobs instead once it has no room. Owned by the engine thread.
 */
public final class BeforeImages {
    private static final int MAX_BYTES = 1 << 20;
    private static final int FIRST_BYTES = 1024;
    private static final int FIRST_RANGES = 32;
    private static final int RANGE_BYTES = 2 * Long.BYTES;

    private final MemorySegment memory;
    private byte[] content = new byte[FIRST_BYTES];

    /** The offset and the length of each range. */
    private long[] ranges = new long[2 * FIRST_RANGES];

    private int length;
    private int count;

    public BeforeImages(MemorySegment memory) {
        this.memory = memory;
    }

    public boolean hasRoom(long bytes) {
        return length + (long) count * RANGE_BYTES + bytes <= MAX_BYTES;
    }

    /** Called before the range is changed. */
    public void save(long offset, int bytes) {
        if (length + bytes > content.length) {
            content = Arrays.copyOf(content, 2 * (length + bytes));
        }
        if (2 * count == ranges.length) {
            ranges = Arrays.copyOf(ranges, 4 * count);
        }
        MemorySegment.copy(memory, ValueLayout.JAVA_BYTE, offset, content, length, bytes);
        ranges[2 * count] = offset;
        ranges[2 * count + 1] = bytes;
        length += bytes;
        count++;
    }

    /** Undoes the changes, the last one first. */
    public void restore() {
        for (; count > 0; count--) {
            int bytes = (int) ranges[2 * count - 1];
            length -= bytes;
            MemorySegment.copy(content, length, memory, ValueLayout.JAVA_BYTE, ranges[2 * count - 2], bytes);
        }
    }

    public void clear() {
        length = 0;
        count = 0;
        if (content.length > MAX_BYTES / 16) {
            content = new byte[FIRST_BYTES];
            ranges = new long[2 * FIRST_RANGES];
        }
    }
}
