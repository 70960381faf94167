package dev.balsa.node.search;

import dev.balsa.node.engine.Keyspace;
import dev.balsa.proto.search.HeapBudget;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The keys of an index as they were when its paused searches began. A key is copied before its first change (copy on
 * write). Owned by the engine thread.
 */
final class Pin {
    private final Keyspace keyspace;
    private final long millis;
    private final Source.Paths paths = new Source.Paths();
    private final Map<String, Source> copies = new LinkedHashMap<>();
    private long heapBytes;

    Pin(Keyspace keyspace) {
        this.keyspace = keyspace;
        this.millis = keyspace.nowMillis();
    }

    /** Returns the time by which a search judges expiry. */
    long millis() {
        return millis;
    }

    /** Copies a key, unless it has a copy. */
    void preserve(String key, Function<Source.Paths, @Nullable Source> open) {
        var _ = copies.computeIfAbsent(key, _ -> keyspace.<@Nullable Source>atTime(millis, () -> {
            Source source = open.apply(paths);
            return source == null ? null : source.copy(bytes -> heapBytes += bytes);
        }));
    }

    /** Returns null if the key has not changed. */
    @Nullable Source copyOf(String key) {
        return copies.get(key);
    }

    /** Returns whether the copies take so much memory that the searches must end without further pauses. */
    boolean isFull() {
        return heapBytes > HeapBudget.MAX_BYTES;
    }
}
