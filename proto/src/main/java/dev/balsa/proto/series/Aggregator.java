package dev.balsa.proto.series;

import java.util.Arrays;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** A function from the samples of a bucket to one value. Snapshots store the names. */
public enum Aggregator {
    AVG,
    SUM,
    MIN,
    MAX,
    RANGE,
    COUNT,
    COUNTNAN,
    COUNTALL,
    FIRST,
    LAST,
    STD_P,
    STD_S,
    VAR_P,
    VAR_S,
    /** The time-weighted average. */
    TWA;

    /** Returns the aggregator with this name in any case, or null. */
    public static @Nullable Aggregator named(String name) {
        return Arrays.stream(values())
                .filter(aggregator -> aggregator.shown().equalsIgnoreCase(name))
                .findFirst()
                .orElse(null);
    }

    /** As {@link #named}, but refuses an unknown name. */
    public static Aggregator parse(String name) {
        Aggregator aggregator = named(name);
        if (aggregator == null) {
            throw new SeriesException("Unknown aggregation type");
        }
        return aggregator;
    }

    /** Returns the name in upper case. */
    public String shown() {
        return name().replace('_', '.');
    }

    public String lowerCase() {
        return shown().toLowerCase(Locale.ROOT);
    }

    /** Returns whether the result is independent of time, so that the function can also combine several series. */
    boolean reduces() {
        return this != FIRST && this != LAST && this != TWA;
    }
}
