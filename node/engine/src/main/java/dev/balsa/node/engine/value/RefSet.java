package dev.balsa.node.engine.value;

/*
 * Tracks the blobs of a value that are newer than its readers. The set is queried on every change while there are
 * readers, so a lookup must take only one or two probes. It uses open addressing with linear probing at a load factor
 * of at most one half, and backward-shift deletion (Knuth vol. 3, 6.4, algorithm R) instead of tombstones.
 *
 *     places   [ 0 | ref | ref | 0 | ... ]     0 = free; 16 to 32 bytes per reference
 */

/** A set of nonzero references. Its order is never observable. Owned by one thread. */
final class RefSet {
    private static final long[] NOTHING = {};

    private long[] places = NOTHING;
    private int size;

    long heapBytes() {
        return (long) places.length * Long.BYTES;
    }

    boolean contains(long ref) {
        return size > 0 && places[placeOf(ref)] == ref;
    }

    /** Adds a reference that is not in the set. */
    void add(long ref) {
        if (size * 2 >= places.length) {
            grow();
        }
        places[placeOf(ref)] = ref;
        size++;
    }

    /** Returns false if the reference is not in the set. */
    boolean remove(long ref) {
        if (!contains(ref)) {
            return false;
        }
        int mask = places.length - 1;
        int gap = placeOf(ref);
        for (int i = (gap + 1) & mask; places[i] != 0; i = (i + 1) & mask) {
            // The entry may move into the gap unless its home position is after the gap.
            if (((i - homeIndex(places[i])) & mask) >= ((i - gap) & mask)) {
                places[gap] = places[i];
                gap = i;
            }
        }
        places[gap] = 0;
        size--;
        return true;
    }

    /** The index of the reference, or the free index at which it would be inserted. */
    private int placeOf(long ref) {
        int i = homeIndex(ref);
        while (places[i] != 0 && places[i] != ref) {
            i = (i + 1) & (places.length - 1);
        }
        return i;
    }

    private int homeIndex(long ref) {
        return Long.hashCode(ref) * 0x9E37_79B9 >>> Integer.numberOfLeadingZeros(places.length - 1);
    }

    private void grow() {
        long[] before = places;
        places = new long[Math.max(16, before.length * 2)];
        for (long ref : before) {
            if (ref != 0) {
                places[placeOf(ref)] = ref;
            }
        }
    }
}
