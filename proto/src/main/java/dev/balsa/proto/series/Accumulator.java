package dev.balsa.proto.series;

import java.nio.LongBuffer;
import java.util.stream.DoubleStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** The statistics of samples that are added in the order of their times. NaN is only counted. Owned by one thread. */
public final class Accumulator {
    /** The length of {@link #state}. */
    public static final int STATE_WORDS = 12;

    private long count;
    private long nans;
    private long firstTime;
    private long lastTime;
    private double first;
    private double last;
    private double min;
    private double max;
    private double sum;

    // The shifted data algorithm: sums of the differences from the first value keep the variance precise.
    private double shiftedSum;
    private double shiftedSquares;

    /** The integral from the first to the last sample, by the trapezoidal rule. */
    private double area;

    public Accumulator() {}

    /** Continues from a result of {@link #state}. */
    public Accumulator(long[] state) {
        LongBuffer in = LongBuffer.wrap(state);
        count = in.get();
        nans = in.get();
        firstTime = in.get();
        lastTime = in.get();
        first = Double.longBitsToDouble(in.get());
        last = Double.longBitsToDouble(in.get());
        min = Double.longBitsToDouble(in.get());
        max = Double.longBitsToDouble(in.get());
        sum = Double.longBitsToDouble(in.get());
        shiftedSum = Double.longBitsToDouble(in.get());
        shiftedSquares = Double.longBitsToDouble(in.get());
        area = Double.longBitsToDouble(in.get());
    }

    /** Returns the form that snapshots store. */
    public long[] state() {
        return LongStream.concat(
                        LongStream.of(count, nans, firstTime, lastTime),
                        DoubleStream.of(first, last, min, max, sum, shiftedSum, shiftedSquares, area)
                                .mapToLong(Double::doubleToLongBits))
                .toArray();
    }

    public void add(long time, double value) {
        if (Double.isNaN(value)) {
            nans++;
            return;
        }
        if (count++ == 0) {
            firstTime = time;
            first = value;
            min = value;
            max = value;
        } else {
            area += (last + value) / 2 * (time - lastTime);
            min = Math.min(min, value);
            max = Math.max(max, value);
        }
        lastTime = time;
        last = value;
        sum += value;
        shiftedSum += value - first;
        shiftedSquares += (value - first) * (value - first);
    }

    /** Returns whether a sample was added that the aggregator does not ignore. */
    public boolean hasInput(Aggregator aggregator) {
        return count > 0 || nans > 0 && (aggregator == Aggregator.COUNTNAN || aggregator == Aggregator.COUNTALL);
    }

    /** For TWA, the result covers only the time from the first to the last sample. */
    public double result(Aggregator aggregator) {
        return switch (aggregator) {
            case COUNT -> (double) count;
            case COUNTNAN -> (double) nans;
            case COUNTALL -> (double) (count + nans);
            case SUM -> sum;
            case AVG -> unlessEmpty(Double.isInfinite(sum) ? first + shiftedSum / count : sum / count);
            case MIN -> unlessEmpty(min);
            case MAX -> unlessEmpty(max);
            case RANGE -> unlessEmpty(max - min);
            case FIRST -> unlessEmpty(first);
            case LAST -> unlessEmpty(last);
            case VAR_P -> variance(count);
            case VAR_S -> variance(count - 1);
            case STD_P -> Math.sqrt(variance(count));
            case STD_S -> Math.sqrt(variance(count - 1));
            case TWA -> timeWeighted(firstTime, lastTime, null, null);
        };
    }

    private double unlessEmpty(double value) {
        return count == 0 ? Double.NaN : value;
    }

    private double variance(long degrees) {
        return unlessEmpty(degrees == 0 ? 0 : Math.max(0, shiftedSquares - shiftedSum * shiftedSum / count) / degrees);
    }

    /** Returns the mean of the polyline through the samples and their neighbors, where it exists between two times. */
    public double timeWeighted(long from, long to, @Nullable Sample before, @Nullable Sample after) {
        if (count == 0) {
            return before == null || after == null ? Double.NaN : before.interpolate(after, from / 2.0 + to / 2.0);
        }
        double total = area;
        if (before != null) {
            total += (before.interpolate(new Sample(firstTime, first), (double) from) + first) / 2 * (firstTime - from);
        }
        if (after != null) {
            total += (last + new Sample(lastTime, last).interpolate(after, (double) to)) / 2 * (to - lastTime);
        }
        long width = (after == null ? lastTime : to) - (before == null ? firstTime : from);
        return width == 0 ? last : total / width;
    }
}
