package dev.balsa.chaos.simulation.runtime;

import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Delayed;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionHandler;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/** A scheduled thread pool on the machine's clock. It inherits only the type, and runs its tasks in a second pool. */
public class SimulatedScheduledPool extends ScheduledThreadPoolExecutor {
    private final SimulatedProcess process = SimulatedProcess.current();
    private final SimulatedPool workers;

    public SimulatedScheduledPool(int size, ThreadFactory threads) {
        this(size, threads, new AbortPolicy());
    }

    public SimulatedScheduledPool(int size, ThreadFactory threads, RejectedExecutionHandler rejections) {
        super(0, rejections);
        workers = new SimulatedPool(size, new LinkedBlockingQueue<>(), new DiscardPolicy());
    }

    private final class Task<T> extends FutureTask<T> implements ScheduledFuture<T> {
        private final long periodNanos;
        private long dueNanos;

        /** @param periodNanos 0 to run once */
        Task(Callable<T> body, long delayNanos, long periodNanos) {
            super(body);
            this.periodNanos = periodNanos;
            if (isShutdown()) {
                getRejectedExecutionHandler().rejectedExecution(this, SimulatedScheduledPool.this);
            } else {
                enqueueAfter(delayNanos);
            }
        }

        private void enqueueAfter(long delayNanos) {
            dueNanos = process.machine().nanos() + delayNanos;
            process.machine().after(delayNanos, () -> {
                if (process.isAlive() && !isDone()) {
                    workers.execute(this);
                }
            });
        }

        @Override
        public void run() {
            if (periodNanos == 0) {
                super.run();
            } else if (runAndReset()) {
                enqueueAfter(periodNanos);
            }
            if (state() == State.FAILED) {
                afterExecute(this, null);
            }
        }

        @Override
        public long getDelay(TimeUnit unit) {
            return unit.convert(dueNanos - process.machine().nanos(), TimeUnit.NANOSECONDS);
        }

        @Override
        public int compareTo(Delayed other) {
            return Long.compare(getDelay(TimeUnit.NANOSECONDS), other.getDelay(TimeUnit.NANOSECONDS));
        }
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
        return schedule(Executors.callable(task), delay, unit);
    }

    @Override
    public <T> ScheduledFuture<T> schedule(Callable<T> task, long delay, TimeUnit unit) {
        return new Task<>(task, unit.toNanos(delay), 0);
    }

    @Override
    public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, long first, long delay, TimeUnit unit) {
        return new Task<>(Executors.callable(task), unit.toNanos(first), unit.toNanos(delay));
    }

    @Override
    public ScheduledFuture<?> scheduleAtFixedRate(Runnable task, long first, long period, TimeUnit unit) {
        return scheduleWithFixedDelay(task, first, period, unit);
    }

    @Override
    public void shutdown() {
        workers.shutdown();
    }

    @Override
    public List<Runnable> shutdownNow() {
        return workers.shutdownNow();
    }

    @Override
    public boolean isShutdown() {
        return workers.isShutdown();
    }

    @Override
    public boolean isTerminated() {
        return workers.isTerminated();
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
        return workers.awaitTermination(timeout, unit);
    }
}
