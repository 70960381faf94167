package dev.balsa.node.controller;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/** The threads and the time of the controllers: real in a node, virtual in a simulation. */
public interface Scheduler {
    /** Sequential code that may wait through this scheduler. */
    @FunctionalInterface
    interface Task {
        void run() throws IOException, InterruptedException;
    }

    CompletableFuture<?> start(Task task);

    /** Returns a monotonic clock. */
    long nanos();

    void sleep(long nanos) throws InterruptedException;

    /** @throws IOException if the future fails or the timeout expires */
    <T> T await(CompletableFuture<T> future, long timeoutMillis) throws IOException, InterruptedException;

    default Controller.Step step(String name, Task task) {
        return new Controller.Step(name, () -> start(task));
    }
}
