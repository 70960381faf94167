package dev.balsa.chaos.simulation.runtime;

import java.lang.reflect.Constructor;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** A thread of a simulated process: a virtual thread that the {@link Scheduler} mounts, one step at a time. */
public final class Fiber implements Executor {
    private static final Constructor<?> BUILDER = builder();
    private static final String CONCURRENT_MAP = ConcurrentHashMap.class.getName();
    private static final long NEVER = Long.MAX_VALUE;
    private static final int ITERATIONS_MAX = 50_000_000;
    private static final int SPINS_MAX = 16;
    private static final int SPIN_NANOS = 200_000;

    private static @Nullable Fiber running;
    private static int initializers;
    private static int iterations;

    private final SimulatedProcess process;
    private final Scheduler scheduler;
    private final Thread thread;
    /** The end of the current wait, and the next timer of this thread, in true time. */
    private long deadline = NEVER;

    private long alarm = NEVER;
    private boolean interruptsAtDeadline;
    private boolean timedOut;
    private int spins;

    @FunctionalInterface
    interface Wait {
        void run() throws InterruptedException;
    }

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
                    if (!process.excuses(e)) {
                        scheduler.fail(new AssertionError("a thread of " + process.name() + " has failed: " + e, e));
                    }
                }
            });
            // JRaft's service loader looks there.
            thread.setContextClassLoader(Fiber.class.getClassLoader());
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

    /** A real thread that the product has started must not pass for the simulated one that happens to run. */
    static Fiber current() {
        Fiber fiber = Objects.requireNonNull(running, "no simulated thread is running");
        if (!fiber.thread.equals(Thread.currentThread())) {
            IllegalStateException foreign =
                    new IllegalStateException("the real thread " + Thread.currentThread() + " has no substitute");
            fiber.scheduler.fail(foreign);
            throw foreign;
        }
        return fiber;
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
        spins = 0;
        iterations = 0;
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
        fiber.setDeadline(timeoutNanos, false);
        try {
            while (!condition.getAsBoolean()) {
                if (Thread.interrupted()) {
                    throw new InterruptedException();
                }
                if (fiber.timedOut) {
                    return false;
                }
                LockSupport.park();
            }
            return true;
        } finally {
            fiber.deadline = NEVER;
        }
    }

    /** Runs a wait of the JDK that has no timeout, and interrupts it at the deadline. Returns false on timeout. */
    static boolean within(long timeoutNanos, Wait wait) throws InterruptedException {
        Fiber fiber = current();
        fiber.setDeadline(timeoutNanos, true);
        try {
            wait.run();
            boolean _ = fiber.timedOut && Thread.interrupted();
            return true;
        } catch (InterruptedException e) {
            if (!fiber.timedOut) {
                throw e;
            }
            return false;
        } finally {
            fiber.deadline = NEVER;
        }
    }

    private void setDeadline(long timeoutNanos, boolean interrupts) {
        deadline = timeoutNanos == NEVER
                ? NEVER
                : scheduler.nanos() + process.machine().trueNanos(timeoutNanos);
        timedOut = false;
        interruptsAtDeadline = interrupts;
        setAlarm();
    }

    /** Most waits end early, so an alarm that is due before the deadline serves the next wait too. */
    private void setAlarm() {
        if (deadline < alarm) {
            long due = deadline;
            alarm = due;
            scheduler.after(due - scheduler.nanos(), () -> ring(due));
        }
    }

    private void ring(long due) {
        if (due != alarm) {
            return;
        }
        alarm = NEVER;
        if (deadline > scheduler.nanos()) {
            setAlarm();
            return;
        }
        timedOut = true;
        if (interruptsAtDeadline) {
            thread.interrupt();
        } else {
            LockSupport.unpark(thread);
        }
    }

    /** Called in each round of a loop. A thread that never blocks would otherwise hang the simulation. */
    public static void loop() {
        if (++iterations > ITERATIONS_MAX && isCaller()) {
            current()
                    .scheduler
                    .fail(new AssertionError("a thread of " + current().process.name() + " loops forever"));
            boolean _ = awaitUninterruptibly(() -> false, NEVER);
        }
    }

    /** Called in each round of a busy wait, which would otherwise keep the awaited thread from running. */
    public static void spin() {
        if (++current().spins > SPINS_MAX) {
            boolean _ = awaitUninterruptibly(() -> false, SPIN_NANOS);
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
    public static boolean isInitializing() {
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
