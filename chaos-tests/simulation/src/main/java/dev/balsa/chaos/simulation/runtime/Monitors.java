package dev.balsa.chaos.simulation.runtime;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Substitutes for {@code synchronized}, {@code wait} and {@code notifyAll}. The JVM would wake a virtual thread that
 * waits for a real monitor from another thread, at an unpredictable time.
 */
public final class Monitors {
    /** Few monitors are held at a time, so a list is faster than a map. */
    private final List<Hold> holds = new ArrayList<>();

    private final List<Waiter> waiters = new ArrayList<>();

    private static final class Hold {
        final Object monitor;
        final Fiber owner;
        int count;
        List<Thread> blocked = List.of();

        Hold(Object monitor, Fiber owner, int count) {
            this.monitor = monitor;
            this.owner = owner;
            this.count = count;
        }
    }

    private record Waiter(Object monitor, Fiber fiber, AtomicBoolean notified) {}

    Monitors() {}

    public static void enter(Object monitor) {
        Fiber.preemptionPoint();
        Scheduler.current().monitors().acquire(monitor, 1);
    }

    public static void exit(Object monitor) {
        Monitors monitors = Scheduler.current().monitors();
        Hold hold = monitors.find(monitor);
        if (hold != null && --hold.count == 0) {
            monitors.release(hold);
        }
    }

    public static void wait(Object monitor) throws InterruptedException {
        wait(monitor, 0);
    }

    public static void wait(Object monitor, long millis, int nanos) throws InterruptedException {
        wait(monitor, nanos > 0 ? millis + 1 : millis);
    }

    public static void wait(Object monitor, long millis) throws InterruptedException {
        Monitors monitors = Scheduler.current().monitors();
        Hold hold = Objects.requireNonNull(monitors.find(monitor), "the monitor is not held");
        Waiter waiter = new Waiter(monitor, hold.owner, new AtomicBoolean());
        monitors.waiters.add(waiter);
        monitors.release(hold);
        try {
            boolean _ = Fiber.await(
                    waiter.notified::get, millis == 0 ? Long.MAX_VALUE : TimeUnit.MILLISECONDS.toNanos(millis));
        } finally {
            monitors.waiters.remove(waiter);
            monitors.acquire(monitor, hold.count);
        }
    }

    @SuppressWarnings("ReferenceEquality") // A monitor is an identity.
    public static void notifyAll(Object monitor) {
        for (Waiter waiter : Scheduler.current().monitors().waiters) {
            if (waiter.monitor == monitor && !waiter.notified.getAndSet(true)) {
                LockSupport.unpark(waiter.fiber.thread());
            }
        }
    }

    private void acquire(Object monitor, int count) {
        Fiber self = Fiber.current();
        for (Hold hold = find(monitor); hold != null; hold = find(monitor)) {
            if (hold.owner.equals(self)) {
                hold.count += count;
                return;
            }
            Hold other = hold;
            other.blocked = Stream.concat(other.blocked.stream(), Stream.of(self.thread()))
                    .toList();
            boolean _ = Fiber.awaitUninterruptibly(() -> !holds.contains(other), Long.MAX_VALUE);
        }
        holds.add(new Hold(monitor, self, count));
    }

    @SuppressWarnings("ReferenceEquality") // A monitor is an identity.
    private @Nullable Hold find(Object monitor) {
        for (int i = holds.size() - 1; i >= 0; i--) {
            if (holds.get(i).monitor == monitor) {
                return holds.get(i);
            }
        }
        return null;
    }

    private void release(Hold hold) {
        holds.remove(hold);
        hold.blocked.forEach(LockSupport::unpark);
    }

    /** Releases the monitors of a dead process, because all processes share the static ones. */
    void abandon(SimulatedProcess process) {
        holds.stream()
                .filter(hold -> hold.owner.process().equals(process))
                .toList()
                .forEach(this::release);
        waiters.removeIf(waiter -> waiter.fiber.process().equals(process));
    }
}
