package dev.balsa.node.engine;

import dev.balsa.node.engine.memory.Refs;
import dev.balsa.node.engine.memory.Slabs;
import dev.balsa.node.engine.value.ExtendibleTable;
import dev.balsa.node.engine.value.TableCursor;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.function.IntConsumer;

/**
 * An ordered off-heap list of the references of a database in a view. It takes two fifths of the space of the tables
 * and is quick to build. If the view kept the tables, scattered writes would soon copy each of them. Owned by the
 * view's reader.
 */
final class ListedKeys {
    private static final int LINE_BYTES = 64;
    private static final int PAGE_BYTES = 4096;

    private final MemorySegment memory;
    private final MemorySegment refs;
    /** The start position of each slot's references. */
    private final long[] starts = new long[KeyHash.SLOTS + 1];
    /** Receives the results of {@link #prefetch}, so that the compiler cannot eliminate its reads. */
    @SuppressWarnings("UnusedVariable")
    private int touched;

    /**
     * @param roots the tables of the slots
     * @param arena holds the list
     * @param done called with each slot whose table is no longer needed
     */
    ListedKeys(MemorySegment memory, long[] roots, Arena arena, IntConsumer done) {
        this.memory = memory;
        for (int slot = 0; slot < KeyHash.SLOTS; slot++) {
            starts[slot + 1] = starts[slot] + ExtendibleTable.size(memory, roots[slot]);
        }
        refs = arena.allocate(bytes(starts[KeyHash.SLOTS]));
        long place = 0;
        for (int slot = 0; slot < KeyHash.SLOTS; slot++) {
            if (roots[slot] != 0) {
                for (TableCursor at = new TableCursor(memory, roots[slot], 0, ExtendibleTable.END); at.next(); ) {
                    Refs.set(refs, place++ * Refs.BYTES, at.ref());
                }
                done.accept(slot);
            }
        }
    }

    /** Returns the size of a list. */
    static long bytes(long keys) {
        return keys * Refs.BYTES + Long.BYTES;
    }

    /** The position of a slot's first key, which is also the end of the previous slot. */
    long start(int slot) {
        return starts[slot];
    }

    /** Reads the blobs of some positions, so that their cache misses overlap. */
    void prefetch(long from, long to) {
        for (long place = from; place < to; place++) {
            long at = Slabs.offset(ref(place));
            // The next page may not be resident.
            touched += memory.get(ValueLayout.JAVA_BYTE, at)
                    + memory.get(ValueLayout.JAVA_BYTE, Math.min(at + LINE_BYTES, at | PAGE_BYTES - 1));
        }
    }

    /** The reference at a position. */
    long ref(long place) {
        return Refs.get(refs, place * Refs.BYTES);
    }
}
