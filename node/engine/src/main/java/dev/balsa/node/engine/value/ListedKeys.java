package dev.balsa.node.engine.value;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import dev.balsa.proto.slot.Slots;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.function.IntConsumer;

/**
 * An ordered off-heap list of the references of a database in a view. It takes a third of the space of the tables and
 * is quick to build. If the view kept the tables, scattered writes would soon copy each of them, and the heap would
 * hold them all twice. Owned by the view's reader.
 */
public final class ListedKeys {
    private final MemorySegment refs;
    /** The start position of each slot's references. */
    private final long[] starts = new long[Slots.COUNT + 1];

    /**
     * Lists the tables of {@code roots} and removes them from it.
     *
     * @param arena holds the list
     * @param done called with each slot whose tables are no longer needed
     */
    public ListedKeys(SlotTable.Roots roots, Arena arena, IntConsumer done) {
        refs = arena.allocate(JAVA_INT, roots.size());
        for (int slot = 0; slot < Slots.COUNT; slot++) {
            starts[slot + 1] = list(roots, slot, starts[slot]);
            roots.forget(slot);
            done.accept(slot);
        }
    }

    private long list(SlotTable.Roots roots, int slot, long from) {
        long at = from;
        long hash = 0;
        while (hash < 1L << 32) {
            long[] leaf = roots.leaf(slot, (int) hash);
            if (leaf == null) {
                break;
            }
            for (int i = SlotTable.lowerBound(leaf, hash); i < SlotTable.end(leaf); i = SlotTable.following(leaf, i)) {
                refs.setAtIndex(JAVA_INT, at++, SlotTable.refAt(leaf, i));
            }
            hash = SlotTable.leafEnd(leaf, (int) hash);
        }
        return at;
    }

    /** The position of a slot's first key, which is also the end of the previous slot. */
    public long start(int slot) {
        return starts[slot];
    }

    /** The reference at a position. */
    public int ref(long place) {
        return refs.getAtIndex(JAVA_INT, place);
    }
}
