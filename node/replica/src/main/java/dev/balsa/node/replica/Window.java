package dev.balsa.node.replica;

/**
 * The number of entries or ReadIndex rounds that a leader keeps in flight. A request that finds the window full waits
 * up to a round trip, and each additional message costs CPU time, so the window grows with the round-trip time to the
 * quorum. Stateless.
 */
public final class Window {
    public static final int ENTRIES_MAX = 32;

    private static final int ROUNDS_MAX = 64;
    /** Below this time the processors limit the throughput, and larger batches pay. */
    private static final long NEAR_NANOS = 500_000;
    /** The intervals between messages for which the windows suffice. An entry costs far more than a round. */
    private static final long ENTRY_NANOS = 250_000;

    private static final long ROUND_NANOS = 62_500;

    /** The intervals at which a {@link Pacer} sends. A request waits half an interval on average. */
    private static final long ENTRY_GAP_NANOS_MAX = 600_000;

    private static final long ROUND_GAP_NANOS_MAX = 200_000;

    private Window() {}

    /** One entry is replicated while the previous one is synced. */
    static int ofEntries(long roundTripNanos) {
        return roundTripNanos < NEAR_NANOS ? 2 : (int) Math.min(ENTRIES_MAX, 2 + roundTripNanos / ENTRY_NANOS);
    }

    static int ofReadRounds(long roundTripNanos) {
        return roundTripNanos < NEAR_NANOS ? 1 : (int) Math.min(ROUNDS_MAX, roundTripNanos / ROUND_NANOS);
    }

    /** Returns the least time between two entries that are not full. */
    static long entryGapNanos(long roundTripNanos) {
        return roundTripNanos < NEAR_NANOS ? 0 : Math.min(ENTRY_GAP_NANOS_MAX, roundTripNanos / 6);
    }

    static long roundGapNanos(long roundTripNanos) {
        return roundTripNanos < NEAR_NANOS ? 0 : Math.min(ROUND_GAP_NANOS_MAX, roundTripNanos / 20);
    }
}
