package dev.balsa.node.engine.value;

import dev.balsa.node.engine.memory.Refs;
import java.lang.foreign.MemorySegment;

/*
 * The problem: with millions of keys a lookup has up to four dependent cache misses: the directory, the head of a
 * leaf, the entry in it, and the blob. They account for a quarter of the time of a pipelined SET.
 *
 * Java has no prefetch instruction, but a processor overlaps independent reads. Each of the steps is therefore
 * performed for many keys in a separate short loop (group prefetching: Chen, Ailamaki, Gibbons and Mowry 2004), and the
 * commands that follow find their data in the cache.
 */

/** Finds the blobs of several keys at once. Changes nothing. Owned by the engine thread. */
public final class Prefetch {
    /** More keys would leave the cache before their commands run. */
    public static final int KEYS_MAX = 128;

    private final MemorySegment memory;
    /** The result of the latest step for each key. */
    private final long[] found = new long[KEYS_MAX];

    private final long[] ends = new long[KEYS_MAX];
    private final long[] words = new long[KEYS_MAX];
    private final long[] hashes = new long[KEYS_MAX];
    private int count;

    /** @param memory the memory that references point into */
    public Prefetch(MemorySegment memory) {
        this.memory = memory;
    }

    /**
     * Adds one of at most {@link #KEYS_MAX} keys.
     *
     * @param root the root of an {@link ExtendibleTable} that is not empty
     */
    public void add(long root, int hash) {
        hashes[count] = Integer.toUnsignedLong(hash);
        found[count++] = root;
    }

    /**
     * Looks up the keys that were added, by their hashes alone. No table may have changed since.
     *
     * @param refs receives the references of those that probably exist
     * @return their number
     */
    public int finish(long[] refs) {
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
        int hits = 0;
        for (int i = 0; i < count; i++) {
            refs[hits] = words[i] == 0 ? 0 : firstWith(found[i], ends[i], hashes[i]);
            hits += refs[hits] == 0 ? 0 : 1;
        }
        count = 0;
        return hits;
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
