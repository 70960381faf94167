package dev.balsa.node.engine.value;

import dev.balsa.node.engine.memory.Slabs;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/*
 * The problem: with millions of keys a lookup has three dependent cache misses: the head of a leaf, the entry in it,
 * and the blob. They account for a quarter of the time of a pipelined SET.
 *
 * Java has no prefetch instruction, but a processor overlaps independent reads. Each of the three steps is therefore
 * performed for many keys in a separate short loop (group prefetching: Chen, Ailamaki, Gibbons and Mowry 2004), and the
 * commands that follow find their data in the cache.
 */

/** Brings keys that are about to be looked up into the cache. Changes nothing. Owned by the engine thread. */
public final class Prefetch {
    private static final int AT_ONCE = 32;

    private final long[] @Nullable [] leaves = new long[AT_ONCE][];
    private final int[] hashes = new int[AT_ONCE];
    /** Holds the results, so that the compiler cannot eliminate the reads. */
    private final int[] found = new int[AT_ONCE];
    private MemorySegment memory = MemorySegment.NULL;
    private int count;

    /** @param blobs the memory that the table's references point into; the same for all calls until {@link #finish} */
    public void add(SlotTable table, int slot, int hash, MemorySegment blobs) {
        memory = blobs;
        hashes[count] = hash;
        leaves[count] = table.leaf(slot, hash);
        if (++count == AT_ONCE) {
            finish();
        }
    }

    /** Prefetches the keys that were added. No table may have changed since. */
    public void finish() {
        for (int i = 0; i < count; i++) {
            long[] leaf = leaves[i];
            found[i] = leaf == null ? 0 : SlotTable.homeIndex(leaf, hashes[i]);
        }
        for (int i = 0; i < count; i++) {
            long[] leaf = leaves[i];
            found[i] = leaf == null ? 0 : SlotTable.refAt(leaf, found[i]);
        }
        for (int i = 0; i < count; i++) {
            long[] leaf = leaves[i];
            found[i] = leaf == null || found[i] == 0 ? 0 : firstWith(leaf, hashes[i] & 0xffff_ffffL);
        }
        for (int i = 0; i < count; i++) {
            found[i] = found[i] == 0 ? 0 : memory.get(ValueLayout.JAVA_BYTE, Slabs.offset(found[i]));
        }
        Arrays.fill(leaves, 0, count, null);
        count = 0;
    }

    /** The reference of the first key with a hash, or 0. */
    private static int firstWith(long[] leaf, long hash) {
        int at = SlotTable.lowerBound(leaf, hash);
        return at < SlotTable.end(leaf) && SlotTable.hashAt(leaf, at) == hash ? SlotTable.refAt(leaf, at) : 0;
    }
}
