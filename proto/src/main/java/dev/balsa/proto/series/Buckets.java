package dev.balsa.proto.series;

/**
 * Intervals of equal duration, one of which starts at the alignment. The first one may start before time 0.
 *
 * @param duration positive
 * @param alignment not negative
 */
public record Buckets(long duration, long alignment) {
    /** Returns the start of the bucket that contains a time. */
    public long start(long time) {
        return time - Math.floorMod(time - alignment, duration);
    }

    /** Returns the last time in the bucket with this start. */
    public long last(long start) {
        return plus(start, duration - 1);
    }

    /** Returns the start of the next bucket. */
    public long end(long start) {
        return plus(start, duration);
    }

    public long middle(long start) {
        return plus(start, duration / 2);
    }

    private static long plus(long time, long millis) {
        return time > Long.MAX_VALUE - millis ? Long.MAX_VALUE : time + millis;
    }
}
