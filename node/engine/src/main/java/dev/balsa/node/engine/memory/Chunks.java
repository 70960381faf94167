package dev.balsa.node.engine.memory;

import java.util.BitSet;

/*
 * Divides an address space into chunks of 64 KiB and allocates contiguous runs of them, first fit over a bit set.
 *
 * A released chunk stays resident until trim() returns it to the operating system, which costs 15 µs or more per chunk.
 * The releasing code cannot bound that cost: one value may have 8,000 chunks, and all pages of a large set become empty
 * with its last thousand members.
 */

/** Tracks which chunks of an address space are in use. Owned by the engine thread. */
final class Chunks {
    static final int BYTES = 64 << 10;

    /** The number of free chunks that always stay resident, for pages that are repeatedly allocated and freed. */
    private static final int WARM_MIN = 64;
    /**
     * One more stays for this many used chunks. Growing tables and values free many pages that are soon needed again,
     * and releasing a chunk splits the huge page around it for good.
     */
    private static final int WARM_SHARE = 16;

    private final AddressSpace space;
    private final int max;
    private final BitSet free = new BitSet();
    /** The free chunks that are still resident. */
    private final BitSet warm = new BitSet();

    private int freeCount;
    private int warmCount;
    /** The first chunk that was never used. Chunk 0 is reserved, so that 0 can mean none. */
    private int top = 1;

    Chunks(AddressSpace space, int max) {
        this.space = space;
        this.max = max;
    }

    /** Allocates {@code count} contiguous chunks and returns the first; 0 if there is no space. */
    int take(int count) {
        int first = count == 1 && warmCount > 0 ? warm.nextSetBit(0) : firstFit(count);
        if (first == 0) {
            return takeNew(count);
        }
        for (int chunk = first; chunk < first + count; chunk++) {
            warmCount -= warm.get(chunk) ? 1 : 0;
        }
        warm.clear(first, first + count);
        free.clear(first, first + count);
        freeCount -= count;
        return first;
    }

    private int firstFit(int count) {
        int first = freeCount < count ? -1 : free.nextSetBit(0);
        while (first > 0) {
            int end = free.nextClearBit(first);
            if (end - first >= count) {
                return first;
            }
            first = free.nextSetBit(end);
        }
        return 0;
    }

    private int takeNew(int count) {
        if (unused() < count) {
            return 0;
        }
        top += count;
        space.expect((long) top * BYTES);
        return top - count;
    }

    void release(int first, int count) {
        free.set(first, first + count);
        warm.set(first, first + count);
        freeCount += count;
        warmCount += count;
    }

    /** Returns up to {@code limit} free chunks to the operating system, highest first; true if more remain. */
    boolean trim(int limit) {
        int left = Math.min(limit, warmCount - warmMax());
        while (left > 0) {
            int end = warm.length();
            int first = end - 1;
            while (end - first < left && warm.get(first - 1)) {
                first--;
            }
            space.giveBack((long) first * BYTES, (long) (end - first) * BYTES);
            warm.clear(first, end);
            warmCount -= end - first;
            left -= end - first;
        }
        return warmCount > warmMax();
    }

    private int warmMax() {
        return Math.max(WARM_MIN, used() / WARM_SHARE);
    }

    int used() {
        return top - 1 - freeCount;
    }

    /** The number of chunks that were never used; they are contiguous. */
    int unused() {
        return max - top;
    }
}
