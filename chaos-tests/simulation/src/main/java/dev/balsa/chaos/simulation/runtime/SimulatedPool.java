package dev.balsa.chaos.simulation.runtime;

import java.lang.reflect.Field;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionHandler;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** The JDK's thread pool on simulated threads. Idle threads stay, because their timeout would use a real clock. */
public class SimulatedPool extends ThreadPoolExecutor {
    /** The JDK lists all pools for thread dumps. With equal hash codes, each new pool would search that whole set. */
    private static final Set<?> REGISTERED = registeredPools();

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
        REGISTERED.clear();
    }

    private static Set<?> registeredPools() {
        try {
            Field field = Class.forName("jdk.internal.vm.ThreadContainers").getDeclaredField("CONTAINER_REGISTRY");
            field.setAccessible(true);
            return (Set<?>) field.get(null);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("this JDK has no registry of thread pools", e);
        }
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
