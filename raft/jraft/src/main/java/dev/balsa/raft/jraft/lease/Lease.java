package dev.balsa.raft.jraft.lease;

import java.util.concurrent.TimeUnit;

/**
 * The right to read locally until a time. The wall clock can only shorten a lease: it detects a suspension of the
 * machine, which the monotonic clock does not count.
 */
record Lease(long term, long untilNanos, long untilWallMillis) {
    static final Lease NONE = new Lease(0, 0, 0);

    /** The slowest clock must run at this share of the rate of the fastest. */
    private static final double RATE_MIN = 0.9;

    /** A reading of both clocks before a request is sent, from which the resulting lease counts. */
    record Start(long nanos, long wallMillis) {
        static Start now(LeaseContext context) {
            return new Start(context.nanos(), context.wallMillis());
        }

        /** Returns the lease that ends before the grantor's clock has advanced by {@code grantedNanos}. */
        Lease lease(long term, long grantedNanos) {
            long usable = (long) ((double) grantedNanos * RATE_MIN);
            return new Lease(term, nanos + usable, wallMillis + TimeUnit.NANOSECONDS.toMillis(usable));
        }
    }

    /** Returns the time left; 0 if the lease has expired. */
    long remainingNanos(LeaseContext context) {
        return term == 0
                ? 0
                : Math.max(
                        0,
                        Math.min(
                                untilNanos - context.nanos(),
                                TimeUnit.MILLISECONDS.toNanos(untilWallMillis - context.wallMillis())));
    }

    /** Replies can be reordered. */
    Lease later(Lease other) {
        return other.term > term || other.term == term && other.untilNanos - untilNanos > 0 ? other : this;
    }
}
