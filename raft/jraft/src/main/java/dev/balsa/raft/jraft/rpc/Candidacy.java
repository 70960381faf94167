package dev.balsa.raft.jraft.rpc;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Has a member that is still applying its log let the others try first in an election: as a leader it would serve
 * nobody until it is done. It votes all the same, and after a while it stands, for it may be the only one that can win.
 * Thread-safe by its lock.
 */
final class Candidacy {
    /** Of a node that always stands. */
    static final Candidacy EAGER = new Candidacy(() -> false, 0);

    private static final int TIMEOUTS_WAITED = 3;

    private final BooleanSupplier behind;
    private final long waitNanos;
    private boolean waited;
    private long firstNanos;
    private long lastNanos;

    Candidacy(BooleanSupplier behind, long electionTimeoutMillis) {
        this.behind = behind;
        this.waitNanos = TIMEOUTS_WAITED * TimeUnit.MILLISECONDS.toNanos(electionTimeoutMillis);
    }

    /** Whether it may ask for a vote now. */
    synchronized boolean mayCampaign(long nowNanos) {
        if (!behind.getAsBoolean()) {
            return true;
        }
        if (!waited || nowNanos - lastNanos > 2 * waitNanos) {
            // There has been a leader since it asked last.
            firstNanos = nowNanos;
        }
        waited = true;
        lastNanos = nowNanos;
        return nowNanos - firstNanos >= waitNanos;
    }
}
