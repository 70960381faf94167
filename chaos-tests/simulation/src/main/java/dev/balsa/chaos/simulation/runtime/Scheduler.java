package dev.balsa.chaos.simulation.runtime;

import java.util.Objects;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** A discrete-event scheduler. Its seed determines the order and the timing of all threads. */
public final class Scheduler {
    /** Keeps sums of times far from an overflow. */
    static final long DELAY_MAX_NANOS = TimeUnit.DAYS.toNanos(365);

    private static final int WAKE_UP_MAX_NANOS = 20_000;
    /** Each reading of a clock takes this long, so that no two readings are equal. */
    private static final int CLOCK_READ_NANOS = 40;

    private final SplittableRandom random;
    private final Thread carrier = Thread.currentThread();
    private final PriorityQueue<Event> events = new PriorityQueue<>();
    private final ByType services = new ByType();
    private final Monitors monitors = new Monitors();
    private long nanos;
    private long scheduled;
    private long steps;
    private long trace;
    private int preemptionInterval = Integer.MAX_VALUE;
    private long preemptionMaxNanos = 1;
    private int untilPreemption = Integer.MAX_VALUE;
    private volatile @Nullable Throwable failure;

    private record Event(long nanos, long order, Runnable action) implements Comparable<Event> {
        @Override
        public int compareTo(Event other) {
            return nanos != other.nanos ? Long.compare(nanos, other.nanos) : Long.compare(order, other.order);
        }
    }

    /** The calling thread becomes the carrier. */
    public Scheduler(long seed) {
        random = new SplittableRandom(seed);
    }

    /** Returns the scheduler of the running thread. */
    public static Scheduler current() {
        return Fiber.current().process().machine().scheduler();
    }

    public SplittableRandom random() {
        return random;
    }

    /** Returns the true time since the start, which no simulated process can read. */
    public long nanos() {
        return nanos;
    }

    public long steps() {
        return steps;
    }

    /** Returns a hash of the times of all events so far. Two runs with the same trace are the same run. */
    public long trace() {
        return trace;
    }

    /** Adds a model, such as the network, which the substitutes find with {@link #service}. */
    public void provide(Object service) {
        services.add(service);
    }

    public <T> T service(Class<T> type) {
        return Objects.requireNonNull(services.find(type), type::getSimpleName);
    }

    Monitors monitors() {
        return monitors;
    }

    /** Runs an action outside of all processes. It must not block, and must not call the product. */
    public void after(long delayNanos, Runnable action) {
        events.add(new Event(nanos + Math.clamp(delayNanos, 0, DELAY_MAX_NANOS), scheduled++, action));
    }

    /** Schedules a thread that has become runnable. */
    void wake(Runnable resumption) {
        if (Thread.currentThread().equals(carrier) || Fiber.isCaller()) {
            after(random.nextInt(WAKE_UP_MAX_NANOS), resumption);
        } else {
            fail(new IllegalStateException("the real thread " + Thread.currentThread() + " has woken a simulated one"));
        }
    }

    /**
     * Makes threads lose the processor when they read a clock or enter a monitor.
     *
     * @param interval the mean number of such points between two preemptions
     */
    public void preempt(int interval, long maxNanos) {
        preemptionInterval = interval;
        preemptionMaxNanos = maxNanos;
        untilPreemption = random.nextInt(interval);
    }

    /** Accounts for a preemption point. Returns the time for which the thread loses the processor, or 0. */
    long nextPreemptionNanos() {
        nanos += CLOCK_READ_NANOS;
        if (untilPreemption-- > 0) {
            return 0;
        }
        untilPreemption = 2 * random.nextInt(preemptionInterval / 2 + 1);
        return 1 + random.nextLong(preemptionMaxNanos);
    }

    /** Ends the run. Only the first failure counts. */
    public void fail(Throwable cause) {
        if (failure == null) {
            failure = cause;
        }
    }

    /** Runs events until the condition holds, and returns the failure that has ended the run earlier, or null. */
    public @Nullable Throwable run(BooleanSupplier done, long stepsMax) {
        while (failure == null && !done.getAsBoolean()) {
            Event next = events.poll();
            if (next == null || ++steps > stepsMax) {
                return new AssertionError(
                        next == null
                                ? "deadlock: no thread can run"
                                : "livelock: the run has not ended after " + stepsMax + " events");
            }
            nanos = Math.max(nanos, next.nanos);
            trace = trace * 31 + nanos;
            try {
                next.action.run();
            } catch (RuntimeException | AssertionError e) {
                fail(e);
            }
        }
        return failure;
    }
}
