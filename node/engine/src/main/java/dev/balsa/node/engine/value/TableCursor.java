package dev.balsa.node.engine.value;

import dev.balsa.node.engine.memory.Refs;
import java.lang.foreign.MemorySegment;

/**
 * Visits the entries of an {@link ExtendibleTable} in order. No entry may be added or removed meanwhile. Owned by one
 * thread.
 */
public final class TableCursor {
    private final MemorySegment memory;
    private final long root;
    private final long from;
    private final long to;
    /** The lowest hash beyond the current leaf. */
    private long nextLeaf;

    private long entry;
    private long leafEnd;
    private long hash;

    /** Creates a cursor before the entries whose unsigned hashes are in {@code [from, to)}. */
    public TableCursor(MemorySegment memory, long root, long from, long to) {
        this.memory = memory;
        this.root = root;
        this.from = from;
        this.to = to;
        nextLeaf = root == 0 ? to : from;
    }

    /** Moves to the next entry; false if there is none. */
    public boolean next() {
        while (true) {
            entry += TableNodes.ENTRY_BYTES;
            if (entry >= leafEnd && !enterNextLeaf()) {
                return false;
            }
            long word = TableNodes.word(memory, entry);
            hash = TableNodes.hash(word);
            if (word != 0 && hash >= from) {
                return hash < to;
            }
        }
    }

    private boolean enterNextLeaf() {
        if (nextLeaf >= to) {
            return false;
        }
        long leaf = TableNodes.leaf(memory, root, nextLeaf);
        long shape = TableNodes.shape(memory, leaf);
        entry = TableNodes.entry(leaf, TableNodes.home(shape, nextLeaf));
        leafEnd = TableNodes.entry(leaf, TableNodes.length(shape));
        nextLeaf = TableNodes.rangeEnd(TableNodes.depth(shape), nextLeaf);
        return true;
    }

    public long hash() {
        return hash;
    }

    public long ref() {
        return Refs.get(memory, entry);
    }

    /** The leaf must be writable. */
    void replace(long ref) {
        Refs.set(memory, entry, ref);
    }
}
