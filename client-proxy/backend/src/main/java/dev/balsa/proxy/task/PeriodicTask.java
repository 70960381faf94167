package dev.balsa.proxy.task;

import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * A task that runs at the multiples of its period on the monotonic clock. The tasks of a process thus coincide, and an
 * idle thread wakes up once for all of them (timer coalescing). Runs that were missed are skipped. Thread-safe.
 */
public final class PeriodicTask implements AutoCloseable {
    private final ScheduledExecutorService executor;
    private final long periodNanos;
    private final Runnable task;
    private volatile boolean closed;

    private PeriodicTask(ScheduledExecutorService executor, long periodMillis, Runnable task) {
        this.executor = executor;
        this.periodNanos = TimeUnit.MILLISECONDS.toNanos(periodMillis);
        this.task = task;
    }

    /** Starts a task. Its first run is within one period, and its failures go to {@link BackgroundFailures}. */
    public static PeriodicTask start(ScheduledExecutorService executor, long periodMillis, String name, Runnable task) {
        PeriodicTask periodic = new PeriodicTask(executor, periodMillis, BackgroundFailures.guarded(name, task));
        periodic.schedule();
        return periodic;
    }

    private void schedule() {
        try {
            var _ = executor.schedule(
                    this::run, periodNanos - Math.floorMod(System.nanoTime(), periodNanos), TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException _) {
            // The process is shutting down.
        }
    }

    private void run() {
        if (!closed) {
            task.run();
            schedule();
        }
    }

    @Override
    public void close() {
        closed = true;
    }
}
