package dev.balsa.node.client;

import dev.balsa.node.controller.Scheduler;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Runs each task of a controller on a thread of its own, in real time. */
public record ThreadScheduler(ThreadFactory threads) implements Scheduler {
    public static final Scheduler VIRTUAL =
            new ThreadScheduler(Thread.ofVirtual().name("balsa-controller").factory());

    @Override
    public CompletableFuture<?> start(Task task) {
        return CompletableFuture.runAsync(
                () -> {
                    try {
                        task.run();
                    } catch (IOException | InterruptedException e) {
                        throw new CompletionException(e);
                    }
                },
                body -> threads.newThread(body).start());
    }

    @Override
    public long nanos() {
        return System.nanoTime();
    }

    @Override
    public void sleep(long nanos) throws InterruptedException {
        TimeUnit.NANOSECONDS.sleep(nanos);
    }

    @Override
    public <T> T await(CompletableFuture<T> future, long timeoutMillis) throws IOException, InterruptedException {
        try {
            return future.get(timeoutMillis, TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw new IOException(
                    e.getCause() == null ? e.toString() : e.getCause().getMessage(), e);
        } catch (TimeoutException e) {
            throw new IOException("timeout: no response within " + timeoutMillis + " ms", e);
        }
    }
}
