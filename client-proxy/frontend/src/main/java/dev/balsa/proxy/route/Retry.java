package dev.balsa.proxy.route;

import dev.balsa.proxy.backend.Request.Refusal;
import dev.balsa.proxy.backend.RouteLimits;

/** The delays and timeouts for retries of refused requests. Thread-safe, like the limits that are its only state. */
public final class Retry {
    /** The retry delay while no leader is known. */
    private static final long NO_LEADER_MILLIS = 5;

    private static final long SOON_MILLIS = 1;

    private final RouteLimits limits;

    public Retry(RouteLimits limits) {
        this.limits = limits;
    }

    /** Returns the milliseconds until the next attempt, or -1 on timeout. The first refusal starts the timeout. */
    public long delayMillis(Pending pending, Refusal refusal) {
        // A leadership transfer first makes the group busy, which must not shorten the wait for the new leader.
        if (!(refusal instanceof Refusal.Busy)) {
            pending.retry().limit(limits.routeTimeoutMillis());
        }
        if (!pending.retry().mayRetry(limits.busyWaitMillis())) {
            return -1;
        }
        return refusal instanceof Refusal.NotLeader(String leader) && leader.isEmpty() ? NO_LEADER_MILLIS : SOON_MILLIS;
    }
}
