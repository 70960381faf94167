package dev.balsa.raft.jraft.rpc;

import java.util.concurrent.TimeUnit;

/**
 * The shortest round-trip time of the last ten to twenty seconds, which excludes queuing and disks (the windowed
 * minimum of BBR). Written by one event loop, and read by any thread.
 */
final class RoundTrip {
    private static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(10);

    private long current = Long.MAX_VALUE;
    private long sinceNanos;
    private volatile long shortest;

    void record(long sentNanos, long nowNanos) {
        long nanos = nowNanos - sentNanos;
        if (shortest == 0 || nowNanos - sinceNanos > WINDOW_NANOS) {
            shortest = Math.min(current, nanos);
            current = nanos;
            sinceNanos = nowNanos;
        } else if (nanos < current) {
            current = nanos;
            shortest = Math.min(shortest, nanos);
        }
    }

    /** Returns 0 if no reply has arrived yet. */
    long nanos() {
        return shortest;
    }
}
