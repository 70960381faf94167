package dev.balsa.node.type.vector;

import java.util.Arrays;

/**
 * The nodes that a search has visited, in order. A graph keeps one set for all its searches, because clearing the bits
 * of one search is much cheaper than allocating a bit for each node. Owned by one thread.
 */
final class NodeSet {
    /** A longer list is not kept for the next search. */
    private static final int KEPT_MAX = 1 << 12;

    private long[] bits = {};
    private int[] list = {};
    private int size;

    /** Empties the set, and prepares it for the numbers below {@code nodes}. */
    void clear(int nodes) {
        for (int i = 0; i < size; i++) {
            bits[list[i] >>> 6] = 0;
        }
        size = 0;
        list = list.length > KEPT_MAX ? new int[KEPT_MAX] : list;
        bits = nodes >>> 6 < bits.length ? bits : new long[1 + nodes / 32];
    }

    int size() {
        return size;
    }

    /** Adds the first {@code count} nodes, moves the new ones among them to the start, and returns their number. */
    int addAll(int[] nodes, int count) {
        int fresh = 0;
        for (int i = 0; i < count; i++) {
            // A branch would be mispredicted for every other node.
            int node = nodes[i];
            long word = bits[node >>> 6];
            bits[node >>> 6] = word | 1L << node;
            nodes[fresh] = node;
            fresh += (int) (~word >>> node) & 1;
        }
        if (size + fresh > list.length) {
            list = Arrays.copyOf(list, 2 * (size + fresh));
        }
        System.arraycopy(nodes, 0, list, size, fresh);
        size += fresh;
        return fresh;
    }
}
