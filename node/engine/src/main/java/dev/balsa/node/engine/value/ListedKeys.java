package dev.balsa.node.engine.value;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import dev.balsa.proto.slot.Slots;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.function.IntConsumer;

/**
 * The references of a database as a view has them, in their order, outside the heap. They take a third of the room of
 * the tables, and a moment to list. A view that kept the tables would soon have a copy made of each by scattered
 * writes, and the heap would hold all of them twice. Owned by the view's reader.
 */
public final class ListedKeys {
    private final MemorySegment refs;
    /** Where the references of each slot begin. */
    private final long[] starts = new long[Slots.COUNT + 1];

    /**
     * Takes the tables out of {@code roots}.
     *
     * @param arena holds the list
     * @param done called with each slot whose tables are not read any more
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

    /** The place of a slot's first key, which is the end of the slot before. */
    public long start(int slot) {
        return starts[slot];
    }

    /** The reference at a place. */
    public int ref(long place) {
        return refs.getAtIndex(JAVA_INT, place);
    }
}
