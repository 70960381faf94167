package dev.balsa.proxy.route;

import dev.balsa.proxy.backend.Request.Refusal;

/**
 * How long a refused request is tried again, and what it is answered with in the end.
 *
 * <p>Thread-safe: stateless but for the limits, which are.
 */
public final class Retry {
    /** Wait until the request is tried again, while no leader is known. */
    private static final long NO_LEADER_MILLIS = 10;
    private static final long SOON_MILLIS = 1;

    private final Limits limits;

    /** Settings that may change at any time. */
    public interface Limits {
        /** How long a request waits for a group to have a leader. */
        long routeTimeoutMillis();

        /** How long a request waits while too much is in flight. */
        long busyWaitMillis();

        /** How long a write whose leader is lost waits to hear what became of it. */
        default long resumeWritesMillis() {
            return 0;
        }

        /** Whether commands run whose keys belong to several groups. */
        default boolean spansGroups() {
            return false;
        }

        /** Whether even those are atomic over several groups that could be split. */
        default boolean splitsNothing() {
            return false;
        }

        /** How many databases there are. */
        default int databases() {
            return 16;
        }

        /** The most bytes of values that a group may lend to a command. */
        default int crossGroupMaxBytes() {
            return 64 << 20;
        }
    }

    public Retry(Limits limits) {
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

    /** The error, without the minus, for a request that cannot be served in the end. */
    public static String errorLine(Refusal refusal) {
        return switch (refusal) {
            case Refusal.NotLeader _ -> "CLUSTERDOWN The cluster is down";
            case Refusal.Busy(String reason) -> "TRYAGAIN " + reason;
            case Refusal.Moving moving -> moving.line();
            case Refusal.Unavailable(String line) -> line;
        };
    }
}
