package dev.balsa.raft.jraft.lease;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Withholds the followers' acknowledgements from Raft until every holder of a replica lease has the entries, and until
 * the leader's own promise to an earlier leader has expired. A commit needs such an acknowledgement, so the commit
 * index never passes the log of a holder. Thread-safe; acknowledgements are released outside the monitor.
 */
final class CommitBarrier {
    /** The time for which a follower that has delayed commits must keep up before it gets another lease. */
    static final long PROBATION_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** An acknowledgement that has waited this long for a holder counts as a delayed commit. */
    private static final long LATE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    /** The timer is not moved when another holder starts to lag, so it must not be set far ahead. */
    private static final long TIMER_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(20);

    private final LeaseContext context;
    private final Promise promise;
    private final Map<String, Follower> followers = new LinkedHashMap<>();
    private final List<Withheld> withheld = new ArrayList<>();
    private long term;
    /** The highest index that any follower has acknowledged in the term, and the highest that Raft knows of. */
    private long acknowledged;

    private long released;
    private boolean timerSet;
    private volatile List<String> holders = List.of();

    private record Withheld(long index, long sinceNanos, Runnable release) {}

    private static final class Follower {
        long acknowledged;
        /** The index that it must have acknowledged by its next request, and the time of the last one. */
        long expected;

        long askedNanos;
        boolean holds;
        long holdsUntilNanos;
        boolean onProbation;
        long probationUntilNanos;

        void beginProbation(long nowNanos) {
            onProbation = true;
            probationUntilNanos = nowNanos + PROBATION_NANOS;
        }
    }

    CommitBarrier(LeaseContext context, Promise promise) {
        this.context = context;
        this.promise = promise;
    }

    /** Returns the followers that may hold a lease. */
    List<String> holders() {
        return holders;
    }

    synchronized boolean hasAcknowledged(String member, long ofTerm) {
        return ofTerm == term && followers.containsKey(member);
    }

    /** Runs {@code release} when Raft may count a follower's acknowledgement of the entries up to {@code index}. */
    void acknowledged(String member, long ofTerm, long index, Runnable release) {
        List<Runnable> due = new ArrayList<>(2);
        synchronized (this) {
            if (ofTerm > term) {
                // Raft ignores the acknowledgements of an earlier term, whose leases the promises now cover.
                withheld.forEach(stale -> due.add(stale.release));
                withheld.clear();
                followers.clear();
                holders = List.of();
                term = ofTerm;
                acknowledged = 0;
                released = 0;
            }
            if (ofTerm < term) {
                due.add(release);
            } else {
                Follower follower = followers.computeIfAbsent(member, _ -> new Follower());
                follower.acknowledged = Math.max(follower.acknowledged, index);
                acknowledged = Math.max(acknowledged, index);
                withheld.add(new Withheld(index, context.nanos(), release));
                collect(due);
            }
        }
        due.forEach(Runnable::run);
    }

    /**
     * Makes a follower a holder for the remaining time of the leader's lease, unless it lags.
     *
     * @return the index that the follower must have before it uses the lease, or 0 for a refusal
     */
    synchronized long grant(String member, long ofTerm, long nanos) {
        Follower follower = ofTerm == term ? followers.get(member) : null;
        if (follower == null) {
            return 0;
        }
        long now = context.nanos();
        boolean renews = follower.expected > 0 && now - follower.askedNanos < nanos;
        boolean lags = follower.acknowledged < (renews ? follower.expected : acknowledged);
        follower.expected = acknowledged;
        follower.askedNanos = now;
        if (lags && follower.onProbation) {
            follower.beginProbation(now);
        }
        follower.onProbation &= follower.probationUntilNanos - now > 0;
        if (lags || follower.onProbation || released == 0) {
            return 0;
        }
        if (!follower.holds || now + nanos - follower.holdsUntilNanos > 0) {
            follower.holdsUntilNanos = now + nanos;
        }
        follower.holds = true;
        listHolders();
        // A follower of an earlier release that does not sync its log can have lost entries that it has acknowledged.
        return Math.max(released, follower.acknowledged);
    }

    private void collect(List<Runnable> due) {
        long delay = promise.delayNanos(context, term);
        long limit = delay > 0 ? 0 : Long.MAX_VALUE;
        if (!holders.isEmpty()) {
            long now = context.nanos();
            for (Follower follower : followers.values()) {
                long left = follower.holdsUntilNanos - now;
                if (follower.holds && left <= 0) {
                    expire(follower, now);
                } else if (follower.holds && follower.acknowledged < acknowledged) {
                    limit = Math.min(limit, follower.acknowledged);
                    delay = delay > 0 ? Math.min(delay, left) : left;
                }
            }
        }
        for (Iterator<Withheld> each = withheld.iterator(); each.hasNext(); ) {
            Withheld one = each.next();
            if (one.index <= limit) {
                each.remove();
                released = Math.max(released, one.index);
                due.add(one.release);
            }
        }
        if (!withheld.isEmpty() && !timerSet) {
            timerSet = true;
            context.schedule(this::onTimer, Math.min(delay, TIMER_NANOS_MAX));
        }
    }

    private void expire(Follower follower, long now) {
        follower.holds = false;
        if (withheld.stream().anyMatch(one -> one.index > follower.acknowledged && now - one.sinceNanos > LATE_NANOS)) {
            follower.beginProbation(now);
        }
        listHolders();
    }

    private void listHolders() {
        holders = followers.entrySet().stream()
                .filter(entry -> entry.getValue().holds)
                .map(Map.Entry::getKey)
                .toList();
    }

    private void onTimer() {
        List<Runnable> due = new ArrayList<>();
        synchronized (this) {
            timerSet = false;
            collect(due);
        }
        due.forEach(Runnable::run);
    }
}
