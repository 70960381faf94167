package dev.balsa.node.engine;

/**
 * The access statistics for OBJECT IDLETIME, OBJECT FREQ and eviction: 24 bits per key. They are local to this replica
 * and not part of the replicated state, so the frequency counter may use its own random generator. Owned by the engine
 * thread.
 *
 * <p>The counter uses Redis' arithmetic (LFU with a log factor, time-based decay, initial value 5), so that its values
 * have the same meaning.
 */
final class AccessClock {
    private static final int LOG_FACTOR = 10;
    private static final int DECAY_MINUTES = 1;

    private static final int COUNTER_START = 5;
    private static final int COUNTER_MAX = 255;
    private static final int SECONDS_MASK = 0xff_ffff;
    private static final int MINUTES_MASK = 0xffff;
    /** A read uses the clock, so its access may be later than the time of the entries that are applied next. */
    private static final int AHEAD_MINUTES = 10;

    private int logFactor = LOG_FACTOR;
    private int decayMinutes = DECAY_MINUTES;
    private boolean counted;
    private boolean still;
    private long generator = 0x9e37_79b9_7f4a_7c15L;

    void frequencies(int logFactor, int decayMinutes) {
        this.logFactor = logFactor;
        this.decayMinutes = decayMinutes;
    }

    /**
     * Called at the start of a command. As in Redis, a command counts as one access to a key, however often it reads or
     * changes the key.
     *
     * @param noTrace whether the command's changes do not count as accesses
     */
    void begin(boolean noTrace) {
        counted = noTrace;
        still = noTrace;
    }

    /** The clock of a key that is written for the first time. */
    int first(AccessPolicy policy, long nowMillis) {
        counted = true;
        return switch (policy) {
            case RECENCY, MODIFICATION -> seconds(nowMillis);
            case FREQUENCY -> (minutes(nowMillis) << 8) | COUNTER_START;
        };
    }

    /** The clock after a change. */
    int changed(AccessPolicy policy, int clock, long nowMillis) {
        boolean keeps = still || counted && policy == AccessPolicy.FREQUENCY;
        return keeps ? clock : touched(policy, clock, nowMillis);
    }

    /** The clock after an access. */
    int touched(AccessPolicy policy, int clock, long nowMillis) {
        counted = true;
        return switch (policy) {
            case RECENCY, MODIFICATION -> seconds(nowMillis);
            case FREQUENCY -> (minutes(nowMillis) << 8) | raised(frequency(policy, clock, nowMillis));
        };
    }

    /** Seconds since the last access; under FREQUENCY, since the minute in which the last access was counted. */
    long idleSeconds(AccessPolicy policy, int clock, long nowMillis) {
        return switch (policy) {
            case RECENCY, MODIFICATION -> elapsed(clock, seconds(nowMillis), SECONDS_MASK, AHEAD_MINUTES * 60);
            case FREQUENCY -> quietMinutes(clock, nowMillis) * 60L;
        };
    }

    private static int quietMinutes(int clock, long nowMillis) {
        return elapsed(clock >>> 8, minutes(nowMillis), MINUTES_MASK, AHEAD_MINUTES);
    }

    private static int elapsed(int from, int to, int mask, int aheadMax) {
        return Math.max(0, ((to - from + aheadMax) & mask) - aheadMax);
    }

    /** The counter after its decay; 0 under RECENCY. */
    int frequency(AccessPolicy policy, int clock, long nowMillis) {
        if (policy != AccessPolicy.FREQUENCY) {
            return 0;
        }
        int quietMinutes = quietMinutes(clock, nowMillis);
        return Math.max(0, (clock & 0xff) - (decayMinutes == 0 ? 0 : quietMinutes / decayMinutes));
    }

    /** The clock of a key last accessed {@code seconds} ago; -1 if recency is not tracked. */
    int idle(AccessPolicy policy, long seconds, long nowMillis) {
        return policy != AccessPolicy.FREQUENCY ? (int) (seconds(nowMillis) - seconds) & SECONDS_MASK : -1;
    }

    /** The clock of a key with the given counter; -1 if frequency is not tracked. */
    int counted(AccessPolicy policy, int frequency, long nowMillis) {
        return policy == AccessPolicy.FREQUENCY ? (minutes(nowMillis) << 8) | (frequency & 0xff) : -1;
    }

    private int raised(int counter) {
        if (counter == COUNTER_MAX) {
            return counter;
        }
        generator ^= generator << 13;
        generator ^= generator >>> 7;
        generator ^= generator << 17;
        double random = 1.0 / ((double) Math.max(0, counter - COUNTER_START) * logFactor + 1);
        return (generator >>> 11) * 0x1.0p-53 < random ? counter + 1 : counter;
    }

    private static int seconds(long millis) {
        return (int) (millis / 1000) & SECONDS_MASK;
    }

    private static int minutes(long millis) {
        return (int) (millis / 60_000) & MINUTES_MASK;
    }
}
