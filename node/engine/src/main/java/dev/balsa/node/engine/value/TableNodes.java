package dev.balsa.node.engine.value;

import dev.balsa.node.engine.memory.Refs;
import dev.balsa.node.engine.memory.Slabs;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;

/*
 *     leaf        | shape: 8 | count: 4 | ref: 5, hash: 4 | gap | ref, hash | ...             | ...  |
 *                                        <------------------- capacity ---------------------> tail
 *     directory   | shape: 8 | count: 4 | leaf: 5 | leaf: 5 | ...            2^depth places
 *
 *     shape       bits 0-7 depth, 8-35 length in entries (0 for a directory), 36-63 capacity
 *
 * The last eight bytes of an entry are its word: the hash and the upper part of the reference. It is 0 only in a gap,
 * so a probe needs one read. A leaf of depth d holds the hashes with one prefix of d bits, and fills 2^(depth - d)
 * adjacent places of the directory.
 */

/** The layout of the nodes of an {@link ExtendibleTable}. Hashes are unsigned. Stateless. */
final class TableNodes {
    static final int ENTRY_BYTES = Refs.BYTES + Integer.BYTES;

    private static final int COUNT_AT = 8;
    private static final int HEADER_BYTES = 12;
    private static final int LENGTH_SHIFT = 8;
    private static final int CAPACITY_SHIFT = 36;
    /** A leaf with so few entries has the capacity 0, which makes it a sorted array. */
    private static final int ARRAY_MAX = 8;
    /** Few linear searches among random hashes are longer. */
    private static final int PROBES_MAX = 16;

    private static final ValueLayout.OfInt INT = ValueLayout.JAVA_INT_UNALIGNED;
    private static final ValueLayout.OfLong LONG = ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);

    private TableNodes() {}

    static long shape(MemorySegment memory, long node) {
        return memory.get(LONG, Slabs.offset(node));
    }

    static int depth(long shape) {
        return (int) shape & 0xff;
    }

    static int length(long shape) {
        return (int) ((shape & ((1L << CAPACITY_SHIFT) - 1)) >>> LENGTH_SHIFT);
    }

    static int capacity(long shape) {
        return (int) (shape >>> CAPACITY_SHIFT);
    }

    static boolean isDirectory(long shape) {
        return length(shape) == 0;
    }

    /** The number of entries in or below a node. */
    static int count(MemorySegment memory, long node) {
        return memory.get(INT, Slabs.offset(node) + COUNT_AT);
    }

    /** Returns the new count. */
    static int addToCount(BlobSpace space, long node, int more) {
        MemorySegment memory = space.memory();
        space.editing(node, Slabs.offset(node) + COUNT_AT, Integer.BYTES);
        int count = count(memory, node) + more;
        memory.set(INT, Slabs.offset(node) + COUNT_AT, count);
        return count;
    }

    /** The number of hashes that a leaf of this depth covers. */
    static long range(int depth) {
        return ExtendibleTable.END >>> depth;
    }

    /** The lowest hash of the leaf of this depth that covers {@code hash}. */
    static long rangeStart(int depth, long hash) {
        return hash & -range(depth);
    }

    static long rangeEnd(int depth, long hash) {
        return rangeStart(depth, hash) + range(depth);
    }

    private static long create(BlobSpace space, long bytes, long shape, int count) {
        long node = space.allocate(bytes);
        space.memory().set(LONG, Slabs.offset(node), shape);
        space.memory().set(INT, Slabs.offset(node) + COUNT_AT, count);
        return node;
    }

    // -- directories --------------------------------------------------------------------------------------------

    /** The caller fills the places. */
    static long newDirectory(BlobSpace space, int depth, int count) {
        return create(space, HEADER_BYTES + ((long) Refs.BYTES << depth), depth, count);
    }

    /** The offset of the reference to the leaf that covers a hash. */
    static long place(long directory, int depth, long hash) {
        return Slabs.offset(directory) + HEADER_BYTES + (hash >>> (Integer.SIZE - depth)) * Refs.BYTES;
    }

    /** The leaf that covers a hash, in a table that is not empty. */
    static long leaf(MemorySegment memory, long root, long hash) {
        long shape = shape(memory, root);
        return isDirectory(shape) ? Refs.get(memory, place(root, depth(shape), hash)) : root;
    }

    // -- leaves -------------------------------------------------------------------------------------------------

    /** The index at which the search for a hash begins. No entry precedes its home. */
    static int home(long shape, long hash) {
        return (int) ((((hash << depth(shape)) & 0xffff_ffffL) * capacity(shape)) >>> Integer.SIZE);
    }

    /**
     * Returns the first index from a hash's home on that is a gap or has no lower hash, or the length. Names that are
     * added in hash order, as from a snapshot, form one long run, which a binary search skips.
     */
    static int seek(MemorySegment memory, long leaf, long shape, long hash) {
        int low = home(shape, hash);
        int high = length(shape);
        for (int end = Math.min(high, low + PROBES_MAX); low < end; low++) {
            if (!precedes(word(memory, entry(leaf, low)), hash)) {
                return low;
            }
        }
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (precedes(word(memory, entry(leaf, middle)), hash)) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private static boolean precedes(long word, long hash) {
        return word != 0 && hash(word) < hash;
    }

    /** The offset of an entry. */
    static long entry(long leaf, int index) {
        return Slabs.offset(leaf) + HEADER_BYTES + (long) index * ENTRY_BYTES;
    }

    static long word(MemorySegment memory, long entry) {
        return memory.get(LONG, entry + 1);
    }

    static long hash(long word) {
        return word >>> Integer.SIZE;
    }

    static void setEntry(MemorySegment memory, long entry, long hash, long ref) {
        memory.set(ValueLayout.JAVA_BYTE, entry, (byte) ref);
        memory.set(LONG, entry + 1, hash << Integer.SIZE | ref >>> Byte.SIZE);
    }

    /**
     * Builds a leaf from sorted entries, placing each at its home or directly after the previous one. The leaf has room
     * for one more entry with any hash.
     */
    static long newLeaf(BlobSpace space, int depth, long[] hashes, long[] refs, int count) {
        int length = roundedLength(count < ARRAY_MAX ? count + count / 2 + 1 : count + count / 2 + 2);
        int capacity = count < ARRAY_MAX ? 0 : length - 2 - length / 32;
        long shape = (long) capacity << CAPACITY_SHIFT | depth;
        int end = 0;
        for (int i = 0; i < count; i++) {
            end = Math.max(end, home(shape, hashes[i])) + 1;
        }
        if (end >= length) {
            // Equal hashes lengthen only the tail.
            length = roundedLength(end + (end - capacity) / 4 + 2);
        }
        long bytes = (long) length * ENTRY_BYTES;
        long leaf = create(space, HEADER_BYTES + bytes, shape | (long) length << LENGTH_SHIFT, count);
        MemorySegment memory = space.memory();
        memory.asSlice(entry(leaf, 0), bytes).fill((byte) 0);
        int index = -1;
        for (int i = 0; i < count; i++) {
            index = Math.max(index + 1, home(shape, hashes[i]));
            setEntry(memory, entry(leaf, index), hashes[i], refs[i]);
        }
        return leaf;
    }

    /** Rounds the length of a leaf up, so that it fills its blob. */
    private static int roundedLength(int length) {
        return (int) ((Slabs.capacityFor(HEADER_BYTES + (long) length * ENTRY_BYTES) - HEADER_BYTES) / ENTRY_BYTES);
    }
}
