package dev.balsa.node.metrics;

import dev.balsa.node.replica.GroupStats;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.frontend.FrontendStats;
import dev.balsa.proxy.metrics.Jvm;
import java.util.Arrays;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * A fixed-size (100 KB) history of a few metrics for charts: every 5 s for an hour, and every 2 min for a day. Points
 * are aligned to multiples of their interval, so the points of several nodes can be added. Thread-safe (synchronized).
 */
public final class History {
    public static final int STEP_SECONDS = 5;
    static final int LONG_STEP_SECONDS = 120;
    private static final int POINTS = 720;
    /** Marks a missing point: the process was not running or was paused. */
    private static final long NOTHING = -1;

    /** @param counts whether the source is a counter, which is recorded as a rate per second */
    private record Row(String name, boolean counts, ToLongFunction<NodeSample> source) {}

    private static final List<Row> ROWS = List.of(
            new Row("requests", true, reading -> reading.frontend().stats().commandsProcessed()),
            new Row("request-micros", true, reading -> reading.frontend().stats().commandStats().stream()
                    .mapToLong(FrontendStats.CommandStat::nanos).sum() / 1_000),
            new Row("input-bytes", true, reading -> reading.frontend().stats().netInputBytes()),
            new Row("output-bytes", true, reading -> reading.frontend().stats().netOutputBytes()),
            new Row("clients", false, reading -> reading.frontend().clients().count()),
            new Row("keys", false, reading -> reading.sum(GroupStats::keyCount)),
            new Row("used-bytes", false, NodeSample::usedBytes),
            new Row("resident-bytes", false, NodeSample::residentBytes),
            new Row("heap-bytes", false, _ -> Jvm.now().heapUsedBytes()),
            new Row("cpu-millis", true, reading -> (long) (1_000 * (reading.process().userSeconds()
                    + reading.process().systemSeconds()))));

    /** A ring buffer of the newest points at one interval. */
    private static final class Series {
        private final int stepSeconds;
        private final long[][] points = new long[ROWS.size()][POINTS];
        /** The numbers of the newest point and of the first one ever recorded, in intervals since the Unix epoch. */
        private long last = -1;
        private long first = -1;

        Series(int stepSeconds) {
            this.stepSeconds = stepSeconds;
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

    private final Series near = new Series(STEP_SECONDS);
    private final Series far = new Series(LONG_STEP_SECONDS);
    private final long[] before = new long[ROWS.size()];
    private final long[] farSums = new long[ROWS.size()];
    private int farCount;
    private long beforeMillis;

    /** Records the current values. Call it every {@link #STEP_SECONDS}. */
    public void take(NodeSample reading) {
        take(reading.millis(), ROWS.stream().mapToLong(row -> row.source.applyAsLong(reading)).toArray());
    }

    /** @param figures the values in row order */
    public synchronized void take(long millis, long[] figures) {
        long seconds = millis / 1_000;
        long elapsed = millis - beforeMillis;
        long[] values = new long[ROWS.size()];
        for (int i = 0; i < values.length; i++) {
            // A reset decreases a counter; do not report a negative rate.
            values[i] = ROWS.get(i).counts ? Math.max(0, figures[i] - before[i]) * 1_000 / Math.max(1, elapsed)
                    : figures[i];
            before[i] = figures[i];
        }
        boolean begins = beforeMillis == 0;
        beforeMillis = millis;
        if (begins || elapsed <= 0) {
            return;
        }
        near.add(seconds, values);
        if (far.last >= 0 && seconds / LONG_STEP_SECONDS != far.last) {
            Arrays.fill(farSums, 0);
            farCount = 0;
        }
        farCount++;
        for (int i = 0; i < values.length; i++) {
            farSums[i] += values[i];
            values[i] = farSums[i] / farCount;
        }
        far.add(seconds, values);
    }

    /** Writes a map with the interval, the time of the newest point, and each metric's points, oldest first. */
    public synchronized void write(RespWriter reply, long seconds) {
        Series series = seconds <= STEP_SECONDS * (long) POINTS ? near : far;
        long wanted = Math.clamp(seconds / series.stepSeconds, 1, POINTS);
        int count = series.first < 0 ? 0 : (int) Math.min(wanted, series.last - series.first + 1);
        reply.map(3);
        reply.bulk("step");
        reply.integer(series.stepSeconds);
        reply.bulk("last");
        reply.integer(Math.max(0, series.last) * series.stepSeconds);
        reply.bulk("figures");
        reply.map(ROWS.size());
        for (int i = 0; i < ROWS.size(); i++) {
            reply.bulk(ROWS.get(i).name);
            reply.array(count);
            for (long at = series.last - count + 1; at <= series.last; at++) {
                reply.integer(series.points[i][(int) (at % POINTS)]);
            }
        }
    }
}
