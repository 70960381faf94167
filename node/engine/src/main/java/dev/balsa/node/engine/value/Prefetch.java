package dev.balsa.node.engine.value;

import dev.balsa.node.engine.memory.Refs;
import dev.balsa.node.engine.memory.Slabs;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/*
 * The problem: with millions of keys a lookup has up to four dependent cache misses: the directory, the head of a
 * leaf, the entry in it, and the blob. They account for a quarter of the time of a pipelined SET.
 *
 * Java has no prefetch instruction, but a processor overlaps independent reads. Each of the steps is therefore
 * performed for many keys in a separate short loop (group prefetching: Chen, Ailamaki, Gibbons and Mowry 2004), and the
 * commands that follow find their data in the cache.
 */

/** Brings keys that are about to be looked up into the cache. Changes nothing. Owned by the engine thread. */
public final class Prefetch {
    /** More keys would leave the fastest cache before their commands run. */
    public static final int AT_ONCE = 32;

    private static final int BLOB_BYTES = 96;
    private static final int PAGE_BYTES = 4096;

    /** The result of the latest step for each key, so that the compiler cannot eliminate the reads. */
    private final long[] found = new long[AT_ONCE];

    private final long[] ends = new long[AT_ONCE];
    private final long[] words = new long[AT_ONCE];
    private final long[] hashes = new long[AT_ONCE];
    private MemorySegment memory = MemorySegment.NULL;
    private int count;

    /**
     * @param blobs the memory that references point into; the same for all calls until {@link #finish}
     * @param root the root of an {@link ExtendibleTable}
     */
    public void add(MemorySegment blobs, long root, int hash) {
        memory = blobs;
        hashes[count] = Integer.toUnsignedLong(hash);
        found[count] = root;
        if (root != 0 && ++count == AT_ONCE) {
            finish();
        }
    }

    /** Prefetches the keys that were added. No table may have changed since. */
    public void finish() {
        for (int i = 0; i < count; i++) {
            found[i] = TableNodes.leaf(memory, found[i], hashes[i]);
        }
        for (int i = 0; i < count; i++) {
            long shape = TableNodes.shape(memory, found[i]);
            ends[i] = TableNodes.entry(found[i], TableNodes.length(shape));
            found[i] = TableNodes.entry(found[i], TableNodes.home(shape, hashes[i]));
        }
        for (int i = 0; i < count; i++) {
            words[i] = TableNodes.word(memory, found[i]);
        }
        for (int i = 0; i < count; i++) {
            found[i] = words[i] == 0 ? 0 : firstWith(found[i], ends[i], hashes[i]);
        }
        for (int i = 0; i < count; i++) {
            found[i] = found[i] == 0 ? 0 : touch(Slabs.offset(found[i]));
        }
        count = 0;
    }

    /** Reads each cache line of a small blob. Its length is unknown, and the next page may not be resident. */
    private int touch(long blob) {
        long pageEnd = Math.min(blob | PAGE_BYTES - 1, memory.byteSize() - 1);
        return memory.get(ValueLayout.JAVA_BYTE, blob)
                + memory.get(ValueLayout.JAVA_BYTE, Math.min(blob + BLOB_BYTES / 2, pageEnd))
                + memory.get(ValueLayout.JAVA_BYTE, Math.min(blob + BLOB_BYTES - 1, pageEnd));
    }

    /** The reference of the first key with a hash, or 0. */
    private long firstWith(long home, long end, long hash) {
        for (long entry = home; entry < end; entry += TableNodes.ENTRY_BYTES) {
            long word = TableNodes.word(memory, entry);
            if (word == 0 || TableNodes.hash(word) >= hash) {
                return TableNodes.hash(word) == hash ? Refs.get(memory, entry) : 0;
            }
        }
        return 0;
    }
}
