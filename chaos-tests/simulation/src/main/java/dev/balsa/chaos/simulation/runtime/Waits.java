package dev.balsa.chaos.simulation.runtime;

import io.netty.channel.ChannelFuture;
import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;

/** Substitutes for the clocks, and for every way of waiting for a time. The first parameter is often the receiver. */
public final class Waits {
    private Waits() {}

    public static long nanoTime() {
        Fiber.preemptionPoint();
        return SimulatedProcess.current().machine().nanos();
    }

    public static long currentTimeMillis() {
        Fiber.preemptionPoint();
        return SimulatedProcess.current().machine().wallMillis();
    }

    public static Instant now() {
        return Instant.ofEpochMilli(currentTimeMillis());
    }

    public static void sleep(long millis) throws InterruptedException {
        sleep(TimeUnit.MILLISECONDS, millis);
    }

    public static void sleep(Duration duration) throws InterruptedException {
        sleep(TimeUnit.NANOSECONDS, duration.toNanos());
    }

    public static void sleep(TimeUnit unit, long duration) throws InterruptedException {
        boolean _ = Fiber.await(() -> false, unit.toNanos(duration));
    }

    public static void join(Thread thread) throws InterruptedException {
        thread.join();
    }

    public static void join(Thread thread, long millis) throws InterruptedException {
        boolean _ = Fiber.within(millis == 0 ? Long.MAX_VALUE : TimeUnit.MILLISECONDS.toNanos(millis), thread::join);
    }

    public static boolean join(Thread thread, Duration timeout) throws InterruptedException {
        return Fiber.within(timeout.toNanos(), thread::join);
    }

    public static void parkNanos(long nanos) {
        try {
            sleep(TimeUnit.NANOSECONDS, nanos);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    // -- the JDK's futures and synchronizers------------------------------------------------------------------------

    public static <T> T get(CompletableFuture<T> future) throws InterruptedException, ExecutionException {
        return future.get();
    }

    public static <T> T get(CompletableFuture<T> future, long timeout, TimeUnit unit)
            throws InterruptedException, ExecutionException, TimeoutException {
        if (!await(future, unit.toNanos(timeout))) {
            throw new TimeoutException();
        }
        return future.get();
    }

    static boolean await(CompletableFuture<?> future, long timeoutNanos) throws InterruptedException {
        Thread waiting = Thread.currentThread();
        var _ = future.whenComplete((_, _) -> LockSupport.unpark(waiting));
        return Fiber.await(future::isDone, timeoutNanos);
    }

    public static boolean await(CountDownLatch latch, long timeout, TimeUnit unit) throws InterruptedException {
        return Fiber.within(unit.toNanos(timeout), latch::await);
    }

    public static long awaitNanos(Condition condition, long timeoutNanos) throws InterruptedException {
        Machine machine = SimulatedProcess.current().machine();
        long deadline = machine.nanos() + timeoutNanos;
        boolean _ = Fiber.within(timeoutNanos, condition::await);
        return deadline - machine.nanos();
    }

    public static boolean tryAcquire(Semaphore semaphore, long timeout, TimeUnit unit) throws InterruptedException {
        return Fiber.within(unit.toNanos(timeout), semaphore::acquire);
    }

    public static boolean tryAcquire(Semaphore semaphore, int permits) {
        return semaphore.tryAcquire(permits);
    }

    public static boolean tryAcquire(Semaphore semaphore) {
        return semaphore.tryAcquire();
    }

    public static void await(CountDownLatch latch) throws InterruptedException {
        latch.await();
    }

    /** The result of such a stage is not read, so an exception of its action would be lost. */
    public static <T> CompletableFuture<T> whenComplete(
            CompletableFuture<T> future, BiConsumer<? super T, ? super Throwable> action) {
        return future.whenComplete((value, failure) -> {
            try {
                action.accept(value, failure);
            } catch (RejectedExecutionException shutDown) {
                throw shutDown;
            } catch (RuntimeException | AssertionError bug) {
                Scheduler.current().fail(new AssertionError("the callback of a future has failed: " + bug, bug));
            }
        });
    }

    public static <T> CompletableFuture<T> orTimeout(CompletableFuture<T> future, long timeout, TimeUnit unit) {
        unless(future::isDone, unit.toNanos(timeout), () -> future.completeExceptionally(new TimeoutException()));
        return future;
    }

    public static <T> CompletableFuture<T> completeOnTimeout(
            CompletableFuture<T> future, T value, long timeout, TimeUnit unit) {
        unless(future::isDone, unit.toNanos(timeout), () -> future.complete(value));
        return future;
    }

    public static Executor delayedExecutor(long delay, TimeUnit unit) {
        return task -> unless(() -> false, unit.toNanos(delay), task);
    }

    private static void unless(BooleanSupplier done, long delayNanos, Runnable task) {
        SimulatedProcess process = SimulatedProcess.current();
        process.machine().after(delayNanos, () -> {
            if (process.isAlive() && !done.getAsBoolean()) {
                Thread _ = process.spawn(task::run);
            }
        });
    }

    // -- Netty's futures, which wait on real monitors ---------------------------------------------------------------

    public static boolean awaitUninterruptibly(Future<?> future, long timeout, TimeUnit unit) {
        Thread waiting = Thread.currentThread();
        if (!future.isDone()) {
            var _ = future.addListener(_ -> LockSupport.unpark(waiting));
        }
        return Fiber.awaitUninterruptibly(future::isDone, unit.toNanos(timeout));
    }

    public static boolean awaitUninterruptibly(ChannelFuture future, long millis) {
        return awaitUninterruptibly(future, millis, TimeUnit.MILLISECONDS);
    }

    public static ChannelFuture awaitUninterruptibly(ChannelFuture future) {
        boolean _ = awaitUninterruptibly(future, Long.MAX_VALUE, TimeUnit.NANOSECONDS);
        return future;
    }

    public static Future<?> syncUninterruptibly(Future<?> future) {
        boolean _ = awaitUninterruptibly(future, Long.MAX_VALUE, TimeUnit.NANOSECONDS);
        return future.syncUninterruptibly();
    }
}
