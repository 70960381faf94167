package dev.balsa.chaos.bug;

import java.util.Random;
import java.util.concurrent.TimeUnit;

/**
 * The clocks by which a node measures its leases. Their rate changes at random every few seconds, between the extremes
 * that leases tolerate. Thread-safe.
 */
public final class DriftingClock {
    /** The name under which {@link NodeAgent} installs the clocks. */
    public static final String AGENT = "drift";

    /** The slowest rate is 0.9 of the fastest. */
    private static final double[] RATES = {0.95, 1, 0.95 / 0.9};

    private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(3);
    private static final Random RANDOM = new Random();

    private static long sinceNanos = System.nanoTime();
    private static long aheadNanos;
    private static double rate = 1;

    private DriftingClock() {}

    public static long nanoTime() {
        long now = System.nanoTime();
        return now + ahead(now);
    }

    public static long currentTimeMillis() {
        return System.currentTimeMillis() + TimeUnit.NANOSECONDS.toMillis(ahead(System.nanoTime()));
    }

    private static synchronized long ahead(long now) {
        long ahead = aheadNanos + (long) ((double) (now - sinceNanos) * (rate - 1));
        if (now - sinceNanos > PERIOD_NANOS) {
            sinceNanos = now;
            aheadNanos = ahead;
            rate = RATES[RANDOM.nextInt(RATES.length)];
        }
        return ahead;
    }
}
