package dev.balsa.node.engine.value;

import dev.balsa.node.engine.memory.Slabs;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/*
 * The problem: among millions of keys a lookup waits for memory three times, for the head of a leaf, the place in it
 * and the blob, and each address comes out of the read before. That is a quarter of a pipelined SET.
 *
 * Java has no instruction to prefetch, but a processor has many reads under way if they do not depend on each other.
 * So each of the three steps is taken for many keys in a short loop of its own (group prefetching: Chen, Ailamaki,
 * Gibbons and Mowry 2004), and the commands that follow find all in the cache.
 */

/** Brings keys that are about to be looked up into the cache. Changes nothing. Owned by the engine thread. */
public final class Prefetch {
    private static final int AT_ONCE = 32;

    private final long[] @Nullable [] leaves = new long[AT_ONCE][];
    private final int[] hashes = new int[AT_ONCE];
    /** What is read is kept, so that the compiler cannot leave a read out. */
    private final int[] found = new int[AT_ONCE];
    private MemorySegment memory = MemorySegment.NULL;
    private int count;

    /** @param blobs where the table's references point to; the same for all until {@link #finish} */
    public void add(SlotTable table, int slot, int hash, MemorySegment blobs) {
        memory = blobs;
        hashes[count] = hash;
        leaves[count] = table.leaf(slot, hash);
        if (++count == AT_ONCE) {
            finish();
        }
    }

    /** Reads what has been added. No table may have changed since. */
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
