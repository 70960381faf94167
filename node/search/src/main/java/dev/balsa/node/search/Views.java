package dev.balsa.node.search;

import dev.balsa.node.engine.Keyspace;
import dev.balsa.proto.search.HeapBudget;
import dev.balsa.proto.search.SearchException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the {@link View}s of the paused searches of an index unchanged (multiversion concurrency control). A key is
 * copied before its first change. A document that a view has is not changed in place: it is retired, and its successor
 * gets another number. Owned by the engine thread.
 */
final class Views {
    private final Keyspace keyspace;
    private final List<View> open = new ArrayList<>();

    /** A key as a view had it; without a source if the key was missing. */
    private record Copy(@Nullable Source source, long bytes) {}

    Views(Keyspace keyspace) {
        this.keyspace = keyspace;
    }

    void add(View view) {
        open.add(view);
    }

    void remove(View view) {
        open.remove(view);
    }

    boolean isEmpty() {
        return open.isEmpty();
    }

    boolean have(int document) {
        return !open.isEmpty()
                && open.stream().anyMatch(view -> view.documents().has(document));
    }

    void retired(String key, int document) {
        open.forEach(view -> view.retired(key, document));
    }

    void displaced(int document) {
        open.forEach(view -> view.displaced(document));
    }

    /** Copies a key that is about to change. The views in which nothing has expired share one copy. */
    void preserve(String key) {
        Copy shared = null;
        for (View view : open) {
            if (!view.needsCopyOf(key)) {
                continue;
            }
            try {
                boolean shares = view.expiryMillis() > keyspace.nowMillis();
                Copy copy = shares && shared != null ? new Copy(shared.source, 0) : copy(key, view);
                if (copy.source != null) {
                    view.copied(key, copy.source, copy.bytes);
                }
                shared = shares ? copy : shared;
            } catch (SearchException _) {
                view.lost(key);
            }
        }
    }

    private Copy copy(String key, View view) {
        // One entry may change any number of keys before the searches can end.
        SearchException.require(heapBytes() <= 2 * maxBytes(), View.LOST);
        return keyspace.atTime(view.millis(), () -> {
            long[] bytes = {0};
            Source source = view.index().open(key, new Source.Paths(new HeapBudget(maxBytes())::require));
            Source copy = source == null ? null : source.copy(more -> bytes[0] += more);
            return new Copy(copy, bytes[0]);
        });
    }

    /** Returns whether the copies take so much memory that the searches must end without further pauses. */
    boolean areFull() {
        return heapBytes() > maxBytes();
    }

    private long heapBytes() {
        return open.stream().mapToLong(View::heapBytes).sum();
    }

    private long maxBytes() {
        return Math.min(HeapBudget.MAX_BYTES, keyspace.account().heapBytes());
    }
}
