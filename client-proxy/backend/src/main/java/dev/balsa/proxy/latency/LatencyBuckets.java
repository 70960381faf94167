package dev.balsa.proxy.latency;

import java.util.concurrent.atomic.AtomicLongArray;

/**
 * A latency histogram with logarithmic buckets: eight per power of two, so a percentile is at most 12% too high.
 * Thread-safe through atomic additions; recording does not allocate.
 */
public final class LatencyBuckets {
    private static final int SUB_BITS = 3;
    private static final int SUBS = 1 << SUB_BITS;
    /** Covers up to 2^41 ns, more than half an hour; longer durations count in the last bucket. */
    private static final int POWERS = 42;

    private final AtomicLongArray counts = new AtomicLongArray(POWERS * SUBS);

    public void record(long nanos) {
        counts.getAndIncrement(bucket(nanos));
    }

    public void record(long nanos, int samples) {
        counts.getAndAdd(bucket(nanos), samples);
    }

    /** Like {@link #record(long)}, for a histogram with a single writer thread. */
    public void recordAlone(long nanos) {
        int at = bucket(nanos);
        counts.setOpaque(at, counts.getPlain(at) + 1);
    }

    public void add(LatencyBuckets more) {
        for (int i = 0; i < counts.length(); i++) {
            counts.addAndGet(i, more.counts.get(i));
        }
    }

    /** Returns the samples that were recorded after {@code earlier} was copied from the same source. */
    public LatencyBuckets since(LatencyBuckets earlier) {
        LatencyBuckets added = new LatencyBuckets();
        for (int i = 0; i < counts.length(); i++) {
            // The source may have been cleared in between.
            added.counts.set(i, Math.max(0, counts.get(i) - earlier.counts.get(i)));
        }
        return added;
    }

    public long count() {
        long sum = 0;
        for (int i = 0; i < counts.length(); i++) {
            sum += counts.get(i);
        }
        return sum;
    }

    /** The duration in nanoseconds that {@code fraction} of the samples do not exceed; 0 if there are no samples. */
    public long percentile(double fraction) {
        long total = count();
        long wanted = Math.max(1, (long) Math.ceil(total * fraction));
        long seen = 0;
        for (int i = 0; i < counts.length() && total > 0; i++) {
            seen += counts.get(i);
            if (seen >= wanted) {
                return upper(i);
            }
        }
        return 0;
    }

    /** The number of samples of at most {@code nanos}, rounded to buckets. */
    public long atMost(long nanos) {
        int last = bucket(nanos);
        long sum = 0;
        for (int i = 0; i <= last; i++) {
            sum += counts.get(i);
        }
        return sum;
    }

    /** The approximate sum of all durations, using the midpoint of each bucket. */
    public double seconds() {
        double nanos = 0;
        for (int i = 0; i < counts.length(); i++) {
            long count = counts.get(i);
            if (count > 0) {
                nanos += count * ((i == 0 ? 0 : upper(i - 1) + 1) + upper(i)) / 2.0;
            }
        }
        return nanos / 1e9;
    }

    public void clear() {
        for (int i = 0; i < counts.length(); i++) {
            counts.set(i, 0);
        }
    }

    private static int bucket(long nanos) {
        if (nanos < SUBS) {
            return (int) Math.max(0, nanos);
        }
        int power = 63 - Long.numberOfLeadingZeros(nanos);
        int sub = (int) (nanos >>> (power - SUB_BITS)) & (SUBS - 1);
        int at = (power - SUB_BITS + 1) * SUBS + sub;
        return Math.min(at, POWERS * SUBS - 1);
    }

    /** The longest duration that falls into bucket {@code at}. */
    private static long upper(int at) {
        if (at < SUBS) {
            return at;
        }
        int power = at / SUBS + SUB_BITS - 1;
        long sub = at % SUBS;
        return (1L << power) + ((sub + 1) << (power - SUB_BITS)) - 1;
    }
}
