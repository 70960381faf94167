package dev.balsa.raft.jraft.timing;

import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/** The longest delay of each of the last 60 seconds. Thread-safe; short delays and most queries take no lock. */
public final class RecentDelays {
    /** Shorter delays change no timeout. */
    private static final long NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(20);

    private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int SECONDS = 60;
    /** The delays that one pause causes end together, so they fall into two seconds at most. */
    private static final int SECONDS_OF_A_RECURRING_DELAY = 3;

    private static final Summary EMPTY = new Summary(0, 0, 0);

    private record Summary(long second, long longestMillis, long recurringMillis) {}

    private final long[] millis = new long[SECONDS];
    private volatile Summary summary = EMPTY;

    /** Records a delay that has just ended. */
    void record(long nanos) {
        if (nanos >= NANOS_MIN) {
            record(nanos, System.nanoTime());
        }
    }

    public void record(long nanos, long nowNanos) {
        if (nanos >= NANOS_MIN) {
            var _ = update(Math.floorDiv(nowNanos, SECOND_NANOS), TimeUnit.NANOSECONDS.toMillis(nanos));
        }
    }

    public long longestMillis(long nowNanos) {
        return summary(nowNanos).longestMillis();
    }

    /** The longest delay that is more than an incident, because three different seconds have had it. */
    long recurringMillis(long nowNanos) {
        return summary(nowNanos).recurringMillis();
    }

    private Summary summary(long nowNanos) {
        Summary known = summary;
        long second = Math.floorDiv(nowNanos, SECOND_NANOS);
        return known.longestMillis() == 0 || second <= known.second() ? known : update(second, 0);
    }

    private synchronized Summary update(long atSecond, long delayMillis) {
        long last = summary.longestMillis() == 0 ? atSecond : summary.second();
        long second = Math.max(atSecond, last);
        for (long passed = Math.max(last, second - SECONDS) + 1; passed <= second; passed++) {
            millis[Math.floorMod(passed, SECONDS)] = 0;
        }
        int slot = Math.floorMod(second, SECONDS);
        if (second == last && delayMillis <= millis[slot]) {
            return summary;
        }
        millis[slot] = Math.max(millis[slot], delayMillis);
        long[] sorted = millis.clone();
        Arrays.sort(sorted);
        summary = new Summary(second, sorted[SECONDS - 1], sorted[SECONDS - SECONDS_OF_A_RECURRING_DELAY]);
        return summary;
    }
}
