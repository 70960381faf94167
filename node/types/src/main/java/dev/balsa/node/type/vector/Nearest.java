package dev.balsa.node.type.vector;

import java.util.Arrays;

/**
 * A binary heap of matches whose top is the largest. A match is a distance and a node in one long, so that matches are
 * ordered by distance, and then by node. Owned by one thread.
 */
public final class Nearest {
    private long[] heap = new long[32];
    private int size;

    public static long match(float distance, int node) {
        int bits = Float.floatToIntBits(distance + 0f);
        return (long) (bits ^ (bits >> 31 >>> 1)) << Integer.SIZE | node;
    }

    public static int node(long match) {
        return (int) match;
    }

    public static float distance(long match) {
        int bits = (int) (match >> Integer.SIZE);
        return Float.intBitsToFloat(bits ^ (bits >> 31 >>> 1));
    }

    public int size() {
        return size;
    }

    public long top() {
        return heap[0];
    }

    /** Adds a match, and keeps only the {@code most} smallest. */
    public void offer(long match, int most) {
        if (size < most) {
            add(match);
        } else if (size > 0 && match < heap[0]) {
            sink(match);
        }
    }

    void add(long match) {
        if (size == heap.length) {
            heap = Arrays.copyOf(heap, 2 * size);
        }
        int at = size++;
        for (; at > 0 && heap[(at - 1) >> 1] < match; at = (at - 1) >> 1) {
            heap[at] = heap[(at - 1) >> 1];
        }
        heap[at] = match;
    }

    long removeTop() {
        long top = heap[0];
        sink(heap[--size]);
        return top;
    }

    private void sink(long match) {
        int at = 0;
        for (int child = 1; child < size; child = 2 * at + 1) {
            child += child + 1 < size && heap[child + 1] > heap[child] ? 1 : 0;
            if (heap[child] <= match) {
                break;
            }
            heap[at] = heap[child];
            at = child;
        }
        heap[at] = match;
    }

    /** Returns the matches from the closest to the farthest. */
    public long[] sorted() {
        long[] matches = Arrays.copyOf(heap, size);
        Arrays.sort(matches);
        return matches;
    }
}
