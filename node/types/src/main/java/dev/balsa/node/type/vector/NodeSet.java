package dev.balsa.node.type.vector;

/** The nodes that a search has visited: a hash set with linear probing. Owned by one thread. */
final class NodeSet {
    private static final int GOLDEN_RATIO = 0x9e37_79b9;

    /** Holds each node plus one. */
    private int[] slots;
    private int size;

    NodeSet(long expected) {
        slots = new int[Integer.highestOneBit(Math.clamp(expected, 8, 1 << 14)) << 2];
    }

    int size() {
        return size;
    }

    /** Returns false if the set had the node already. */
    boolean add(int node) {
        int at = (node * GOLDEN_RATIO) >>> Integer.numberOfLeadingZeros(slots.length - 1);
        for (; slots[at] != 0; at = (at + 1) & (slots.length - 1)) {
            if (slots[at] == node + 1) {
                return false;
            }
        }
        slots[at] = node + 1;
        if (++size > slots.length / 2) {
            grow();
        }
        return true;
    }

    private void grow() {
        int[] old = slots;
        slots = new int[2 * old.length];
        size = 0;
        for (int slot : old) {
            boolean _ = slot != 0 && add(slot - 1);
        }
    }
}
