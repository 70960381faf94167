package dev.balsa.node.replica;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Decides when a snapshot is worth its work: when a start would read more log than data, or would run commands for
 * longer than it takes to load the data. Owned by the group's loop, except {@link #saved}.
 */
public final class SnapshotTrigger {
    /** Commands that took this long together, on their way from the log, delay a start so that it shows. */
    private static final long MIN_APPLY_NANOS = TimeUnit.SECONDS.toNanos(1);
    /**
     * A snapshot is written and loaded at some 100 MB a second, and clients feel it while it is written: so it comes
     * only when four times as long was spent on commands.
     */
    private static final long NANOS_PER_DATA_BYTE = 40;

    private final LongSupplier minLogBytes;
    private final Runnable start;
    private long sinceBytes;
    private long sinceNanos;
    private boolean started;
    private volatile boolean reset;

    /** @param start begins a snapshot of the group; may fail quietly */
    public SnapshotTrigger(LongSupplier minLogBytes, Runnable start) {
        this.minLogBytes = minLogBytes;
        this.start = start;
    }

    /** An entry of the log was applied.
     *
     * @param nanos what its commands took
     * @param dataBytes what a snapshot would hold now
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

    /** A snapshot was saved, or one failed: count anew. */
    public void saved() {
        reset = true;
    }
}
