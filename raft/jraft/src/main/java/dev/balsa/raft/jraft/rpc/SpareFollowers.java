package dev.balsa.raft.jraft.rpc;

import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.TimeUnit;

/*
 * An entry is committed when a majority has it. Whoever answers after that has paid for a message, two wake-ups and an
 * fdatasync that nobody waited for. So under load the entries for such a follower gather, and leave together:
 *
 *     follower that commits    1   2   3   4   5   6   7   8   9
 *     spare follower           1               2 3 4 5         6 7 8 9
 *
 * Nobody is appointed. A follower is spare when several of its answers in a row came behind the commit. It ceases to be
 * when a commit had to wait for it, because the other one stands still or the leader's disk does; and after a while in
 * any case, because it may be the nearer one by now.
 */

/** Says how long a leader's entries for a follower may wait for more. Thread-safe by its monitor. */
final class SpareFollowers {
    static final int LATE_ANSWERS = 4;
    static final int SPARE_ANSWERS = 1_000;
    /** Entries gather for so many round trips, so a slow moment of the others costs no more than that. */
    static final int ROUND_TRIPS = 4;
    static final long GATHER_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(10);
    private static final int AVERAGED = 16;

    private final Map<Object, Follower> followers = new WeakHashMap<>();
    /** Of entries that did not wait, on average. */
    private long roundTripNanos;

    private static final class Follower {
        int lateAnswers;
        int spareAnswers;
        long sentNanos;
    }

    /** Entries are sent now; returns how many nanoseconds they may wait. After a pause nothing would gather. */
    synchronized long gatherNanos(Object follower, long nowNanos) {
        Follower one = followers.computeIfAbsent(follower, _ -> new Follower());
        long gather = Math.min(GATHER_NANOS_MAX, ROUND_TRIPS * roundTripNanos);
        boolean busy = nowNanos - one.sentNanos < gather;
        one.sentNanos = nowNanos;
        return busy && one.spareAnswers > 0 ? gather : 0;
    }

    /**
     * A follower has answered entries.
     *
     * @param nanos since they were sent
     * @param gathered whether they were allowed to wait
     * @param awaited whether they were not committed yet
     */
    synchronized void answered(Object follower, long nanos, boolean gathered, boolean awaited) {
        Follower one = followers.computeIfAbsent(follower, _ -> new Follower());
        if (awaited && !gathered) {
            roundTripNanos += (Math.min(nanos, GATHER_NANOS_MAX) - roundTripNanos) / AVERAGED;
        }
        if (one.spareAnswers > 0) {
            // The newest of those that left together may win the race by chance.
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
