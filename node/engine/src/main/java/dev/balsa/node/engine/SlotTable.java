package dev.balsa.node.engine;

import dev.balsa.node.engine.memory.Relocator;
import dev.balsa.node.engine.memory.Slabs;
import dev.balsa.node.engine.value.BlobSpace;
import dev.balsa.node.engine.value.ExtendibleTable;
import dev.balsa.node.engine.value.TableCursor;
import dev.balsa.node.engine.value.ValueSpace;
import java.lang.foreign.MemorySegment;
import java.util.function.IntPredicate;
import java.util.function.LongConsumer;
import java.util.function.LongUnaryOperator;

/**
 * The keys of a database: one {@link ExtendibleTable} for each hash slot. Keys are ordered by slot, unsigned hash and
 * name. A view keeps a copy of the roots; see {@link SnapshotView}. Owned by the engine thread.
 */
final class SlotTable {
    /** The size of the array of roots, which is the only part on the heap. */
    static final long ROOTS_BYTES = (long) Long.BYTES * KeyHash.SLOTS;

    private final Slabs slabs;
    private final ValueSpace.Frees frees;
    private final IntPredicate shared;
    private final long[] roots = new long[KeyHash.SLOTS];
    /** The handle of the table of {@link #slot}. */
    private final ExtendibleTable table;

    private int slot;
    private long size;

    /** @param shared whether a view may still read the table of a slot */
    SlotTable(Slabs slabs, Blobs blobs, ValueSpace.Frees frees, IntPredicate shared) {
        this.slabs = slabs;
        this.frees = frees;
        this.shared = shared;
        table = new ExtendibleTable(new NodeSpace(), blobs, 0);
    }

    long size() {
        return size;
    }

    int size(int of) {
        return ExtendibleTable.size(slabs.memory(), roots[of]);
    }

    /** The root of a slot's table; 0 if the slot is empty. */
    long root(int of) {
        return roots[of];
    }

    long[] copyRoots() {
        return roots.clone();
    }

    /** Returns a cursor before the keys of a slot whose hashes are at least {@code from}. */
    TableCursor cursor(int of, long from) {
        return new TableCursor(slabs.memory(), roots[of], from, ExtendibleTable.END);
    }

    private ExtendibleTable open(int of) {
        slot = of;
        table.open(roots[of]);
        return table;
    }

    // -- the methods of ExtendibleTable, which may have changed the root even if they throw ---------------------

    long locate(int of, int hash, byte[] key, int offset, int length) {
        return open(of).locate(hash, key, offset, length);
    }

    void replace(long ref) {
        try {
            table.replace(ref);
        } finally {
            roots[slot] = table.root();
        }
    }

    void insert(long ref) {
        try {
            table.insert(ref);
            size++;
        } finally {
            roots[slot] = table.root();
        }
    }

    void remove() {
        try {
            table.remove();
            size--;
        } finally {
            roots[slot] = table.root();
        }
    }

    long freeLeaf(int of, long position, LongConsumer blobs) {
        return open(of).freeLeaf(position, blobs);
    }

    long compact(int of, long position, Relocator relocator, LongUnaryOperator blobs) {
        try {
            return open(of).compact(position, relocator, blobs);
        } finally {
            roots[slot] = table.root();
        }
    }

    /** Stops copying the nodes of a slot as soon as the view has listed its keys. */
    private final class NodeSpace implements BlobSpace {
        @Override
        public MemorySegment memory() {
            return slabs.memory();
        }

        @Override
        public long allocate(long bytes) {
            return slabs.allocate(bytes);
        }

        @Override
        public long capacity(long ref) {
            return slabs.capacity(ref);
        }

        @Override
        public void free(long ref) {
            if (changeable(ref)) {
                slabs.free(ref);
            } else {
                frees.later(ref);
            }
        }

        @Override
        public boolean changeable(long ref) {
            return !shared.test(slot) || slabs.isFresh(ref);
        }
    }
}
