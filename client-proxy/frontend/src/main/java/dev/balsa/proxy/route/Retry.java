package dev.balsa.proxy.route;

import dev.balsa.proxy.backend.Request.Refusal;
import dev.balsa.proxy.backend.RouteLimits;

/** The delays and timeouts for retries of refused requests. Thread-safe, like the limits that are its only state. */
public final class Retry {
    /** The retry delay while no leader is known. */
    private static final long NO_LEADER_MILLIS = 10;

    private static final long SOON_MILLIS = 1;

    private final RouteLimits limits;

    public Retry(RouteLimits limits) {
        this.limits = limits;
    }

    /** Returns the milliseconds until the next attempt, or -1 on timeout. The first refusal starts the timeout. */
    public long delayMillis(Pending pending, Refusal refusal) {
        long now = System.nanoTime();
        boolean busy = refusal instanceof Refusal.Busy;
        if (pending.deadlineNanos() == 0) {
            long timeout = busy ? limits.busyWaitMillis() : limits.routeTimeoutMillis();
            pending.deadlineNanos((now + timeout * 1_000_000) | 1, busy);
        } else if (!busy && pending.hasBusyDeadline()) {
            // A leadership transfer first makes the group busy, which must not shorten the wait for the new leader.
            long longer = Math.max(0, limits.routeTimeoutMillis() - limits.busyWaitMillis());
            pending.deadlineNanos(pending.deadlineNanos() + longer * 1_000_000, false);
        }
        if (now - pending.deadlineNanos() >= 0) {
            return -1;
        }
        return refusal instanceof Refusal.NotLeader(String leader) && leader.isEmpty() ? NO_LEADER_MILLIS : SOON_MILLIS;
    }
}
