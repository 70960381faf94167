package dev.balsa.node.engine;

import dev.balsa.node.engine.memory.RefStack;
import dev.balsa.node.engine.memory.Slabs;
import dev.balsa.node.engine.value.LargeSortedSet;
import dev.balsa.node.engine.value.LargeValue;
import dev.balsa.node.engine.value.TableValue;
import dev.balsa.node.engine.value.ValueSpace;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/** The unreachable structures that are waiting to be freed incrementally. Owned by the engine thread. */
final class DroppedQueue {
    private final Slabs slabs;
    private final ValueSpace space;
    private final ArrayDeque<Dropped> structures = new ArrayDeque<>();
    /** The roots of {@link TableValue}s in pairs, because there may be too many to have an object each. */
    private final RefStack roots;

    private @Nullable Dropped current;
    private long estimatedBytes;
    private long heapBytes;

    DroppedQueue(Slabs slabs, ValueSpace space) {
        this.slabs = slabs;
        this.space = space;
        roots = new RefStack(slabs);
    }

    /** @param bytes an estimate of the memory that the structure occupies */
    void add(Dropped structure, long bytes) {
        estimatedBytes += bytes;
        heapBytes += structure.bytes();
        structures.add(structure);
    }

    void add(LargeValue value, long bytes) {
        if (value instanceof TableValue tables && !value.isHeld()) {
            estimatedBytes += bytes;
            roots.push(tables.tree().root());
            roots.push(tables.table().root());
        } else {
            add(new DroppedValue(value), bytes);
        }
    }

    /** Empties a queue of which nothing has been freed. */
    void transferTo(DroppedQueue other) {
        while (!roots.isEmpty()) {
            long table = roots.pop();
            other.roots.push(roots.pop());
            other.roots.push(table);
        }
        while (!structures.isEmpty()) {
            other.add(structures.removeFirst(), 0);
        }
        other.estimatedBytes += estimatedBytes;
        forget();
    }

    /** Empties the queue without freeing its content. */
    void forget() {
        while (!roots.isEmpty()) {
            long _ = roots.pop();
        }
        structures.clear();
        estimatedBytes = 0;
        heapBytes = 0;
    }

    boolean isEmpty() {
        return current == null && roots.isEmpty() && structures.isEmpty();
    }

    long estimatedBytes() {
        return estimatedBytes;
    }

    /** The exact size of the structures outside the slabs. */
    long heapBytes() {
        return heapBytes;
    }

    /** Frees about {@code limit} blobs. */
    void free(int limit) {
        long before = slabs.usedBytes();
        for (int left = limit; left > 0 && !isEmpty(); ) {
            if (current == null && !roots.isEmpty()) {
                // All types are freed alike.
                current = new DroppedValue(new LargeSortedSet(space, roots.pop(), roots.pop()));
            }
            Dropped next = current == null ? structures.getFirst() : current;
            left -= next.free(left);
            if (next.isEmpty()) {
                heapBytes -= current == null ? structures.removeFirst().bytes() : 0;
                current = null;
            }
        }
        estimatedBytes = isEmpty() ? 0 : Math.max(0, estimatedBytes - (before - slabs.usedBytes()));
    }
}
