package dev.balsa.proxy.http;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A response that is computed once and shared by all requests within a second. Thread-safe; the
 * response is computed on another thread.
 */
final class SharedAnswer {
    private static final Logger log = LoggerFactory.getLogger(SharedAnswer.class);
    private static final long KEPT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Supplier<Answer> source;
    private final Executor maker;
    private @Nullable CompletableFuture<Answer> answer;
    private long madeNanos;

    SharedAnswer(Supplier<Answer> source, Executor maker) {
        this.source = source;
        this.maker = maker;
    }

    synchronized CompletableFuture<Answer> get() {
        long now = System.nanoTime();
        CompletableFuture<Answer> last = answer;
        if (last == null || (last.isDone() && now - madeNanos > KEPT_NANOS)) {
            last = CompletableFuture.supplyAsync(this::make, maker);
            answer = last;
            madeNanos = now;
        }
        return last;
    }

    private Answer make() {
        try {
            return source.get();
        } catch (RuntimeException e) {
            log.error("failed to build an HTTP response", e);
            return Answer.of(500, "internal error; see the log");
        }
    }
}
