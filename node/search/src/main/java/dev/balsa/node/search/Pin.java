package dev.balsa.node.search;

import dev.balsa.node.engine.Keyspace;
import dev.balsa.proto.search.HeapBudget;
import dev.balsa.proto.search.SearchException;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The keys of an index as they were when its paused searches began. A key is copied before its first change (copy on
 * write). Owned by the engine thread.
 */
final class Pin {
    private static final String LOST = "TRYAGAIN too much data has changed during the search";

    private final Keyspace keyspace;
    private final long millis;
    private final Source.Paths paths;
    private final long maxBytes;
    private final Map<String, Source> copies = new LinkedHashMap<>();
    /** The keys that were too large to copy. */
    private final Set<String> lost = new LinkedHashSet<>();

    private long heapBytes;

    Pin(Keyspace keyspace) {
        this.keyspace = keyspace;
        this.millis = keyspace.nowMillis();
        maxBytes = Math.min(HeapBudget.MAX_BYTES, keyspace.account().heapBytes());
        paths = new Source.Paths(new HeapBudget(maxBytes)::require);
    }

    /** Returns the time by which a search judges expiry. */
    long millis() {
        return millis;
    }

    /** Copies a key, unless it has a copy. */
    void preserve(String key, Function<Source.Paths, @Nullable Source> open) {
        if (copies.containsKey(key) || lost.contains(key)) {
            return;
        }
        try {
            // One entry may change any number of keys before the searches can end.
            SearchException.require(heapBytes <= 2 * maxBytes, LOST);
            var _ = copies.computeIfAbsent(
                    key,
                    _ -> keyspace.<@Nullable Source>atTime(millis, () -> {
                        Source source = open.apply(paths);
                        return source == null ? null : source.copy(bytes -> heapBytes += bytes);
                    }));
        } catch (SearchException _) {
            lost.add(key);
        }
    }

    /** Returns null if the key has not changed. */
    @Nullable
    Source copyOf(String key) {
        SearchException.require(!lost.contains(key), LOST);
        return copies.get(key);
    }

    /** Returns whether the copies take so much memory that the searches must end without further pauses. */
    boolean isFull() {
        return heapBytes > maxBytes;
    }
}
