package dev.balsa.node.replica;

import dev.balsa.proxy.latency.LatencyBuckets;
import dev.balsa.raft.StepTimes;
import org.jspecify.annotations.Nullable;

/**
 * Latency histograms for the steps of writes and reads in one group since the process started, and the step timestamps
 * of the current request. Thread-safe.
 */
public final class GroupTimes implements StepTimes {
    /** The latency breakdown from the arrival of a request to its execution, in nanoseconds. */
    public record Steps(long queue, long log, long sync, long majority, long apply) {}

    /**
     * The times at which the steps of an entry or a ReadIndex round ended, by System.nanoTime().
     *
     * @param left the time at which it was submitted to Raft
     * @param agreed the time at which it was committed or confirmed
     */
    record Timeline(long left, long syncBegan, long syncEnded, long agreed) {}

    private record Span(long from, long to) {}

    private final LatencyBuckets syncs = new LatencyBuckets();
    private final LatencyBuckets commits = new LatencyBuckets();
    private final LatencyBuckets readRounds = new LatencyBuckets();
    private final ReadCounts reads = new ReadCounts();
    private volatile Span sync = new Span(0, 0);
    private volatile @Nullable Timeline round;
    /** Timestamps of the last entry committed here. Owned by the Raft thread, which passes them to the loop. */
    private @Nullable Timeline committed;
    /** Timestamps of the entry that is being applied. Owned by the group's loop. */
    private @Nullable Timeline applied;

    /** Returns the fsync latencies of the local log. */
    public LatencyBuckets syncs() {
        return syncs;
    }

    /** Returns the commit latencies of entries proposed by this replica. */
    public LatencyBuckets commits() {
        return commits;
    }

    /** Returns the latencies of ReadIndex rounds started by this replica. */
    public LatencyBuckets readRounds() {
        return readRounds;
    }

    public ReadCounts reads() {
        return reads;
    }

    @Override
    public void synced(long nanos) {
        syncs.record(nanos);
        long now = System.nanoTime();
        sync = new Span(now - nanos, now);
    }

    @Override
    public void committed(long nanos) {
        commits.record(nanos);
        long now = System.nanoTime();
        Span last = sync;
        committed = new Timeline(now - nanos, last.from, last.to, now);
    }

    @Override
    public void confirmed(long nanos) {
        readRounds.record(nanos);
        long now = System.nanoTime();
        round = new Timeline(now - nanos, 0, 0, now);
    }

    /** Returns the timestamps from the last call of {@link #committed}. Must be called on the same thread. */
    @Nullable
    Timeline committedTimeline() {
        return committed;
    }

    /** Sets the timestamps of the entry being applied; null if it was not proposed here. Called on the group's loop. */
    void applies(@Nullable Timeline timeline) {
        applied = timeline;
    }

    /** Returns the latency breakdown of the current request. Called on the group's loop. */
    public Steps steps(long arrivedNanos, long beganNanos) {
        Timeline timeline = applied == null ? round : applied;
        if (timeline == null || timeline.agreed - arrivedNanos <= 0) {
            // The request waited only in the queue.
            return new Steps(Math.max(0, beganNanos - arrivedNanos), 0, 0, 0, 0);
        }
        long left = Math.max(0, timeline.left - arrivedNanos);
        long agreed = Math.max(left, timeline.agreed - arrivedNanos);
        long syncBegan = Math.clamp(timeline.syncBegan - arrivedNanos, left, agreed);
        long syncEnded = Math.clamp(timeline.syncEnded - arrivedNanos, syncBegan, agreed);
        return new Steps(
                left,
                syncBegan - left,
                syncEnded - syncBegan,
                agreed - syncEnded,
                Math.max(0, beganNanos - arrivedNanos - agreed));
    }
}
