package dev.balsa.proxy.search;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Decodes, merges and writes the result of one search or label query in other threads if it is large, so that the other clients of the
 * event loop do not wait. Owned by that loop.
 */
public final class LargeSteps {
    /** A smaller answer of a group takes about a millisecond. */
    private static final int ANSWER_MIN_BYTES = 128 << 10;
    /** Further searches use their loops, which bounds the memory of the results in progress. */
    private static final Semaphore SEARCHES = new Semaphore(1);

    private static final Executor THREADS =
            task -> Thread.ofPlatform().daemon().name("balsa-search").start(task);

    private final Executor loop;
    private boolean isLarge;
    private int running;

    public LargeSteps(Executor loop) {
        this.loop = loop;
    }

    public void received(int answerBytes) {
        isLarge |= answerBytes >= ANSWER_MIN_BYTES;
    }

    /**
     * @param step must not use anything that the loop owns
     * @param then receives on the loop a supplier that returns or throws what the step has
     */
    public <T> void run(Supplier<T> step, Consumer<Supplier<T>> then) {
        if (!isLarge || running == 0 && !SEARCHES.tryAcquire()) {
            then.accept(step);
            return;
        }
        running++;
        CompletableFuture<T> result = CompletableFuture.supplyAsync(step, THREADS);
        var _ = result.whenComplete((_, _) -> loop.execute(() -> {
            try {
                then.accept(() -> valueOf(result));
            } finally {
                if (--running == 0) {
                    SEARCHES.release();
                }
            }
        }));
    }

    private static <T> T valueOf(CompletableFuture<T> result) {
        try {
            return result.join();
        } catch (CompletionException failure) {
            throw failure.getCause() instanceof RuntimeException cause ? cause : failure;
        }
    }
}
