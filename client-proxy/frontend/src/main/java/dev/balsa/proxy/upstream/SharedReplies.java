package dev.balsa.proxy.upstream;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** Replies that are good for everybody who asks the same for a little while. Thread-safe. */
final class SharedReplies {
    /** Who asks for very many different things gets each anew: they would take memory for nobody else. */
    private static final int KEPT_MAX = 16;

    private final Executor later;
    private final Map<String, CompletableFuture<byte[]>> kept = new ConcurrentHashMap<>();

    /** @param later runs a task when what was asked now is too old */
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
