package dev.balsa.node.engine.value;

import dev.balsa.node.engine.memory.Relocator;

/*
 *     key's blob   | root of the table: 5 | root of the tree: 5 | size of all blobs: 5 |
 *                             |                      |
 *                         HashTable             CountedTree       a sorted set's members by score, a hash's fields
 *                                 \             /                 by expiry time; empty for a set
 *                                    elements
 */

/**
 * A large set, hash or sorted set. It is entirely outside the heap. An instance is a handle with a copy of the two
 * roots and the size, which must be stored in the key's blob after each change. Owned by one thread.
 */
public abstract sealed class TableValue extends LargeValue permits LargeHash, LargeSet, LargeSortedSet {
    /** Allocates and frees the blobs of this value. */
    final CountingSpace blobs;

    final HashTable table;
    final CountedTree tree;

    TableValue(ValueSpace space, long tableRoot, long treeRoot) {
        super(space);
        blobs = new CountingSpace(space);
        table = new HashTable(blobs, space.elements(), tableRoot);
        tree = new CountedTree(blobs, space, treeRoot);
    }

    /** The elements by name. */
    public final HashTable table() {
        return table;
    }

    /** The elements that have a score, in its order. */
    public final CountedTree tree() {
        return tree;
    }

    /** The number by which the tree orders an element; NaN if the element is not in the tree. */
    abstract double score(long element);

    @Override
    public final long size() {
        return table.size();
    }

    @Override
    public final int free(int limit) {
        int work = tree.free(limit);
        return work + table.free(limit - work);
    }

    @Override
    public final boolean isFreed() {
        return tree.root() == 0 && table.root() == 0;
    }

    @Override
    public final long memoryBytes() {
        return blobs.bytes;
    }

    /** Sets the size that was stored with the roots. */
    public final TableValue withMemoryBytes(long bytes) {
        blobs.bytes = bytes;
        return this;
    }

    /** The positions are the hashes of the table, followed by the ranks of the tree. */
    @Override
    public final long compact(long position, Relocator relocator) {
        long bytes = blobs.bytes; // The relocator allocates the copies, which have the same size.
        long next = position;
        if (next < HashTable.END) {
            next = table.compact(next, relocator, element -> relocate(element, relocator));
        }
        while (next >= HashTable.END && next - HashTable.END < tree.size() && relocator.hasBudget()) {
            next = HashTable.END + tree.compact((int) (next - HashTable.END), relocator);
        }
        blobs.bytes = bytes;
        return next - HashTable.END < tree.size() ? next : COMPACTED;
    }

    private long relocate(long element, Relocator relocator) {
        long copy = relocator.copy(element);
        if (copy != element) {
            double score = score(element);
            if (!Double.isNaN(score)) {
                tree.replace(score, element, score, copy);
            }
            space.free(element);
        }
        return copy;
    }
}
