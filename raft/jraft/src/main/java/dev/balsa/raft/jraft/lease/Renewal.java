package dev.balsa.raft.jraft.lease;

import dev.balsa.raft.LeasePolicy;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** Repeats a renewal while reads ask for the lease, so that an idle replica sends nothing. Thread-safe. */
final class Renewal {
    /** Two renewals in a row can be lost or late without a gap. */
    private static final int PER_LEASE = 5;

    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final LeaseContext context;
    private final Runnable renew;
    private final AtomicBoolean running = new AtomicBoolean();
    private volatile boolean wanted;
    /** Owned by the running timer. */
    private long wantedNanos;

    Renewal(LeaseContext context, Runnable renew) {
        this.context = context;
        this.renew = renew;
    }

    /** Called for each read. */
    void want() {
        if (!wanted) {
            wanted = true;
        }
        if (!running.get() && running.compareAndSet(false, true)) {
            wanted = true;
            context.schedule(this::tick, 0);
        }
    }

    private void tick() {
        long now = context.nanos();
        if (wanted) {
            wanted = false;
            wantedNanos = now;
        }
        LeasePolicy policy = context.policy();
        boolean idle = now - wantedNanos > IDLE_NANOS || policy.mode() == LeasePolicy.Mode.QUORUM;
        if (idle) {
            running.set(false);
        } else {
            context.schedule(this::tick, TimeUnit.MILLISECONDS.toNanos(policy.millis()) / PER_LEASE);
            renew.run();
        }
    }
}
