package dev.balsa.node.type.array;

import dev.balsa.node.engine.memory.Refs;
import dev.balsa.node.engine.memory.Relocator;
import dev.balsa.node.engine.memory.Slabs;
import dev.balsa.node.engine.module.ModuleType;
import dev.balsa.node.engine.module.ModuleValue;
import dev.balsa.node.engine.module.ModuleView;
import dev.balsa.node.engine.value.Decimal;
import dev.balsa.node.engine.value.IdMap;
import dev.balsa.node.engine.value.LargeValue;
import dev.balsa.node.engine.value.StringView;
import dev.balsa.node.engine.value.ValueSpace;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import org.jspecify.annotations.Nullable;

/*
 *     leaves   | bound, leaf | bound, leaf | ...      an IdMap; a leaf has the indexes from its bound to the next one
 *                        |
 *                      count: 8 bits, length: 16 bits, reference: 40 bits
 *
 * A change rewrites one leaf, which is replaced if a snapshot or a slow reader needs the old one. A leaf is split when
 * it overflows, and removed when it is empty.
 *
 * An array with one leaf and without long strings is packed into its key's block:
 *
 *     cursor: 8 bytes    count: 1 byte    leaf
 */
/** An array that can be changed. Owned by the engine thread; a snapshot reads the root from which it was forked. */
public final class LargeArray extends ModuleValue {
    /** The highest index. The cursor can be one higher. */
    public static final long INDEX_MAX = -2;

    static final int PACKED_HEAD_BYTES = Long.BYTES + 1;

    private static final int HEAP_BYTES = 112;
    private static final int LENGTH_BITS = 16;

    final IdMap leaves;
    private long size;
    private long cursor;
    private long blobBytes;
    private long freedUpTo;

    public LargeArray(ModuleType type, ValueSpace space) {
        this(type, space, new IdMap(space, 1));
        space.heapChanged(HEAP_BYTES);
    }

    private LargeArray(ModuleType type, ValueSpace space, IdMap leaves) {
        super(type, space);
        this.leaves = leaves;
    }

    /** Returns a copy of a packed array. */
    public static LargeArray unpack(ModuleView packed, ValueSpace space) {
        LargeArray array = new LargeArray(packed.type(), space);
        ArrayReader reader = new ArrayReader(packed);
        array.size = reader.size();
        array.cursor = reader.cursor();
        byte[] bytes = packed.bytes();
        array.store(array.leaves.insert(0, 0), bytes, PACKED_HEAD_BYTES, bytes.length, array.size);
        return array;
    }

    @Override
    public byte @Nullable [] packed() {
        if (leaves.size() != 1) {
            return null;
        }
        long leaf = leaves.get(leaves.first(), 0);
        for (LeafReader reader = open(leaf); reader.next(); ) {
            if (reader.external() != 0) {
                return null;
            }
        }
        byte[] bytes = new byte[PACKED_HEAD_BYTES + length(leaf)];
        MemorySegment.ofArray(bytes).set(ValueLayout.JAVA_LONG_UNALIGNED, 0, cursor);
        bytes[Long.BYTES] = (byte) size;
        MemorySegment.copy(space.memory(), ValueLayout.JAVA_BYTE, offset(leaf), bytes, PACKED_HEAD_BYTES, length(leaf));
        return bytes;
    }

    @Override
    public long size() {
        return size;
    }

    /** The index at which ARINSERT continues. */
    public long cursor() {
        return cursor;
    }

    public void cursor(long next) {
        cursor = next;
    }

    // -- elements ---------------------------------------------------------------------------------------------------

    /** Sets an element. Returns true if its position was empty. */
    public boolean set(long index, byte[] value, int offset, int length) {
        return Decimal.isCanonical(value, offset, length)
                ? set(index, null, Decimal.parse(value, offset, length), 0)
                : set(index, MemorySegment.ofArray(value), offset, length);
    }

    /** Sets an element to that of another array. */
    public void set(long index, StringView value) {
        boolean _ = value.isNumber()
                ? set(index, null, value.number(), 0)
                : set(index, value.memory(), value.offset(), value.length());
    }

    /** @param string null if {@code offsetOrInteger} is the value */
    private boolean set(long index, @Nullable MemorySegment string, long offsetOrInteger, int length) {
        long place = leaves.floor(index, 0);
        place = place == IdMap.NONE ? leaves.insert(0, 0) : place;
        long leaf = leaves.get(place, 0);
        LeafReader old = open(leaf);
        boolean hasTail = old.skipTo(index);
        boolean isNew = !hasTail || old.index != index;
        if (!hasTail && count(leaf) == LeafReader.ELEMENTS_MAX) {
            // Arrays grow at their end, so the full leaf is not split.
            place = leaves.insert(old.base, 0);
            leaf = 0;
            old = open(leaf);
            hasTail = old.next();
        }
        LeafWriter changed = new LeafWriter(length(leaf));
        changed.head(offset(leaf), old);
        if (string == null) {
            changed.integer(index, offsetOrInteger);
        } else if (length <= LeafReader.INLINE_MAX_BYTES) {
            changed.string(index, string, offsetOrInteger, length);
        } else {
            long ref = allocate(length);
            MemorySegment.copy(string, offsetOrInteger, space.memory(), ValueSpace.offset(ref), length);
            changed.external(index, ref, length);
        }
        if (!isNew) {
            release(old.external());
            hasTail = old.next();
        }
        if (hasTail) {
            changed.tail(old);
        }
        size += isNew ? 1 : 0;
        store(place, changed.bytes, 0, changed.length, count(leaf) + (isNew ? 1 : 0));
        splitIfOverfull(place);
        return isNew;
    }

    private void splitIfOverfull(long place) {
        long leaf = leaves.get(place, 0);
        if (count(leaf) <= LeafReader.ELEMENTS_MAX) {
            return;
        }
        int kept = count(leaf) / 2;
        LeafReader old = open(leaf);
        for (int i = 0; i <= kept; i++) {
            boolean _ = old.next();
        }
        LeafWriter lower = new LeafWriter(length(leaf));
        LeafWriter upper = new LeafWriter(length(leaf));
        lower.head(offset(leaf), old);
        upper.tail(old);
        store(place, lower.bytes, 0, lower.length, kept);
        store(leaves.insert(old.index, 0), upper.bytes, 0, upper.length, count(leaf) - kept);
    }

    /** Removes the elements from one index to another, inclusive, and returns their number. */
    public long remove(long from, long to) {
        long before = size;
        long place = leaves.floor(from, 0);
        place = place == IdMap.NONE ? leaves.first() : place;
        while (place != IdMap.NONE && Long.compareUnsigned(leaves.ms(place), to) <= 0) {
            long bound = leaves.ms(place);
            removeInLeaf(place, from, to);
            place = leaves.ceiling(bound, 1);
        }
        return before - size;
    }

    private void removeInLeaf(long place, long from, long to) {
        long leaf = leaves.get(place, 0);
        LeafReader old = open(leaf);
        boolean hasTail = old.skipTo(from);
        LeafWriter changed = new LeafWriter(length(leaf));
        changed.head(offset(leaf), old);
        int removed = 0;
        for (; hasTail && Long.compareUnsigned(old.index, to) <= 0; hasTail = old.next()) {
            release(old.external());
            removed++;
        }
        if (hasTail) {
            changed.tail(old);
        }
        size -= removed;
        if (removed == count(leaf)) {
            release(ref(leaf));
            leaves.remove(place);
        } else if (removed > 0) {
            store(place, changed.bytes, 0, changed.length, count(leaf) - removed);
        }
    }

    // -- leaves -----------------------------------------------------------------------------------------------------

    private static long ref(long leaf) {
        return leaf & ((1L << Refs.BITS) - 1);
    }

    /** A new leaf is 0 until it is stored. */
    static long offset(long leaf) {
        return leaf == 0 ? 0 : ValueSpace.offset(ref(leaf));
    }

    static int length(long leaf) {
        return (int) (leaf >>> Refs.BITS) & ((1 << LENGTH_BITS) - 1);
    }

    private static int count(long leaf) {
        return (int) (leaf >>> (Refs.BITS + LENGTH_BITS));
    }

    private LeafReader open(long leaf) {
        return new LeafReader(space.memory()).open(offset(leaf), length(leaf));
    }

    private void store(long place, byte[] bytes, int from, int to, long count) {
        long ref = ref(leaves.get(place, 0));
        long length = (long) to - from;
        if (ref == 0 || !space.changeable(ref) || space.capacity(ref) != Slabs.capacityFor(length)) {
            long old = ref;
            ref = allocate(length);
            release(old);
        }
        MemorySegment.copy(bytes, from, space.memory(), ValueLayout.JAVA_BYTE, ValueSpace.offset(ref), to - from);
        leaves.set(place, 0, (count << LENGTH_BITS | length) << Refs.BITS | ref);
    }

    private long allocate(long bytes) {
        long ref = space.allocate(bytes);
        blobBytes += space.capacity(ref);
        return ref;
    }

    private void release(long ref) {
        if (ref != 0) {
            blobBytes -= space.capacity(ref);
            space.free(ref);
        }
    }

    // -- the whole value --------------------------------------------------------------------------------------------

    @Override
    protected LargeValue fork(ValueSpace to) {
        LargeArray twin = new LargeArray(type(), to, leaves.fork(to));
        twin.size = size;
        twin.cursor = cursor;
        twin.blobBytes = blobBytes;
        return twin;
    }

    @Override
    public LargeValue copy() {
        LargeArray twin = new LargeArray(type(), space.whole());
        ArrayReader reader = new ArrayReader(view());
        for (boolean more = reader.ceiling(0); more; more = reader.next()) {
            twin.set(reader.index(), reader.value());
        }
        twin.cursor = cursor;
        return twin;
    }

    @Override
    public int free(int limit) {
        int work = 0;
        for (; work < limit && size > 0; freedUpTo = leaves.next(freedUpTo)) {
            long leaf = leaves.get(freedUpTo, 0);
            for (LeafReader reader = open(leaf); reader.next(); ) {
                release(reader.external());
            }
            release(ref(leaf));
            size -= count(leaf);
            work += count(leaf);
        }
        if (size == 0) {
            freedUpTo = IdMap.NONE;
            leaves.release();
            space.heapChanged(-HEAP_BYTES);
        }
        return work;
    }

    @Override
    public boolean isFreed() {
        return freedUpTo == IdMap.NONE;
    }

    @Override
    public long compact(long position, Relocator relocator) {
        long place = leaves.resume(position);
        for (; place != IdMap.NONE && relocator.hasBudget(); place = leaves.next(place)) {
            leaves.relocate(place, relocator);
            long leaf = leaves.get(place, 0);
            for (LeafReader reader = open(leaf); reader.next(); ) {
                if (reader.external() != 0) {
                    Refs.set(space.memory(), reader.body, relocator.move(reader.external()));
                }
            }
            leaves.set(place, 0, leaf - ref(leaf) + relocator.move(ref(leaf)));
        }
        return place == IdMap.NONE ? COMPACTED : place;
    }

    @Override
    public long memoryBytes() {
        return HEAP_BYTES + leaves.memoryBytes() + blobBytes;
    }
}
