package dev.balsa.raft.jraft.rpc;

import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.TimeUnit;

/*
 * An entry is committed when a majority has it. A follower that responds after that has spent a message, two wakeups
 * and an fdatasync that no commit waited for. Under load, the entries for such a follower are therefore batched:
 *
 *     follower that commits    1   2   3   4   5   6   7   8   9
 *     spare follower           1               2 3 4 5         6 7 8 9
 *
 * The role is not assigned. A follower becomes spare when several consecutive responses arrive after the commit. It
 * stops being spare when a commit has to wait for it, because the other follower or the leader's disk has stalled. The
 * role also expires after a while, because the follower may have become the faster one.
 */

/** Decides how long a leader may delay a follower's entries to batch them. Thread-safe by its monitor. */
final class SpareFollowers {
    static final int LATE_ANSWERS = 4;
    static final int SPARE_ANSWERS = 1_000;
    /** The batching delay in round trips, which bounds the cost of a brief stall of the other members. */
    static final int ROUND_TRIPS = 4;

    static final long GATHER_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(10);
    private static final int AVERAGED = 16;

    private final Map<Object, Follower> followers = new WeakHashMap<>();
    /** The average round-trip time of entries that were not delayed. */
    private long roundTripNanos;

    private static final class Follower {
        int lateAnswers;
        int spareAnswers;
        long sentNanos;
    }

    /** Called when entries are sent; returns their maximum delay in nanoseconds. It is 0 after an idle period. */
    synchronized long gatherNanos(Object follower, long nowNanos) {
        Follower one = followers.computeIfAbsent(follower, _ -> new Follower());
        long gather = Math.min(GATHER_NANOS_MAX, ROUND_TRIPS * roundTripNanos);
        boolean busy = nowNanos - one.sentNanos < gather;
        one.sentNanos = nowNanos;
        return busy && one.spareAnswers > 0 ? gather : 0;
    }

    /**
     * Records a follower's response to entries.
     *
     * @param nanos the time since they were sent
     * @param gathered whether they could be delayed for batching
     * @param awaited whether they were still uncommitted
     */
    synchronized void answered(Object follower, long nanos, boolean gathered, boolean awaited) {
        Follower one = followers.computeIfAbsent(follower, _ -> new Follower());
        if (awaited && !gathered) {
            roundTripNanos += (Math.min(nanos, GATHER_NANOS_MAX) - roundTripNanos) / AVERAGED;
        }
        if (one.spareAnswers > 0) {
            // The newest entry of a batch may win the race by chance.
            boolean missed = awaited && (!gathered || nanos > Math.min(GATHER_NANOS_MAX, 2 * roundTripNanos));
            one.spareAnswers = missed ? 0 : one.spareAnswers - 1;
        } else if (awaited) {
            one.lateAnswers = 0;
        } else if (!gathered && ++one.lateAnswers == LATE_ANSWERS) {
            one.lateAnswers = 0;
            one.spareAnswers = SPARE_ANSWERS;
        }
    }
}
