package dev.balsa.node.type.series;

import dev.balsa.proto.series.SeriesException;

/** The treatment of a sample whose time already has one. Snapshots store the order. */
public enum DuplicatePolicy {
    BLOCK,
    FIRST,
    LAST,
    MIN,
    MAX,
    SUM;

    /** Returns the value to store, or refuses the sample. */
    public double combine(double old, double next) {
        SeriesException.check(
                this == FIRST || this == LAST || this != BLOCK && Double.isNaN(old) == Double.isNaN(next),
                "Error at upsert, update is not supported when DUPLICATE_POLICY is set to BLOCK mode, or either current"
                        + " or new value is NaN and DUPLICATE_POLICY is MAX/MIN/SUM");
        return switch (this) {
            case BLOCK, FIRST -> old;
            case LAST -> next;
            case MIN -> Math.min(old, next);
            case MAX -> Math.max(old, next);
            case SUM -> old + next;
        };
    }
}
