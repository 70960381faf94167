package dev.balsa.node.replica;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Triggers a snapshot when a restart would read more log than data, or would take longer to replay commands than to
 * load the data. Owned by the group's loop, except for {@link #saved}.
 */
public final class SnapshotTrigger {
    /** The total apply time from which a replay delays a restart noticeably. */
    private static final long MIN_APPLY_NANOS = TimeUnit.SECONDS.toNanos(1);
    /**
     * A snapshot is written and loaded at about 100 MB/s and affects client latency, so it is triggered only after four
     * times that duration has been spent on commands.
     */
    private static final long NANOS_PER_DATA_BYTE = 40;

    private final LongSupplier minLogBytes;
    private final Runnable start;
    private long sinceBytes;
    private long sinceNanos;
    private boolean started;
    private volatile boolean reset;

    /** @param start starts a snapshot of the group; may fail silently */
    public SnapshotTrigger(LongSupplier minLogBytes, Runnable start) {
        this.minLogBytes = minLogBytes;
        this.start = start;
    }

    /**
     * Called when a log entry has been applied.
     *
     * @param nanos the execution time of its commands
     * @param dataBytes the current size of the data that a snapshot would hold
     */
    void applied(int bytes, long nanos, long dataBytes) {
        if (reset) {
            reset = false;
            started = false;
            sinceBytes = 0;
            sinceNanos = 0;
        }
        sinceBytes += bytes;
        sinceNanos += nanos;
        boolean large = sinceBytes >= minLogBytes.getAsLong() && sinceBytes >= dataBytes;
        boolean slow = sinceNanos >= MIN_APPLY_NANOS && sinceNanos / NANOS_PER_DATA_BYTE >= dataBytes;
        if (!started && (large || slow)) {
            started = true;
            start.run();
        }
    }

    /** Requests a snapshot regardless of the size of the log. */
    void force() {
        start.run();
    }

    /** Resets the counters after a snapshot has been saved or has failed. */
    public void saved() {
        reset = true;
    }
}
