package dev.balsa.node.warmup;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Decides whether the real server is idle. Once it has had traffic, it never is again. Used by one thread. */
final class Idleness {
    /** More requests and log entries than this in one second are traffic. Fewer may be health checks. */
    private static final int PER_SECOND_MAX = 20;

    private static final long LOOK_MILLIS = 25;
    private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Host host;
    private final BooleanSupplier cancelled;
    private long lookedNanos = System.nanoTime();
    private long secondNanos = lookedNanos;
    private long countBefore;
    private boolean ended;

    Idleness(Host host, BooleanSupplier cancelled) {
        this.host = host;
        this.cancelled = cancelled;
    }

    /** Waits until the server has been ready and idle for a while. Returns false if clients come first. */
    boolean await(Duration quiet) throws InterruptedException {
        long entries = -1;
        long since = System.nanoTime();
        while (!isOver(host.requests())) {
            long now = System.nanoTime();
            if (!host.isReady() || Math.abs(host.entries() - entries) > PER_SECOND_MAX) {
                entries = host.entries();
                since = now;
            } else if (now - since >= quiet.toNanos()) {
                countBefore += host.entries();
                return true;
            }
            Thread.sleep(4 * LOOK_MILLIS);
        }
        return false;
    }

    /** Returns whether the server is still idle, after {@link #await}. Cheap enough to call for every request. */
    boolean lasts() {
        long now = System.nanoTime();
        if (!ended && now - lookedNanos >= TimeUnit.MILLISECONDS.toNanos(LOOK_MILLIS)) {
            lookedNanos = now;
            return !isOver(host.requests() + host.entries());
        }
        return !ended;
    }

    private boolean isOver(long count) {
        ended |= count - countBefore > PER_SECOND_MAX || host.isStopped() || cancelled.getAsBoolean();
        if (System.nanoTime() - secondNanos >= SECOND_NANOS) {
            secondNanos = System.nanoTime();
            countBefore = count;
        }
        return ended;
    }
}
