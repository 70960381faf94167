package dev.balsa.node.clock;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/*
 * Each wall clock is kept as its offset from this process's monotonic clock. The reading of another node is an
 * interval as wide as its round trip (Cristian, "Probabilistic Clock Synchronization", 1989). A vote finds two bounds:
 *
 *     earliest   the latest time that a majority of the clocks has reached
 *     latest     the earliest time that a majority of the clocks has not passed
 *
 * With all clocks known, both are the median. A minority of wrong clocks can widen the range, but cannot move it away
 * from the right time. The time therefore steps only when it is outside the range, and only to the nearer bound.
 */
/**
 * The time of the cluster, as one node sees it. It is the node's wall clock for as long as that is plausible, and
 * otherwise continues by the monotonic clock. Thread-safe; reading the time takes no lock.
 */
public final class ClusterClock {
    /** Clocks that differ by less agree. */
    static final long TOLERANCE_MILLIS = 1_000;
    /** A step must last this long, so that a brief error of all clocks expires no keys. */
    static final long STEP_DELAY_MILLIS = 2_000;
    /** The longest wait of a leader for the first agreement. */
    static final long CONFIRM_MILLIS = 2_000;

    static final long READING_MAX_MILLIS = 5_000;

    private static final Logger LOG = LoggerFactory.getLogger(ClusterClock.class);

    private static final long NONE = Long.MAX_VALUE;

    private final LongSupplier wallMillis;
    private final LongSupplier nanos;
    private final Map<String, Reading> readings = new HashMap<>();
    private volatile long offset;
    private volatile long latestOffset = NONE;
    /** True once a majority has agreed on a time. */
    private boolean confirmed;

    private long disputedSince = NONE;
    private long awaitedSince = NONE;

    /** The bounds of the offset of a clock, and the monotonic time at which they were known. */
    private record Reading(long lowOffset, long highOffset, long at) {}

    /**
     * @param wallMillis this node's wall clock
     * @param nanos a monotonic clock
     */
    public ClusterClock(LongSupplier wallMillis, LongSupplier nanos) {
        this.wallMillis = wallMillis;
        this.nanos = nanos;
        offset = readOwn().lowOffset;
    }

    /** Returns the time in milliseconds since the epoch. */
    public long millis() {
        long wall = wallMillis.getAsLong();
        long expected = monotonicMillis() + offset;
        return Math.abs(wall - expected) <= TOLERANCE_MILLIS ? wall : expected;
    }

    /** Returns a time that neither this clock nor a majority has passed, or Long.MAX_VALUE without a majority. */
    public long latestMillis() {
        long latest = latestOffset;
        return latest == NONE ? Long.MAX_VALUE : monotonicMillis() + Math.max(latest, offset);
    }

    /** Returns how far this node's wall clock is ahead of the time; 0 if they agree, and negative if it is behind. */
    public long errorMillis() {
        return error(readOwn());
    }

    private long error(Reading own) {
        long error = Math.clamp(offset, own.lowOffset, own.highOffset) - offset;
        return Math.abs(error) <= TOLERANCE_MILLIS ? 0 : error;
    }

    /** Returns true once a majority has agreed on a time, or callers have waited long enough for that. */
    public synchronized boolean tryConfirm() {
        awaitedSince = Math.min(awaitedSince, monotonicMillis());
        return confirmed || monotonicMillis() - awaitedSince >= CONFIRM_MILLIS;
    }

    synchronized boolean isConfirmed() {
        return confirmed;
    }

    /** Returns whether a step is waiting for its delay. */
    synchronized boolean isDisputed() {
        return disputedSince != NONE;
    }

    long monotonicMillis() {
        return Math.floorDiv(nanos.getAsLong(), 1_000_000);
    }

    /** Records the wall clock of another node, which it has read since the monotonic time {@code askedAt}. */
    synchronized void record(String node, long millis, long askedAt) {
        long now = monotonicMillis();
        readings.put(node, new Reading(millis - now, millis - askedAt, now));
    }

    /** The thread can be paused between two readings, so its own clock has an interval too. */
    private Reading readOwn() {
        long before = monotonicMillis();
        long wall = wallMillis.getAsLong();
        long after = monotonicMillis();
        return new Reading(wall - after, wall - before, after);
    }

    /**
     * Compares the time with the clocks of this node and of the others. Returns whether it has stepped.
     *
     * @param others the other nodes that have a vote, including those that are down
     */
    synchronized boolean vote(Collection<String> others) {
        Reading own = readOwn();
        if (error(own) == 0) {
            offset = Math.clamp(offset, own.lowOffset, own.highOffset);
        }
        readings.keySet().retainAll(others);
        readings.values().removeIf(reading -> own.at - reading.at > READING_MAX_MILLIS);
        List<Reading> all = new ArrayList<>(readings.values());
        all.add(own);
        int majority = (others.size() + 1) / 2 + 1;
        if (all.size() < majority) {
            latestOffset = NONE;
            disputedSince = NONE;
            return false;
        }
        long earliest = sorted(all, Reading::lowOffset)[all.size() - majority];
        long[] highs = sorted(all, Reading::highOffset);
        long latest = Math.max(earliest, highs[majority - 1]);
        // A node that starts has no history to break a tie. A time that is too early expires no keys.
        long reached = highs[all.size() - majority];
        long target = Math.clamp(offset, earliest, confirmed ? latest : reached);
        boolean steps = moveTo(target, own);
        latestOffset = latest;
        confirmed |= latest - reached <= TOLERANCE_MILLIS;
        return steps;
    }

    private boolean moveTo(long target, Reading own) {
        long step = target - offset;
        if (Math.abs(step) <= TOLERANCE_MILLIS) {
            offset = error(own) == 0 ? offset : target;
            disputedSince = NONE;
            return false;
        }
        disputedSince = Math.min(disputedSince, own.at);
        if (confirmed && own.at - disputedSince < STEP_DELAY_MILLIS) {
            return false;
        }
        LOG.warn("the time steps by {} ms, to that of a majority of the nodes' clocks", step);
        offset = target;
        disputedSince = NONE;
        return true;
    }

    private static long[] sorted(List<Reading> readings, ToLongFunction<Reading> bound) {
        return readings.stream().mapToLong(bound).sorted().toArray();
    }
}
