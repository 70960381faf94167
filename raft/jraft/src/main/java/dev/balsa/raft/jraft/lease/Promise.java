package dev.balsa.raft.jraft.lease;

import dev.balsa.raft.LeasePolicy;
import java.util.concurrent.TimeUnit;

/**
 * A voter's promise to take part in no commit of a later term for some time. A lease rests on the promises of a quorum,
 * which intersects every commit quorum. A promise must outlive its replica, which may be reopened. Thread-safe.
 */
public final class Promise {
    static final long NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(LeasePolicy.MILLIS_MAX);

    private long term;
    private long untilNanos;
    /** Cleared for good when the time is over, so that no clock can delay a group that uses no leases. */
    private volatile boolean active = true;

    /** Promises are not persisted, so a process assumes that it made the longest one just before it started. */
    public Promise(long processStartNanos) {
        untilNanos = processStartNanos + NANOS_MAX;
    }

    /** Returns a promise with the same end and without a term, because a recovery can move the term back. */
    public synchronized Promise afterRestart() {
        return new Promise(untilNanos - NANOS_MAX);
    }

    /** Returns whether the promise was made. Its leader has committed an entry, so earlier promises are void. */
    boolean make(LeaseContext context, long forTerm, long nanos) {
        if (!context.isTerm(forTerm)) {
            return false;
        }
        extend(forTerm, context.nanos() + nanos);
        // A replica that has entered a later term meanwhile may have acknowledged entries without seeing the promise.
        return context.isTerm(forTerm);
    }

    private synchronized void extend(long forTerm, long until) {
        untilNanos = active && untilNanos - until > 0 ? untilNanos : until;
        term = Math.max(term, forTerm);
        active = true;
    }

    /** Returns the time for which entries of a term must not be committed with this replica's help. */
    long delayNanos(LeaseContext context, long ofTerm) {
        if (!active) {
            return 0;
        }
        synchronized (this) {
            long left = untilNanos - context.nanos();
            active &= left > 0;
            return active && ofTerm > term ? left : 0;
        }
    }
}
