package dev.balsa.node.metrics;

import dev.balsa.proto.resp.RespWriter;
import java.util.Arrays;
import java.util.List;

/**
 * A fixed-size history of metrics for charts: every 5 s for an hour, and every 2 min for a day. A metric takes 12 KB.
 * Points are aligned to multiples of their interval, so the points of several nodes can be added. Thread-safe
 * (synchronized).
 */
final class History {
    static final int STEP_SECONDS = 5;
    static final int LONG_STEP_SECONDS = 120;
    private static final int POINTS = 720;
    /** Marks a missing point: the process was not running or was paused. */
    private static final long NOTHING = -1;

    /** The way in which samples become points. */
    enum Kind {
        /** A current value. A long interval has the mean. */
        GAUGE,
        /** A current value. A long interval has the maximum. */
        PEAK,
        /** A counter that is recorded as its increase per second. */
        RATE,
        /** A counter that is recorded as its increase in the interval, because a low rate would be rounded to zero. */
        COUNT
    }

    record Column(String name, Kind kind) {}

    /** A ring buffer of the newest points at one interval. */
    private static final class Series {
        private final int stepSeconds;
        private final long[][] points;
        /** The numbers of the newest point and of the first one ever recorded, in intervals since the Unix epoch. */
        private long last = -1;

        private long first = -1;

        Series(int stepSeconds, int columns) {
            this.stepSeconds = stepSeconds;
            this.points = new long[columns][POINTS];
            for (long[] row : points) {
                Arrays.fill(row, NOTHING);
            }
        }

        void add(long seconds, long[] values) {
            long now = seconds / stepSeconds;
            if (first < 0) {
                first = now;
            }
            for (long missed = Math.max(last + 1, now - POINTS + 1); missed < now; missed++) {
                for (long[] row : points) {
                    row[(int) (missed % POINTS)] = NOTHING;
                }
            }
            for (int i = 0; i < values.length; i++) {
                points[i][(int) (now % POINTS)] = values[i];
            }
            last = now;
        }
    }

    private final List<Column> columns;
    private final Series near;
    private final Series far;
    private final long[] before;
    /** The sum, or the maximum, of each column in the current long interval. */
    private final long[] farTotals;

    private int farCount;
    private long beforeMillis;

    History(List<Column> columns) {
        this.columns = columns;
        this.near = new Series(STEP_SECONDS, columns.size());
        this.far = new Series(LONG_STEP_SECONDS, columns.size());
        this.before = new long[columns.size()];
        this.farTotals = new long[columns.size()];
    }

    /** Returns whether the interval that contains this time has no sample yet. */
    synchronized boolean isDue(long millis) {
        return millis / 1_000 / STEP_SECONDS != beforeMillis / 1_000 / STEP_SECONDS;
    }

    /** @param samples the values in column order */
    synchronized void take(long millis, long[] samples) {
        long seconds = millis / 1_000;
        long elapsed = millis - beforeMillis;
        long[] values = new long[columns.size()];
        for (int i = 0; i < values.length; i++) {
            // A reset decreases a counter; do not report a negative rate.
            long increase = Math.max(0, samples[i] - before[i]);
            values[i] = switch (columns.get(i).kind) {
                case GAUGE, PEAK -> samples[i];
                case RATE -> increase * 1_000 / Math.max(1, elapsed);
                case COUNT -> increase;
            };
            before[i] = samples[i];
        }
        boolean begins = beforeMillis == 0;
        beforeMillis = millis;
        if (begins || elapsed <= 0) {
            return;
        }
        near.add(seconds, values);
        if (far.last >= 0 && seconds / LONG_STEP_SECONDS != far.last) {
            Arrays.fill(farTotals, 0);
            farCount = 0;
        }
        farCount++;
        for (int i = 0; i < values.length; i++) {
            Kind kind = columns.get(i).kind;
            farTotals[i] = kind == Kind.PEAK ? Math.max(farTotals[i], values[i]) : farTotals[i] + values[i];
            values[i] = kind == Kind.PEAK || kind == Kind.COUNT ? farTotals[i] : farTotals[i] / farCount;
        }
        far.add(seconds, values);
    }

    /** Writes a map with the interval, the time of the newest point, and each metric's points, oldest first. */
    synchronized void write(RespWriter reply, long seconds) {
        Series series = seconds <= STEP_SECONDS * (long) POINTS ? near : far;
        long wanted = Math.clamp(seconds / series.stepSeconds, 1, POINTS);
        int count = series.first < 0 ? 0 : (int) Math.min(wanted, series.last - series.first + 1);
        reply.map(3);
        reply.bulk("step");
        reply.integer(series.stepSeconds);
        reply.bulk("last");
        reply.integer(Math.max(0, series.last) * series.stepSeconds);
        reply.bulk("figures");
        reply.map(columns.size());
        for (int i = 0; i < columns.size(); i++) {
            reply.bulk(columns.get(i).name);
            reply.array(count);
            for (long at = series.last - count + 1; at <= series.last; at++) {
                reply.integer(series.points[i][(int) (at % POINTS)]);
            }
        }
    }
}
