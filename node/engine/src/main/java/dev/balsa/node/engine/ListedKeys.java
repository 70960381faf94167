package dev.balsa.node.engine;

import dev.balsa.node.engine.memory.Refs;
import dev.balsa.node.engine.value.ExtendibleTable;
import dev.balsa.node.engine.value.TableCursor;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.function.IntConsumer;

/**
 * An ordered off-heap list of the references of a database in a view. It takes two fifths of the space of the tables
 * and is quick to build. If the view kept the tables, scattered writes would soon copy each of them. Owned by the
 * view's reader.
 */
final class ListedKeys {
    private final MemorySegment refs;
    /** The start position of each slot's references. */
    private final long[] starts = new long[KeyHash.SLOTS + 1];

    /**
     * @param roots the tables of the slots
     * @param arena holds the list
     * @param done called with each slot whose table is no longer needed
     */
    ListedKeys(MemorySegment memory, long[] roots, Arena arena, IntConsumer done) {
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

    /** The reference at a position. */
    long ref(long place) {
        return Refs.get(refs, place * Refs.BYTES);
    }
}
