package dev.balsa.node.engine;

import dev.balsa.node.engine.value.LargeValue;
import dev.balsa.node.engine.value.ValueSpace;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/*
 * The problem: a key's blob is off the heap and cannot refer to an object. The blob therefore stores an ID, which this
 * table maps to the object. A snapshot preserves the table at the cost of copying one array of chunks.
 *
 *     chunks   [ . ][ . ][ . ]      each has 1,024 values and the epoch in which it was last copied
 *                |
 *              values               ID = chunk * 1024 + index; free IDs are kept on a stack
 *
 *     get O(1), add O(1), view O(chunks)
 */

/** The values with roots on the heap, by ID. Owned by the engine thread; a view's reader reads its chunks. */
final class ValueObjects {
    private static final int SHIFT = 10;
    private static final int CHUNK = 1 << SHIFT;
    private static final long CHUNK_BYTES = 16 + 4L * CHUNK;

    private final ValueSpace space;
    private @Nullable LargeValue[][] chunks = new LargeValue[0][];
    private long[] epochs = new long[0];
    private IntList free = new IntList();
    private int top;

    /** The roots that an open savepoint may have to restore, in the order in which they were replaced or removed. */
    private final List<Replaced> replaced = new ArrayList<>();

    private record Replaced(int id, LargeValue root, boolean removed) {}

    ValueObjects(ValueSpace space) {
        this.space = space;
    }

    /** Returns a point-in-time view of the table. */
    IntFunction<LargeValue> view() {
        @Nullable LargeValue[][] then = chunks.clone();
        return id -> present(then[id >>> SHIFT][id & (CHUNK - 1)], id);
    }

    LargeValue get(int id) {
        return present(chunks[id >>> SHIFT][id & (CHUNK - 1)], id);
    }

    /** Returns the value for writing, after replacing its root if a view still needs the old one. */
    LargeValue forWrite(int id) {
        LargeValue value = get(id);
        if (space.mustCopy(value.epoch())) {
            boolean _ = tryKeep(id, value, false);
            value = value.fork();
            set(id, value);
        }
        return value;
    }

    /** Preserves the current value for a slow reader, until {@link Held#close}. */
    Held hold(int id) {
        LargeValue value = get(id);
        LargeValue retained = value.held();
        set(id, retained);
        return retained::released;
    }

    int add(LargeValue value) {
        int id = free.size() > 0 ? free.removeLast() : top++;
        if (id >>> SHIFT == chunks.length) {
            int length = Math.max(4, chunks.length * 2);
            int before = chunks.length;
            chunks = Arrays.copyOf(chunks, length);
            epochs = Arrays.copyOf(epochs, length);
            for (int i = before; i < length; i++) {
                chunks[i] = new LargeValue[i == before ? CHUNK : 0];
            }
        }
        int chunk = id >>> SHIFT;
        if (chunks[chunk].length == 0) {
            chunks[chunk] = new LargeValue[CHUNK];
            epochs[chunk] = space.epoch();
        }
        set(id, value);
        return id;
    }

    /** Removes a value; its ID may be reused. */
    LargeValue remove(int id) {
        LargeValue value = get(id);
        if (tryKeep(id, value, true)) {
            set(id, null);
        } else {
            freeId(id);
        }
        return value;
    }

    private void freeId(int id) {
        if (free.size() + 1 == top) {
            // This was the last value, and an empty keyspace must hold no memory. A view has its own chunk array.
            chunks = new LargeValue[0][];
            epochs = new long[0];
            free = new IntList();
            top = 0;
        } else {
            set(id, null);
            free.add(id);
        }
    }

    private boolean tryKeep(int id, LargeValue root, boolean removed) {
        return space.undo().isRecording() && !space.undo().isNew(root) && replaced.add(new Replaced(id, root, removed));
    }

    /** Frees the IDs of the values that were removed under the savepoint. */
    void release() {
        while (!replaced.isEmpty()) {
            Replaced last = replaced.removeLast();
            if (last.removed) {
                freeId(last.id);
            }
        }
    }

    /** Restores the roots of the values that are older than the savepoint. */
    void rollBack() {
        while (!replaced.isEmpty()) {
            Replaced last = replaced.removeLast();
            set(last.id, last.root);
        }
    }

    boolean isEmpty() {
        return top == 0;
    }

    long usedBytes() {
        return (long) (top + CHUNK - 1) / CHUNK * CHUNK_BYTES;
    }

    private void set(int id, @Nullable LargeValue value) {
        int chunk = id >>> SHIFT;
        if (space.isViewed(epochs[chunk])) {
            chunks[chunk] = chunks[chunk].clone();
            epochs[chunk] = space.epoch();
        }
        chunks[chunk][id & (CHUNK - 1)] = value;
    }

    private static LargeValue present(@Nullable LargeValue value, int id) {
        if (value == null) {
            throw new IllegalStateException("No large value has number " + id);
        }
        return value;
    }
}
