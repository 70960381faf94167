package dev.balsa.node.backup;

import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** A range in which every moment can be restored. Both ends are recovery points. */
public record Period(Instant from, Instant to) {
    /** The longest distance between two recovery points of a period, unless the data did not change between them. */
    static final Duration RESOLUTION = Duration.ofSeconds(5);

    boolean contains(Instant time) {
        return !time.isBefore(from) && !time.isAfter(to);
    }

    /** Adds this period to a list, or extends the last one if it continues that. */
    void appendTo(List<Period> periods) {
        if (periods.isEmpty() || !periods.getLast().contains(from)) {
            periods.add(this);
        } else if (to.isAfter(periods.getLast().to)) {
            periods.add(new Period(periods.removeLast().from, to));
        }
    }
}
