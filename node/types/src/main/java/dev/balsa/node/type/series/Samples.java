package dev.balsa.node.type.series;

import java.util.Arrays;

/** The decoded samples of one chunk, with room for one more. Owned by one thread. */
final class Samples {
    final long[] times;
    final double[] values;
    int count;

    Samples(int capacity) {
        times = new long[capacity + 1];
        values = new double[capacity + 1];
    }

    void add(long time, double value) {
        times[count] = time;
        values[count++] = value;
    }

    /** Returns the number of samples before a time. */
    int before(long time) {
        int found = Arrays.binarySearch(times, 0, count, time);
        return found < 0 ? -found - 1 : found;
    }

    /** Returns the number of samples that are not after a time. */
    int upTo(long time) {
        return time == Long.MAX_VALUE ? count : before(time + 1);
    }

    /** Inserts or replaces a sample. */
    void put(long time, double value) {
        int at = before(time);
        shift(upTo(time), at + 1);
        times[at] = time;
        values[at] = value;
    }

    /** Removes the samples from one time to another, inclusive. */
    void remove(long from, long to) {
        shift(upTo(to), before(from));
    }

    private void shift(int from, int to) {
        System.arraycopy(times, from, times, to, count - from);
        System.arraycopy(values, from, values, to, count - from);
        count += to - from;
    }
}
