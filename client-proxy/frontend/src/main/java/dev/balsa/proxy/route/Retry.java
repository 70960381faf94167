package dev.balsa.proxy.route;

import dev.balsa.proxy.backend.Request.Refusal;
import dev.balsa.proxy.backend.RouteLimits;

/**
 * How long a refused request is tried again, and what it is answered with in the end.
 *
 * <p>Thread-safe: stateless but for the limits, which are.
 */
public final class Retry {
    /** Wait until the request is tried again, while no leader is known. */
    private static final long NO_LEADER_MILLIS = 10;
    private static final long SOON_MILLIS = 1;

    private final RouteLimits limits;

    public Retry(RouteLimits limits) {
        this.limits = limits;
    }

    /**
     * Milliseconds until the request may be submitted again, or -1: it has waited long enough. Notes the first
     * refusal's time.
     */
    public long delayMillis(Pending pending, Refusal refusal) {
        long now = System.nanoTime();
        boolean busy = refusal instanceof Refusal.Busy;
        if (pending.deadlineNanos() == 0) {
            long timeout = busy ? limits.busyWaitMillis() : limits.routeTimeoutMillis();
            pending.deadlineNanos(Math.max(1, now + timeout * 1_000_000));
        }
        if (now - pending.deadlineNanos() >= 0) {
            return -1;
        }
        return refusal instanceof Refusal.NotLeader(String leader) && leader.isEmpty() ? NO_LEADER_MILLIS : SOON_MILLIS;
    }
}
