package dev.balsa.chaos.simulation.runtime;

import io.netty.util.concurrent.EventExecutor;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/** Substitutes for the creation of threads, and for the end of a process. The first parameter is the receiver. */
public final class Threads {
    private Threads() {}

    static ThreadFactory of(SimulatedProcess process) {
        return task -> new Fiber(process, task::run).thread();
    }

    public static Thread newThread(ThreadFactory factory, Runnable task) {
        return of(SimulatedProcess.current()).newThread(task);
    }

    public static Thread start(Thread.Builder.OfPlatform builder, Runnable task) {
        return SimulatedProcess.current().spawn(task::run);
    }

    public static Thread start(Thread.Builder.OfVirtual builder, Runnable task) {
        return SimulatedProcess.current().spawn(task::run);
    }

    public static Thread unstarted(Thread.Builder.OfPlatform builder, Runnable task) {
        return factory(builder).newThread(task);
    }

    public static Thread unstarted(Thread.Builder.OfVirtual builder, Runnable task) {
        return factory(builder).newThread(task);
    }

    public static ThreadFactory factory(Thread.Builder.OfPlatform builder) {
        return of(SimulatedProcess.current());
    }

    public static ThreadFactory factory(Thread.Builder.OfVirtual builder) {
        return of(SimulatedProcess.current());
    }

    public static ExecutorService newSingleThreadExecutor(ThreadFactory factory) {
        return new SimulatedLoop(SimulatedProcess.current());
    }

    public static ScheduledExecutorService newSingleThreadScheduledExecutor(ThreadFactory factory) {
        return new SimulatedLoop(SimulatedProcess.current());
    }

    /** The substitute for {@code GlobalEventExecutor.INSTANCE}. */
    public static EventExecutor globalEventExecutor() {
        return new SimulatedLoop(SimulatedProcess.current());
    }

    public static ExecutorService newVirtualThreadPerTaskExecutor() {
        return new ThreadPerTask();
    }

    public static long threadId(Thread thread) {
        return 1;
    }

    public static void addShutdownHook(Runtime runtime, Thread hook) {
        SimulatedProcess.current().shutdownHooks().add(hook);
    }

    public static boolean removeShutdownHook(Runtime runtime, Thread hook) {
        return SimulatedProcess.current().shutdownHooks().remove(hook);
    }

    public static void halt(Runtime runtime, int status) {
        throw new AssertionError("the process halts because it could not close in time");
    }

    /** The JDK's executor has a timed wait in {@code close}. */
    private static final class ThreadPerTask extends AbstractExecutorService {
        private final List<Thread> threads = new ArrayList<>();
        private boolean shutDown;

        @Override
        public void execute(Runnable task) {
            threads.add(SimulatedProcess.current().spawn(task::run));
        }

        @Override
        public void shutdown() {
            shutDown = true;
        }

        @Override
        public List<Runnable> shutdownNow() {
            shutdown();
            threads.forEach(Thread::interrupt);
            return List.of();
        }

        @Override
        public boolean isShutdown() {
            return shutDown;
        }

        @Override
        public boolean isTerminated() {
            return shutDown && threads.stream().noneMatch(Thread::isAlive);
        }

        /** Ignores the timeout, which {@code close} does not need. */
        @Override
        public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
            for (Thread thread : threads) {
                thread.join();
            }
            return true;
        }
    }
}
