package dev.balsa.node.engine.value;

import dev.balsa.node.engine.memory.Refs;
import dev.balsa.node.engine.memory.Slabs;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/*
 *     node    | count: 2 | bytes per entry: 2 | members of the tree: 4, valid in the root | entry | entry | ...
 *     entry   | score: 8 | element: 5 |    and in an inner node    | child: 5 | members below it: 4 |
 *
 * A leaf that is the root grows on demand. All other nodes have room for their maximum number of entries.
 */

/** The layout of the nodes of a {@link CountedTree}. Immutable: it holds only the memory. */
final class TreeNodes {
    static final TreeNodes NONE = new TreeNodes(new Elements(MemorySegment.NULL));

    private static final int LEAF_MAX = 256;
    private static final int INNER_MAX = 64;

    private static final int WIDTH_AT = 2;
    private static final int TREE_SIZE_AT = 4;
    private static final int HEADER_BYTES = 8;
    private static final int ELEMENT_AT = Double.BYTES;
    private static final int CHILD_AT = ELEMENT_AT + Refs.BYTES;
    private static final int SIZE_AT = CHILD_AT + Refs.BYTES;
    private static final int LEAF_WIDTH = CHILD_AT;
    private static final int INNER_WIDTH = SIZE_AT + Integer.BYTES;

    private static final ValueLayout.OfShort SHORT = ValueLayout.JAVA_SHORT_UNALIGNED;
    private static final ValueLayout.OfInt INT = ValueLayout.JAVA_INT_UNALIGNED;
    private static final ValueLayout.OfDouble DOUBLE = ValueLayout.JAVA_DOUBLE_UNALIGNED;

    private final Elements elements;
    private final MemorySegment memory;

    TreeNodes(Elements elements) {
        this.elements = elements;
        memory = elements.memory();
    }

    /** Allocates an empty node of the full size. */
    long create(BlobSpace space, boolean leaf) {
        return leaf ? create(space, LEAF_WIDTH, LEAF_MAX) : create(space, INNER_WIDTH, INNER_MAX);
    }

    private long create(BlobSpace space, int width, int entries) {
        long node = space.allocate(bytes(width, entries));
        setCount(node, 0);
        memory.set(SHORT, Slabs.offset(node) + WIDTH_AT, (short) width);
        return node;
    }

    /** Replaces a root (0 = none) with a writable one that has room for an entry, or the full size. */
    long rootWithRoom(BlobSpace space, long root) {
        if (root == 0) {
            return create(space, LEAF_WIDTH, 1);
        }
        int count = count(root);
        return isLeaf(root) && count < LEAF_MAX && space.capacity(root) < bytes(LEAF_WIDTH, count + 1)
                ? space.reallocate(root, bytes(LEAF_WIDTH, Math.min(LEAF_MAX, count + count / 2 + 1)))
                : space.writable(root);
    }

    private static long bytes(int width, int entries) {
        return HEADER_BYTES + (long) entries * width;
    }

    // -- header -------------------------------------------------------------------------------------------------

    int count(long node) {
        return memory.get(SHORT, Slabs.offset(node));
    }

    void setCount(long node, int count) {
        memory.set(SHORT, Slabs.offset(node), (short) count);
    }

    private int width(long node) {
        return memory.get(SHORT, Slabs.offset(node) + WIDTH_AT);
    }

    boolean isLeaf(long node) {
        return width(node) == LEAF_WIDTH;
    }

    int max(long node) {
        return isLeaf(node) ? LEAF_MAX : INNER_MAX;
    }

    int treeSize(long root) {
        return memory.get(INT, Slabs.offset(root) + TREE_SIZE_AT);
    }

    void setTreeSize(long root, int size) {
        memory.set(INT, Slabs.offset(root) + TREE_SIZE_AT, size);
    }

    // -- entries ------------------------------------------------------------------------------------------------

    private static long entry(long node, int width, int i) {
        return Slabs.offset(node) + bytes(width, i);
    }

    double score(long node, int i) {
        return memory.get(DOUBLE, entry(node, width(node), i));
    }

    long ref(long node, int i) {
        return Refs.get(memory, entry(node, width(node), i) + ELEMENT_AT);
    }

    void setMember(long node, int i, double score, long ref) {
        long entry = entry(node, width(node), i);
        memory.set(DOUBLE, entry, score);
        Refs.set(memory, entry + ELEMENT_AT, ref);
    }

    /** Opens a gap of one entry; the node must have room for it. */
    void open(long node, int i) {
        copyRest(node, i, node, i + 1);
    }

    void remove(long node, int i) {
        copyRest(node, i + 1, node, i);
    }

    /** Appends the entries of {@code source} from an index on. */
    void append(long node, long source, int from) {
        copyRest(source, from, node, count(node));
    }

    private void copyRest(long source, int from, long target, int to) {
        int width = width(source);
        int rest = count(source) - from;
        MemorySegment.copy(memory, entry(source, width, from), memory, entry(target, width, to), (long) rest * width);
        setCount(target, to + rest);
    }

    /** Number of entries that are not after a member. */
    int notAfter(long node, double score, long ref) {
        int width = width(node);
        int low = 0;
        int high = count(node);
        while (low < high) {
            int middle = (low + high) >>> 1;
            long entry = entry(node, width, middle);
            double there = memory.get(DOUBLE, entry);
            if (there < score || (there == score && isNotAfter(Refs.get(memory, entry + ELEMENT_AT), ref))) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private boolean isNotAfter(long there, long ref) {
        return there == ref || elements.compare(there, ref) <= 0;
    }

    /** Number of entries with a lower score, or also an equal one. */
    int below(long node, double score, boolean orEqual) {
        int width = width(node);
        int low = 0;
        int high = count(node);
        while (low < high) {
            int middle = (low + high) >>> 1;
            double there = memory.get(DOUBLE, entry(node, width, middle));
            if (there < score || (orEqual && there == score)) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    // -- inner nodes --------------------------------------------------------------------------------------------

    long child(long node, int i) {
        return Refs.get(memory, entry(node, INNER_WIDTH, i) + CHILD_AT);
    }

    /** The number of members below a child. */
    int size(long node, int i) {
        return memory.get(INT, entry(node, INNER_WIDTH, i) + SIZE_AT);
    }

    /** Replaces a child with its copy. */
    void relink(long node, int i, long child) {
        Refs.set(memory, entry(node, INNER_WIDTH, i) + CHILD_AT, child);
    }

    void setChild(long node, int i, long child, int members) {
        long entry = entry(node, INNER_WIDTH, i);
        MemorySegment.copy(memory, Slabs.offset(child) + HEADER_BYTES, memory, entry, LEAF_WIDTH);
        relink(node, i, child);
        memory.set(INT, entry + SIZE_AT, members);
    }

    int members(long node) {
        return isLeaf(node) ? count(node) : membersBefore(node, count(node));
    }

    int membersBefore(long node, int child) {
        int sum = 0;
        for (int i = 0; i < child; i++) {
            sum += size(node, i);
        }
        return sum;
    }

    /** The index of the child that has the member with this rank below the node. */
    int childWith(long node, int rank) {
        int i = 0;
        for (int left = rank; left >= size(node, i); i++) {
            left -= size(node, i);
        }
        return i;
    }
}
