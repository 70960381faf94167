package dev.balsa.chaos.simulation.runtime;

import java.lang.reflect.Constructor;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** A thread of a simulated process: a virtual thread that the {@link Scheduler} mounts, one step at a time. */
public final class Fiber implements Executor {
    private static final Constructor<?> BUILDER = builder();
    private static final String CONCURRENT_MAP = ConcurrentHashMap.class.getName();

    private static @Nullable Fiber running;
    private static int initializers;

    private final SimulatedProcess process;
    private final Scheduler scheduler;
    private final Thread thread;

    Fiber(SimulatedProcess process, SimulatedProcess.Body body) {
        this.process = process;
        this.scheduler = process.machine().scheduler();
        try {
            thread = ((Thread.Builder) BUILDER.newInstance(this)).unstarted(() -> {
                process.threads().add(Thread.currentThread());
                try {
                    body.run();
                    process.threads().remove(Thread.currentThread());
                } catch (Exception | Error e) {
                    scheduler.fail(new AssertionError("a thread of " + process.name() + " has failed: " + e, e));
                }
            });
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot create a virtual thread", e);
        }
    }

    /** The JDK has no public way to give a virtual thread its scheduler. */
    private static Constructor<?> builder() {
        try {
            Constructor<?> builder = Class.forName("java.lang.ThreadBuilders$VirtualThreadBuilder")
                    .getDeclaredConstructor(Executor.class);
            builder.setAccessible(true);
            return builder;
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("this JDK offers no custom schedulers for virtual threads", e);
        }
    }

    static Fiber current() {
        return Objects.requireNonNull(running, "no simulated thread is running");
    }

    /** Returns whether the caller is a simulated thread. */
    public static boolean isCaller() {
        Fiber fiber = running;
        return fiber != null && fiber.thread.equals(Thread.currentThread());
    }

    SimulatedProcess process() {
        return process;
    }

    Thread thread() {
        return thread;
    }

    /** Called by the JDK when the thread has become runnable. */
    @Override
    public void execute(Runnable continuation) {
        scheduler.wake(() -> process.step(() -> mount(continuation)));
    }

    private void mount(Runnable continuation) {
        running = this;
        continuation.run();
        running = null;
        Thread.State state = thread.getState();
        if (state == Thread.State.TIMED_WAITING || state == Thread.State.BLOCKED) {
            AssertionError unsupported = new AssertionError("a thread waits in a way that has no substitute");
            unsupported.setStackTrace(thread.getStackTrace());
            scheduler.fail(unsupported);
        }
    }

    /**
     * Parks the running thread until a condition holds. The thread that makes it true must unpark this one.
     *
     * @param timeoutNanos on the machine's clock; {@link Long#MAX_VALUE} for none
     * @return false on timeout
     */
    public static boolean await(BooleanSupplier condition, long timeoutNanos) throws InterruptedException {
        if (condition.getAsBoolean()) {
            return true;
        }
        Fiber fiber = current();
        // Set by the timer, or when the wait is over.
        AtomicBoolean over = new AtomicBoolean();
        if (timeoutNanos != Long.MAX_VALUE) {
            fiber.process.machine().after(timeoutNanos, () -> {
                if (!over.getAndSet(true)) {
                    LockSupport.unpark(fiber.thread);
                }
            });
        }
        try {
            while (!condition.getAsBoolean()) {
                if (Thread.interrupted()) {
                    throw new InterruptedException();
                }
                if (over.get()) {
                    return false;
                }
                LockSupport.park();
            }
            return true;
        } finally {
            over.set(true);
        }
    }

    /** Like {@link #await}, but keeps an interrupt for later. */
    public static boolean awaitUninterruptibly(BooleanSupplier condition, long timeoutNanos) {
        try {
            return await(condition, timeoutNanos);
        } catch (InterruptedException e) {
            boolean result = awaitUninterruptibly(condition, timeoutNanos);
            Thread.currentThread().interrupt();
            return result;
        }
    }

    /** A point at which the running thread may lose the processor for a while. */
    static void preemptionPoint() {
        long nanos = isInitializing() ? 0 : current().scheduler.nextPreemptionNanos();
        // The bins of a concurrent map are real monitors.
        if (nanos > 0
                && !StackWalker.getInstance()
                        .walk(frames ->
                                frames.anyMatch(frame -> frame.getClassName().equals(CONCURRENT_MAP)))) {
            boolean _ = awaitUninterruptibly(() -> false, nanos);
        }
    }

    /** A class is initialized in the first run that needs it, which must be the same as if it were not the first. */
    static boolean isInitializing() {
        return initializers > 0;
    }

    /** Called at the start of each static initializer of the product. */
    public static void beginInitializer() {
        initializers++;
    }

    public static void endInitializer() {
        initializers--;
    }
}
