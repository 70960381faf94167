package dev.balsa.node.type.array;

import dev.balsa.node.engine.module.ModuleView;
import dev.balsa.node.engine.value.IdMap;
import dev.balsa.node.engine.value.StringView;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import org.jspecify.annotations.Nullable;

/**
 * Moves over the elements of a packed or large array, which must not change meanwhile. A method that returns false
 * leaves no current element. Owned by one thread.
 */
public final class ArrayReader {
    private final @Nullable IdMap leaves;
    private final long packedAt;
    private final int packedBytes;
    private final long size;
    private final long cursor;
    private final LeafReader leaf;
    private final StringView value;
    private long place;

    /** @param view null for a missing key, which is read as an array without elements */
    public ArrayReader(@Nullable ModuleView view) {
        MemorySegment memory = view == null ? MemorySegment.NULL : view.memory();
        leaf = new LeafReader(memory);
        value = new StringView(memory);
        boolean isPacked = view != null && view.large() == null;
        packedAt = view == null ? 0 : view.offset() + LargeArray.PACKED_HEAD_BYTES;
        packedBytes = view == null ? 0 : view.length() - LargeArray.PACKED_HEAD_BYTES;
        if (view != null && view.large() instanceof LargeArray large) {
            leaves = large.leaves;
            size = large.size();
            cursor = large.cursor();
        } else {
            leaves = null;
            size = isPacked ? memory.get(ValueLayout.JAVA_BYTE, packedAt - 1) : 0;
            cursor =
                    isPacked ? memory.get(ValueLayout.JAVA_LONG_UNALIGNED, packedAt - LargeArray.PACKED_HEAD_BYTES) : 0;
        }
    }

    /** The number of elements. */
    public long size() {
        return size;
    }

    /** The index at which ARINSERT continues. */
    public long cursor() {
        return cursor;
    }

    /** Returns the highest index plus one, or 0. This moves the reader. */
    public long length() {
        return floor(LargeArray.INDEX_MAX) ? index() + 1 : 0;
    }

    public long index() {
        return leaf.index;
    }

    /** The view is reused. */
    public StringView value() {
        return leaf.value(value);
    }

    /** Moves to the element at an index. */
    public boolean find(long index) {
        return ceiling(index) && index() == index;
    }

    /** Moves to the first element at or after an index. */
    public boolean ceiling(long index) {
        place = leaves == null ? 0 : leaves.floor(index, 0);
        if (leaves != null && place == IdMap.NONE) {
            place = leaves.first();
        }
        return open() && (leaf.skipTo(index) || nextLeaf());
    }

    /** Moves to the last element at or before an index. */
    public boolean floor(long index) {
        place = leaves == null ? 0 : leaves.floor(index, 0);
        while (open()) {
            long found = -1;
            while (leaf.next() && Long.compareUnsigned(leaf.index, index) <= 0) {
                found = leaf.index;
            }
            if (found != -1) {
                return open() && leaf.skipTo(found);
            }
            place = leaves == null ? IdMap.NONE : leaves.previous(place);
        }
        return false;
    }

    public boolean next() {
        return leaf.next() || nextLeaf();
    }

    public boolean previous() {
        return index() != 0 && floor(index() - 1);
    }

    private boolean nextLeaf() {
        if (leaves == null) {
            return false;
        }
        place = leaves.next(place);
        return open() && leaf.next();
    }

    private boolean open() {
        if (place == IdMap.NONE) {
            return false;
        } else if (leaves == null) {
            var _ = leaf.open(packedAt, packedBytes);
        } else {
            long found = leaves.get(place, 0);
            var _ = leaf.open(LargeArray.offset(found), LargeArray.length(found));
        }
        return true;
    }
}
