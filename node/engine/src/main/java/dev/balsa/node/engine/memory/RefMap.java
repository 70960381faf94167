package dev.balsa.node.engine.memory;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/*
 * Open addressing with linear probing at a load factor of at most one half, and backward-shift deletion (Knuth vol. 3,
 * 6.4, algorithm R). A map that has outgrown its first table is in the slabs, so its size does not depend on the heap.
 *
 *     place   | tag: 24 bits | reference: 40 bits |       0 = free
 */
/** A map from references to small numbers. Owned by the engine thread. */
public final class RefMap {
    /** The result for a reference that the map does not have. */
    public static final int ABSENT = -1;

    private static final int FIRST_PLACES = 64;
    private static final long REF_MASK = (1L << Refs.BITS) - 1;

    private final Slabs slabs;
    private final MemorySegment first = Arena.ofAuto().allocate(ValueLayout.JAVA_LONG, FIRST_PLACES);
    private MemorySegment places = first;

    /** The blob of {@link #places}; 0 for the first table. */
    private long blob;

    private long mask = FIRST_PLACES - 1;
    private long size;

    /** Receives the entries of a map, and must not change it. */
    @FunctionalInterface
    public interface Visitor {
        void visit(long ref, int tag);
    }

    public RefMap(Slabs slabs) {
        this.slabs = slabs;
    }

    public int get(long ref) {
        long entry = entry(placeOf(ref));
        return entry == 0 ? ABSENT : (int) (entry >>> Refs.BITS);
    }

    /** @param tag below 2^24 */
    public void put(long ref, int tag) {
        if (2 * size > mask) {
            grow();
        }
        long place = placeOf(ref);
        size += entry(place) == 0 ? 1 : 0;
        entry(place, (long) tag << Refs.BITS | ref);
    }

    /** Removes a reference that the map has. */
    public void remove(long ref) {
        long gap = placeOf(ref);
        for (long i = (gap + 1) & mask; entry(i) != 0; i = (i + 1) & mask) {
            if (((i - home(entry(i) & REF_MASK)) & mask) >= ((i - gap) & mask)) {
                entry(gap, entry(i));
                gap = i;
            }
        }
        entry(gap, 0);
        size--;
    }

    /** Visits the entries in an order that differs between replicas. */
    public void forEach(Visitor visitor) {
        for (long i = 0, left = size; left > 0; i++) {
            long entry = entry(i);
            if (entry != 0) {
                left--;
                visitor.visit(entry & REF_MASK, (int) (entry >>> Refs.BITS));
            }
        }
    }

    public void clear() {
        if (size > 0 || blob != 0) {
            first.fill((byte) 0);
            size = 0;
        }
        if (blob != 0) {
            slabs.free(blob);
            blob = 0;
            places = first;
            mask = FIRST_PLACES - 1;
        }
    }

    private long entry(long place) {
        return places.getAtIndex(ValueLayout.JAVA_LONG, place);
    }

    private void entry(long place, long entry) {
        places.setAtIndex(ValueLayout.JAVA_LONG, place, entry);
    }

    /** Returns the place of a reference, or the free one at which it would be inserted. */
    private long placeOf(long ref) {
        long i = home(ref);
        for (long entry = entry(i); entry != 0 && (entry & REF_MASK) != ref; entry = entry(i)) {
            i = (i + 1) & mask;
        }
        return i;
    }

    private long home(long ref) {
        return ref * 0x9E37_79B9_7F4A_7C15L >>> Long.numberOfLeadingZeros(mask);
    }

    private void grow() {
        MemorySegment before = places;
        long beforeBlob = blob;
        blob = slabs.allocate(2 * before.byteSize());
        places = slabs.memory()
                .asSlice(Slabs.offset(blob), 2 * before.byteSize())
                .fill((byte) 0);
        mask = 2 * mask + 1;
        for (long i = 0; i <= mask / 2; i++) {
            long entry = before.getAtIndex(ValueLayout.JAVA_LONG, i);
            if (entry != 0) {
                entry(placeOf(entry & REF_MASK), entry);
            }
        }
        if (beforeBlob != 0) {
            slabs.free(beforeBlob);
        }
    }
}
