package dev.balsa.node.status;

import dev.balsa.raft.Slowness;

/** The lasting delays of a node, as {@link Slowness} defines them. */
public record DelayFacts(long syncMillis, long starvedMillis, long roundTripMillis, long extraWaitMillis) {
    /** Elections take seconds from here on. */
    private static final long SLOW_SYNC_MILLIS = 80;
    /** A busy machine delays a thread by a few milliseconds, and an exhausted quota by most of its 100 ms. */
    private static final long STARVED_MILLIS = 40;

    private static final long LONG_ROUND_TRIP_MILLIS = 100;

    public boolean hasSlowDisk() {
        return syncMillis >= SLOW_SYNC_MILLIS;
    }

    public boolean isStarved() {
        return starvedMillis >= STARVED_MILLIS;
    }

    public boolean isDistant() {
        return roundTripMillis >= LONG_ROUND_TRIP_MILLIS;
    }

    public static DelayFacts of(Slowness measured) {
        return new DelayFacts(
                measured.syncMillis(),
                measured.starvedMillis(),
                measured.roundTripMillis(),
                measured.extraWaitMillis());
    }
}
