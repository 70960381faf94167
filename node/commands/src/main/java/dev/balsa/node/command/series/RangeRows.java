package dev.balsa.node.command.series;

import dev.balsa.node.type.series.SampleCursor;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proto.series.Accumulator;
import dev.balsa.proto.series.Aggregator;
import dev.balsa.proto.series.Buckets;
import dev.balsa.proto.series.RangeQuery;
import dev.balsa.proto.series.Sample;
import dev.balsa.proto.series.SeriesException;
import dev.balsa.proto.series.SeriesReplies;
import java.util.List;

/** The rows that a {@link RangeQuery} yields for one series. Valid until the series changes. */
final class RangeRows {
    /** The limit for EMPTY, whose rows do not depend on the size of the series. */
    private static final long FILLED_ROWS_MAX = 10_000_000;

    private final RangeQuery query;
    private final List<Aggregator> aggregators;
    private final Buckets buckets;
    private final SampleCursor cursor;
    private final double[] values;

    // The times of the query that the series covers.
    private final long low;
    private final long high;

    /** The next time to visit, in the direction of the query. */
    private long position;

    private boolean isDone;
    private long returned;
    private long time;

    RangeRows(RangeQuery query, SampleCursor cursor) {
        this.query = query;
        this.cursor = cursor;
        aggregators = query.aggregators();
        buckets = query.buckets();
        values = new double[Math.max(1, aggregators.size())];
        if (query.fillsGaps()) {
            boolean hasSamples = cursor.ceiling(0);
            low = hasSamples ? Math.max(query.from(), cursor.time()) : 0;
            high = hasSamples && cursor.floor(Long.MAX_VALUE) ? Math.min(query.to(), cursor.time()) : -1;
            SeriesException.checkLimit(
                    low > high || Math.min(query.count() - 1, (high - low) / buckets.duration()) < FILLED_ROWS_MAX,
                    "EMPTY would return more than " + FILLED_ROWS_MAX + " buckets: use longer buckets, or COUNT");
        } else {
            low = query.from();
            high = query.to();
        }
        position = query.isReverse() ? high : low;
        isDone = low > high;
    }

    long time() {
        return time;
    }

    /** The first value of the row. */
    double value() {
        return values[0];
    }

    boolean next() {
        boolean found = !isDone && returned < query.count() && (aggregators.isEmpty() ? nextSample() : nextBucket());
        isDone |= !found;
        returned += found ? 1 : 0;
        return found;
    }

    /** Writes the current row. */
    void write(RespWriter reply) {
        reply.array(1L + values.length);
        reply.integer(time);
        for (double value : values) {
            SeriesReplies.value(value, reply);
        }
    }

    /** Writes at most so many further rows, and returns their number. */
    int write(RespWriter reply, int most) {
        int count = 0;
        for (; count < most && !reply.isLost() && next(); count++) {
            write(reply);
        }
        return count;
    }

    /** Skips the remaining rows, and returns the number of all rows. */
    long count() {
        while (next()) {
            // Only the number matters.
        }
        return returned;
    }

    private boolean nextSample() {
        for (boolean more = returned == 0 ? seek() : step(); more && isInRange(); more = step()) {
            if (query.accepts(cursor.time(), cursor.value())) {
                time = cursor.time();
                values[0] = cursor.value();
                return true;
            }
        }
        return false;
    }

    private boolean seek() {
        return query.isReverse() ? cursor.floor(position) : cursor.ceiling(position);
    }

    private boolean step() {
        return query.isReverse() ? cursor.previous() : cursor.next();
    }

    private boolean isInRange() {
        return cursor.time() >= low && cursor.time() <= high;
    }

    /** A bucket is aggregated from its oldest sample in both directions, so that rounding is the same. */
    private boolean nextBucket() {
        while (!isDone && (query.fillsGaps() || seek() && isInRange())) {
            long start = buckets.start(query.fillsGaps() ? position : cursor.time());
            long first = Math.max(start, low);
            long last = Math.min(buckets.last(start), high);
            isDone = query.isReverse() ? first == low : last == high;
            position = query.isReverse() ? first - 1 : last + 1;
            Accumulator content = accumulate(first, last);
            boolean isReturned = query.fillsGaps();
            for (int i = 0; i < values.length; i++) {
                isReturned |= content.hasInput(aggregators.get(i));
                values[i] = result(aggregators.get(i), content, start, first, last);
            }
            if (isReturned) {
                time = query.reportedTime(start);
                return true;
            }
        }
        return false;
    }

    private Accumulator accumulate(long first, long last) {
        Accumulator content = new Accumulator();
        for (boolean more = cursor.ceiling(first); more && cursor.time() <= last; more = cursor.next()) {
            if (query.accepts(cursor.time(), cursor.value())) {
                content.add(cursor.time(), cursor.value());
            }
        }
        return content;
    }

    private double result(Aggregator aggregator, Accumulator content, long start, long first, long last) {
        if (aggregator == Aggregator.TWA) {
            return content.timeWeighted(
                    first, Math.min(buckets.end(start), query.to()), cursor.before(first), cursor.after(last));
        }
        Sample previous = aggregator == Aggregator.LAST && !content.hasInput(aggregator) ? cursor.before(first) : null;
        return previous == null ? content.result(aggregator) : previous.value();
    }
}
