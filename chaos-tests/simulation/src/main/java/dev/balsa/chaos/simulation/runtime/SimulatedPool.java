package dev.balsa.chaos.simulation.runtime;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionHandler;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** The JDK's thread pool on simulated threads. Idle threads stay, because their timeout would use a real clock. */
public class SimulatedPool extends ThreadPoolExecutor {
    private final CompletableFuture<Boolean> termination = new CompletableFuture<>();

    public SimulatedPool(
            int core, int max, long idle, TimeUnit unit, BlockingQueue<Runnable> queue, ThreadFactory threads) {
        this(core, max, idle, unit, queue, threads, new AbortPolicy());
    }

    public SimulatedPool(
            int core,
            int max,
            long idle,
            TimeUnit unit,
            BlockingQueue<Runnable> queue,
            ThreadFactory threads,
            RejectedExecutionHandler rejections) {
        this(queue instanceof SynchronousQueue ? max : core, queue, rejections);
    }

    SimulatedPool(int size, BlockingQueue<Runnable> queue, RejectedExecutionHandler rejections) {
        super(size, size, 0, TimeUnit.SECONDS, queue, Threads.of(SimulatedProcess.current()), rejections);
    }

    @Override
    public void allowCoreThreadTimeOut(boolean allowed) {}

    @Override
    protected void terminated() {
        termination.complete(true);
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
        return Waits.await(termination, unit.toNanos(timeout));
    }
}
