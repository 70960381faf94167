package dev.balsa.node.engine.memory;

import java.util.BitSet;

/*
 * An address space in chunks of 64 KiB, handed out as runs of neighbours: first fit over a bit set.
 *
 * A chunk that is released keeps its memory until trim() gives it back to the system, which costs 15 us and more a
 * chunk. Whoever releases cannot bound that: one value may have 8,000 chunks, and the pages of a large set all become
 * empty with its last thousand members.
 */

/** Which chunks of an address space are in use. Owned by the engine thread. */
final class Chunks {
    static final int BYTES = 64 << 10;

    /** So many keep their memory, for a page that comes and goes. */
    private static final int WARM_MAX = 64;

    private final AddressSpace space;
    private final int max;
    private final BitSet free = new BitSet();
    /** Those of the free ones that still have memory. */
    private final BitSet warm = new BitSet();
    private int freeCount;
    private int warmCount;
    /** Chunks from here on were never used. Nor is chunk 0, so that 0 can mean none. */
    private int top = 1;

    Chunks(AddressSpace space, int max) {
        this.space = space;
        this.max = max;
    }

    /** The first of {@code count} neighbours, which are in use from now on; 0 if there is no room. */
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

    /** Gives the memory of up to {@code limit} free chunks back, the highest first; true: there are more. */
    boolean trim(int limit) {
        int left = Math.min(limit, warmCount - WARM_MAX);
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
        return warmCount > WARM_MAX;
    }

    /** How many are in use. */
    int used() {
        return top - 1 - freeCount;
    }

    /** How many were never used: they are neighbours. */
    int unused() {
        return max - top;
    }
}
