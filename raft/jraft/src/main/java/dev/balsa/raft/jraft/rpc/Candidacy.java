package dev.balsa.raft.jraft.rpc;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Delays the candidacy of a member that is still starting or applying its log, because as leader it could serve no
 * client until it has finished. The same applies to a member that prefers to follow. The member still votes, and it
 * campaigns after a delay, since it may be the only one that can win the election. Thread-safe by its lock.
 */
final class Candidacy {
    /** The policy of a node that always campaigns. */
    static final Candidacy EAGER = new Candidacy(() -> false, 0, () -> 0);

    private static final int TIMEOUTS_WAITED = 3;

    private final BooleanSupplier behind;
    private final long waitNanos;
    private final LongSupplier electionMillis;
    private boolean waited;
    private long firstNanos;
    private long lastNanos;

    /** @param electionMillis the current duration of an election, which spaces the attempts of a slow member */
    Candidacy(BooleanSupplier behind, long electionTimeoutMillis, LongSupplier electionMillis) {
        this.electionMillis = electionMillis;
        this.behind = behind;
        this.waitNanos = TIMEOUTS_WAITED * TimeUnit.MILLISECONDS.toNanos(electionTimeoutMillis);
    }

    /** Returns whether the member may request votes. */
    synchronized boolean mayCampaign(long nowNanos) {
        if (!behind.getAsBoolean()) {
            return true;
        }
        long attemptNanos = TimeUnit.MILLISECONDS.toNanos(electionMillis.getAsLong());
        if (!waited || nowNanos - lastNanos > 2 * Math.max(waitNanos, attemptNanos)) {
            // There has been a leader since the last attempt.
            firstNanos = nowNanos;
        }
        waited = true;
        lastNanos = nowNanos;
        return nowNanos - firstNanos >= waitNanos;
    }
}
