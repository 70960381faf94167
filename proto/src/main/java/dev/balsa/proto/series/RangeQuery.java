package dev.balsa.proto.series;

import dev.balsa.proto.resp.Args;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** The arguments that select and aggregate the samples of one series. Immutable once it is parsed. */
public final class RangeQuery {
    private static final int AGGREGATORS_MAX = 16;
    private static final String AGGREGATION = "Couldn't parse AGGREGATION";

    private final boolean isReverse;
    private final boolean hasStart;
    private final boolean hasEnd;
    private final long from;
    private final long to;
    private long count = Long.MAX_VALUE;
    private long @Nullable [] times;
    private boolean filtersValues;
    private double least;
    private double most;
    private List<Aggregator> aggregators = List.of();
    private long duration = 1;
    private long alignment = -1;
    private Stamp stamp = Stamp.START;
    private boolean fillsGaps;
    private boolean isLatest;

    /** The time that is reported for a bucket. */
    private enum Stamp {
        START,
        MIDDLE,
        END
    }

    /** Reads the two bounds. */
    RangeQuery(SeriesWords in, boolean isReverse) {
        this.isReverse = isReverse;
        hasStart = !in.peek().equals("-");
        from = in.bound("wrong fromTimestamp");
        hasEnd = !in.peek().equals("+");
        to = in.bound("wrong toTimestamp");
    }

    /** Parses TS.RANGE or TS.REVRANGE. */
    public static RangeQuery parse(Args args) {
        SeriesWords in = new SeriesWords(args, 2);
        RangeQuery query = new RangeQuery(in, args.is(0, "TS.REVRANGE"));
        while (in.hasNext()) {
            query.option(in.keyword(""), in);
        }
        query.validate();
        return query;
    }

    /** Reads the arguments of an option. */
    void option(String keyword, SeriesWords in) {
        switch (keyword) {
            case "LATEST" -> isLatest = true;
            case "EMPTY" -> fillsGaps = true;
            case "COUNT" -> {
                SeriesException.check(in.hasNext(), "COUNT argument is missing");
                count = in.natural("Couldn't parse COUNT");
                SeriesException.check(count > 0, "Invalid COUNT value");
            }
            case "FILTER_BY_TS" -> times = times(in);
            case "FILTER_BY_VALUE" -> {
                filtersValues = true;
                least = in.real("Couldn't parse MIN");
                most = in.real("Couldn't parse MAX");
            }
            case "ALIGN" -> alignment = alignment(in);
            case "AGGREGATION" -> {
                String[] names = in.next(AGGREGATION).split(",", AGGREGATORS_MAX + 1);
                SeriesException.check(names.length <= AGGREGATORS_MAX, "more than " + AGGREGATORS_MAX + " aggregators");
                duration = duration(in);
                aggregators = Arrays.stream(names).map(Aggregator::parse).toList();
            }
            case "BUCKETTIMESTAMP" -> stamp = stamp(in.keyword("unknown BUCKETTIMESTAMP parameter"));
            default -> throw in.unknown();
        }
    }

    /** Reads the duration of buckets. */
    public static long duration(SeriesWords in) {
        long millis = in.natural(AGGREGATION);
        SeriesException.check(millis > 0, "bucketDuration must be greater than zero");
        return millis;
    }

    private static long[] times(SeriesWords in) {
        LongStream.Builder times = LongStream.builder();
        do {
            times.add(in.natural("FILTER_BY_TS one or more arguments are missing"));
        } while (in.hasNatural());
        return times.build().sorted().toArray();
    }

    private long alignment(SeriesWords in) {
        if (in.take("-") || in.take("START")) {
            SeriesException.check(hasStart, "start alignment can only be used with explicit start timestamp");
            return from;
        } else if (in.take("+") || in.take("END")) {
            SeriesException.check(hasEnd, "end alignment can only be used with explicit end timestamp");
            return to;
        }
        return in.natural("unknown ALIGN parameter");
    }

    private static Stamp stamp(String word) {
        return switch (word) {
            case "-", "START", "LOW" -> Stamp.START;
            case "~", "MID" -> Stamp.MIDDLE;
            case "+", "END", "HIGH" -> Stamp.END;
            default -> throw new SeriesException("unknown BUCKETTIMESTAMP parameter");
        };
    }

    void validate() {
        SeriesException.check(
                alignment < 0 || !aggregators.isEmpty(), "ALIGN parameter can only be used with AGGREGATION");
    }

    public boolean isReverse() {
        return isReverse;
    }

    public long from() {
        return from;
    }

    public long to() {
        return to;
    }

    /** The maximum number of rows. */
    public long count() {
        return count;
    }

    /** Returns whether the open bucket of a compaction counts as a sample. */
    public boolean isLatest() {
        return isLatest;
    }

    public boolean hasFilters() {
        return times != null || filtersValues;
    }

    /** Returns whether a sample passes the filters. */
    public boolean accepts(long time, double value) {
        return (!filtersValues || value >= least && value <= most)
                && (times == null || Arrays.binarySearch(times, time) >= 0);
    }

    /** Empty if the samples are returned as they are. */
    public List<Aggregator> aggregators() {
        return aggregators;
    }

    public Buckets buckets() {
        return new Buckets(duration, Math.max(0, alignment));
    }

    /** Returns whether buckets without samples are returned. */
    public boolean fillsGaps() {
        return fillsGaps && !aggregators.isEmpty();
    }

    /** Returns the time to report for the bucket with this start. */
    public long reportedTime(long start) {
        return Math.max(
                0,
                switch (stamp) {
                    case START -> start;
                    case MIDDLE -> buckets().middle(start);
                    case END -> buckets().end(start);
                });
    }
}
