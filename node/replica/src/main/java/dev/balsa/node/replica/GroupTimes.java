package dev.balsa.node.replica;

import dev.balsa.proxy.latency.LatencyBuckets;
import dev.balsa.raft.StepTimes;
import org.jspecify.annotations.Nullable;

/**
 * How long the steps of writes and reads took in one group since the process began, and when those of the request that
 * runs now were over. Thread-safe.
 */
public final class GroupTimes implements StepTimes {
    /** From the arrival of a request to its execution, in nanoseconds. */
    public record Steps(long queue, long log, long sync, long majority, long apply) {}

    /**
     * When the steps of an entry, or of a round for reads, were over: by System.nanoTime().
     *
     * @param left for the log
     * @param agreed committed, or confirmed
     */
    record Way(long left, long syncBegan, long syncEnded, long agreed) {}

    private record Span(long from, long to) {}

    private final LatencyBuckets syncs = new LatencyBuckets();
    private final LatencyBuckets commits = new LatencyBuckets();
    private final LatencyBuckets readRounds = new LatencyBuckets();
    private volatile Span sync = new Span(0, 0);
    private volatile @Nullable Way round;
    /** Of the last entry that was committed here; owned by the thread that hears of it, and then hands it on. */
    private @Nullable Way committed;
    /** Of the entry that is applied now; owned by the group's loop. */
    private @Nullable Way applied;

    /** Of the log here. */
    public LatencyBuckets syncs() {
        return syncs;
    }

    /** Of entries proposed here. */
    public LatencyBuckets commits() {
        return commits;
    }

    /** Of rounds begun here. */
    public LatencyBuckets readRounds() {
        return readRounds;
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
        committed = new Way(now - nanos, last.from, last.to, now);
    }

    @Override
    public void confirmed(long nanos) {
        readRounds.record(nanos);
        long now = System.nanoTime();
        round = new Way(now - nanos, 0, 0, now);
    }

    /** That of the entry of which {@link #committed} told last, on the same thread. */
    @Nullable Way committedWay() {
        return committed;
    }

    /** The entry that came this way is applied from now on; null: none of this replica's own. On the group's loop. */
    void applies(@Nullable Way way) {
        applied = way;
    }

    /** The steps of the request that runs now; on the group's loop. */
    public Steps steps(long arrivedNanos, long beganNanos) {
        Way way = applied == null ? round : applied;
        if (way == null || way.agreed - arrivedNanos <= 0) {
            // It had no way to go but the queue.
            return new Steps(Math.max(0, beganNanos - arrivedNanos), 0, 0, 0, 0);
        }
        long left = Math.max(0, way.left - arrivedNanos);
        long agreed = Math.max(left, way.agreed - arrivedNanos);
        long syncBegan = Math.clamp(way.syncBegan - arrivedNanos, left, agreed);
        long syncEnded = Math.clamp(way.syncEnded - arrivedNanos, syncBegan, agreed);
        return new Steps(left, syncBegan - left, syncEnded - syncBegan, agreed - syncEnded,
                Math.max(0, beganNanos - arrivedNanos - agreed));
    }
}
