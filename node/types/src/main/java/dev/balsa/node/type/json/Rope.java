package dev.balsa.node.type.json;

import dev.balsa.node.engine.memory.Refs;
import dev.balsa.node.engine.value.ValueSpace;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;
import java.util.function.LongConsumer;
import java.util.function.LongUnaryOperator;

/*
 * A string, array or object of more than 8 KiB is a counted B+tree whose nodes are blocks outside the heap:
 *
 *     inner node   -length count | child count | child count | ...     at most 64 children
 *     leaf          length count | entry entry entry ...               at most 2 KiB, or a single entry
 *
 * The entry of an array is a packed element, and that of a string is a packed chunk. The entry of an object is a name,
 * a serial number and a value. These entries are sorted by name, and the numbers restore the order of insertion.
 *
 * A change writes a new leaf and a new path to the root (path copying), so a snapshot needs only the old root.
 * Without a snapshot, an entry is replaced in place if its leaf has room.
 */

/** Reads the trees of large values; {@link RopeWriter} changes them. Stateless. */
final class Rope {
    /** The size above which a value becomes a rope. */
    static final int PACKED_MAX_BYTES = 8 << 10;

    static final int MEMBER_WIDTH = 3;
    static final int HEADER_BYTES = 8;

    private static final int COUNT_BITS = Long.SIZE - Refs.BITS;
    private static final int COUNT_MAX = (1 << COUNT_BITS) - 1;

    /** @param first the position of the leaf's first entry */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Leaf(long node, byte[] bytes, int first) {}

    /** @param at the offset of an entry in the bytes of its leaf */
    record Place(Leaf leaf, int at) {}

    private Rope() {}

    private static int length(MemorySegment memory, long node) {
        return memory.get(ValueLayout.JAVA_INT, ValueSpace.offset(node));
    }

    static boolean isLeaf(MemorySegment memory, long node) {
        return length(memory, node) > 0;
    }

    /** Returns the number of entries below a node. */
    static int count(MemorySegment memory, long node) {
        return memory.get(ValueLayout.JAVA_INT, ValueSpace.offset(node) + Integer.BYTES);
    }

    static byte[] entries(MemorySegment memory, long leaf) {
        return entries(memory, leaf, length(memory, leaf));
    }

    private static byte[] entries(MemorySegment memory, long leaf, int length) {
        byte[] bytes = new byte[length];
        MemorySegment.copy(memory, ValueLayout.JAVA_BYTE, ValueSpace.offset(leaf) + HEADER_BYTES, bytes, 0, length);
        return bytes;
    }

    /** Returns the children of an inner node, each as a {@link #child}. */
    static long[] children(MemorySegment memory, long node) {
        long[] children = new long[-length(memory, node)];
        MemorySegment.copy(
                memory, ValueLayout.JAVA_LONG, ValueSpace.offset(node) + HEADER_BYTES, children, 0, children.length);
        return children;
    }

    private static long childAt(MemorySegment memory, long node, int index) {
        return memory.get(
                ValueLayout.JAVA_LONG_UNALIGNED, ValueSpace.offset(node) + HEADER_BYTES + (long) index * Long.BYTES);
    }

    /** Combines a node and the number of its entries. A number that does not fit is read from the node. */
    static long child(long node, int count) {
        return node << COUNT_BITS | Math.min(count, COUNT_MAX);
    }

    static long nodeOf(long child) {
        return child >>> COUNT_BITS;
    }

    static int countOf(MemorySegment memory, long child) {
        int count = (int) child & COUNT_MAX;
        return count < COUNT_MAX ? count : count(memory, nodeOf(child));
    }

    static Leaf leafAt(MemorySegment memory, long root, int position) {
        long node = root;
        int first = 0;
        while (!isLeaf(memory, node)) {
            long child = childAt(memory, node, 0);
            for (int index = 1; first + countOf(memory, child) <= position; index++) {
                first += countOf(memory, child);
                child = childAt(memory, node, index);
            }
            node = nodeOf(child);
        }
        return new Leaf(node, entries(memory, node), first);
    }

    /** Returns the leaf of an object in which a name is or belongs. */
    static Leaf leafOf(MemorySegment memory, long root, JsonValue name) {
        long node = root;
        int first = 0;
        while (!isLeaf(memory, node)) {
            int low = 0;
            for (int high = -length(memory, node) - 1; low < high; ) {
                int middle = (low + high + 1) >>> 1;
                if (beginsAfter(memory, nodeOf(childAt(memory, node, middle)), name)) {
                    high = middle - 1;
                } else {
                    low = middle;
                }
            }
            for (int i = 0; i < low; i++) {
                first += countOf(memory, childAt(memory, node, i));
            }
            node = nodeOf(childAt(memory, node, low));
        }
        return new Leaf(node, entries(memory, node), first);
    }

    private static boolean beginsAfter(MemorySegment memory, long node, JsonValue name) {
        long leaf = node;
        while (!isLeaf(memory, leaf)) {
            leaf = nodeOf(childAt(memory, leaf, 0));
        }
        // One byte more than the name has decides the order.
        int needed = Tag.WIDE_HEADER_BYTES + name.size() + 1;
        byte[] head = entries(memory, leaf, Math.min(length(memory, leaf), needed));
        return Arrays.compareUnsigned(
                        head,
                        Tag.body(head, 0),
                        Math.min(Tag.end(head, 0), head.length),
                        name.bytes(),
                        Tag.body(name.bytes(), name.at()),
                        name.end())
                > 0;
    }

    /** Visits the nodes directly below a node: its children, or the roots of the ropes in its entries. */
    static void forEachBelow(MemorySegment memory, long node, LongConsumer visitor) {
        replaceEachBelow(memory, node, child -> {
            visitor.accept(child);
            return child;
        });
    }

    /** As {@link #forEachBelow}. If the visitor returns a copy of a node, that is linked in place. */
    static void replaceEachBelow(MemorySegment memory, long node, LongUnaryOperator visitor) {
        long body = ValueSpace.offset(node) + HEADER_BYTES;
        if (isLeaf(memory, node)) {
            byte[] bytes = entries(memory, node);
            for (int at = 0; at < bytes.length; at = Tag.end(bytes, at)) {
                long root = Tag.isRope(bytes[at] & 0xff) ? (long) Tag.LONG.get(bytes, at + 1) : 0;
                long copy = root == 0 ? 0 : visitor.applyAsLong(root);
                if (copy != root) {
                    Refs.set(memory, body + at + 1, copy);
                }
            }
            return;
        }
        long[] children = children(memory, node);
        for (int i = 0; i < children.length; i++) {
            long copy = visitor.applyAsLong(nodeOf(children[i]));
            if (copy != nodeOf(children[i])) {
                memory.set(ValueLayout.JAVA_LONG, body + (long) i * Long.BYTES, child(copy, count(memory, copy)));
            }
        }
    }
}
