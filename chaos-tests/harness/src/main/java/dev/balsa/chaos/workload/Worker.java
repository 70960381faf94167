package dev.balsa.chaos.workload;

import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/** A thread of the harness whose failure fails the run, which would otherwise pass with less load or no faults. */
public final class Worker {
    private final String name;
    private final FutureTask<?> task;

    private Worker(String name, Runnable work) {
        this.name = name;
        this.task = new FutureTask<>(work, true);
    }

    public static Worker start(String name, Runnable work) {
        Worker worker = new Worker(name, work);
        Thread.ofPlatform().daemon().name(name).start(worker.task);
        return worker;
    }

    public boolean isAlive() {
        return !task.isDone();
    }

    /** Waits for the work to end, and throws an {@link IllegalStateException} if it has failed. */
    public void join() throws InterruptedException {
        try {
            var _ = task.get();
        } catch (ExecutionException e) {
            throw new IllegalStateException("the harness failed in thread " + name + ": " + e.getCause(), e);
        }
    }
}
