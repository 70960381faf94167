package dev.balsa.node.engine;

import java.util.BitSet;

/** Hides the keys of slots that are migrating to the group or have left it. */
public interface SlotFilter {
    SlotFilter NONE = new SlotFilter() {};

    /** Removes at most {@code limit} keys of a slot and returns their number. */
    @FunctionalInterface
    interface KeyRemover {
        int remove(int slot, int limit);
    }

    /** True if any slot can be hidden. */
    default boolean isActive() {
        return false;
    }

    default boolean hides(int slot) {
        return false;
    }

    /** True if hidden slots may contain keys. */
    default boolean mayHide() {
        return false;
    }

    /** Returns the slots whose keys await removal. The caller must not change the set. */
    default BitSet left() {
        return new BitSet(0);
    }

    /** Removes at most {@code limit} keys of the slots in {@link #left} and returns their number. */
    default int sweep(int limit, KeyRemover remover) {
        return 0;
    }
}
