package dev.balsa.node.engine;

import dev.balsa.node.engine.value.LargeValue;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Objects;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the {@link ByteCount}s of the databases in step with the {@link ValueObjects}. A write only marks its value,
 * which is measured when a count is needed. Owned by the engine thread.
 */
final class ObjectSizes {
    /** Bounds the work of one {@link #measure}. */
    private static final int MARKED_MAX = 256;

    private final IntFunction<LargeValue> values;
    private final IntList marked = new IntList();
    private final BitSet isMarked = new BitSet();
    // By ID.
    private long[] counted = {};
    private long[] countedCold = {};
    private @Nullable ByteCount[] owners = {};

    ObjectSizes(IntFunction<LargeValue> values) {
        this.values = values;
    }

    void added(int id, ByteCount owner) {
        if (id >= counted.length) {
            counted = Arrays.copyOf(counted, id + id / 2 + 16);
            countedCold = Arrays.copyOf(countedCold, counted.length);
            owners = Arrays.copyOf(owners, counted.length);
        }
        owners[id] = owner;
        changing(id);
    }

    /** Called before a value is changed. */
    void changing(int id) {
        if (!isMarked.get(id)) {
            if (marked.size() == MARKED_MAX) {
                measure();
            }
            isMarked.set(id);
            marked.add(id);
        }
    }

    void removed(int id) {
        count(id, Objects.requireNonNull(owners[id]), 0, 0);
        owners[id] = null;
    }

    /** Brings all counts up to date. */
    void measure() {
        while (marked.size() > 0) {
            int id = marked.removeLast();
            isMarked.clear(id);
            ByteCount owner = owners[id];
            if (owner != null) {
                LargeValue value = values.apply(id);
                count(id, owner, value.memoryBytes(), value.coldBytes());
            }
        }
    }

    private void count(int id, ByteCount owner, long bytes, long coldBytes) {
        owner.bytes += bytes - counted[id];
        owner.coldBytes += coldBytes - countedCold[id];
        counted[id] = bytes;
        countedCold[id] = coldBytes;
    }
}
