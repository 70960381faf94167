package dev.balsa.node.replica;

import java.util.function.LongSupplier;

/**
 * The leader's clock for log entries. It never returns less than an earlier result or than the applied log time, so log
 * time does not go backward when the wall clock is set back or a node with a slow clock becomes leader. Stopping until
 * the wall clock catches up could suspend all timeouts for hours, so the clock runs at half speed instead, and timeouts
 * take at most twice as long. Owned by the group's loop.
 */
final class LogClock {
    private static final long RECENT_NANOS = 100_000;

    private static final long SLOW_NANOS_A_MILLI = 2_000_000;

    private final LongSupplier wallMillis;
    private final LongSupplier nanos;
    private long lastMillis;
    private long readNanos = Long.MIN_VALUE;
    /** The start of half-speed mode. The mode is active only while {@code slowMillis} equals {@code lastMillis}. */
    private long slowFromMillis;

    private long slowFromNanos;
    private long slowMillis = Long.MIN_VALUE;

    /**
     * @param wallMillis milliseconds since the epoch; may jump at any time
     * @param nanos a monotonic clock
     */
    LogClock(LongSupplier wallMillis, LongSupplier nanos) {
        this.wallMillis = wallMillis;
        this.nanos = nanos;
    }

    /** Returns the current time for stamping an entry or executing a read. */
    long nowMillis() {
        long wall = wallMillis.getAsLong();
        lastMillis = wall < lastMillis ? slowly() : wall;
        return lastMillis;
    }

    private long slowly() {
        long now = nanos.getAsLong();
        if (slowMillis != lastMillis) {
            slowFromMillis = lastMillis;
            slowFromNanos = now;
        }
        slowMillis = slowFromMillis + (now - slowFromNanos) / SLOW_NANOS_A_MILLI;
        return slowMillis;
    }

    /**
     * Like {@link #nowMillis}, but cached for up to 0.1 ms: reading the clock costs a tenth of a short command.
     *
     * @param nowNanos the current monotonic time
     */
    long recentMillis(long nowNanos) {
        long passed = nowNanos - readNanos;
        if (passed >= RECENT_NANOS || passed < 0) {
            readNanos = nowNanos;
            return nowMillis();
        }
        return lastMillis;
    }

    /** Called when an entry with this log time has been applied. */
    void applied(long logMillis) {
        lastMillis = Math.max(lastMillis, logMillis);
    }
}
