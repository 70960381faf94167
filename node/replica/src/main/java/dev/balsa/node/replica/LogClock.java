package dev.balsa.node.replica;

import java.util.function.LongSupplier;

/**
 * The leader's clock for log entries. It never returns less than an earlier result or than the applied log time, so log
 * time does not go backward when a node with a slightly slow clock becomes leader. It runs at half speed until the wall
 * clock has caught up. Only {@link LogRewind} sets it back. Owned by the group's loop.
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
    /** True while an entry that sets the log time back is in flight. */
    private boolean rewinding;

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

    /** Returns a time for an entry that must not advance the log time, even if an entry before it is a rewind. */
    long passedMillis() {
        return Math.min(lastMillis, wallMillis.getAsLong());
    }

    /** Returns the highest time that this clock has returned or seen since it was last set. */
    long lastMillis() {
        return lastMillis;
    }

    /** Called on the leader when an entry with this log time has been applied. */
    void applied(long logMillis) {
        if (!rewinding) {
            lastMillis = Math.max(lastMillis, logMillis);
        }
    }

    /** Continues from the log time of another leader. */
    void reset(long logMillis) {
        lastMillis = logMillis;
        rewinding = false;
    }

    /** Goes back to this time, and ignores the log time until {@link #endRewind}. */
    void beginRewind(long millis) {
        lastMillis = millis;
        rewinding = true;
    }

    void endRewind() {
        rewinding = false;
    }
}
