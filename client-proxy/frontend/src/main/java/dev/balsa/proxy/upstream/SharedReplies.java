package dev.balsa.proxy.upstream;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** A short-lived cache of replies, shared by all callers of the same query. Thread-safe. */
final class SharedReplies {
    /** Queries beyond this number bypass the cache, because they would use memory without being shared. */
    private static final int KEPT_MAX = 16;

    private final Executor later;
    private final Map<String, CompletableFuture<byte[]>> kept = new ConcurrentHashMap<>();

    /** @param later runs a task when a cached reply expires */
    SharedReplies(Executor later) {
        this.later = later;
    }

    CompletableFuture<byte[]> get(String question, Supplier<CompletableFuture<byte[]>> ask) {
        CompletableFuture<byte[]> known = kept.get(question);
        if (known != null || kept.size() >= KEPT_MAX) {
            return known != null ? known : ask.get();
        }
        return kept.computeIfAbsent(question, _ -> {
            later.execute(() -> kept.remove(question));
            return ask.get();
        });
    }
}
