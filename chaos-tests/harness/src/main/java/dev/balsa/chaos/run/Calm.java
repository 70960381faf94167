package dev.balsa.chaos.run;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Tracks the periods in which no fault was active and the cluster had had time to settle. Thread-safe (one lock). */
final class Calm {
    /** The time for nodes to start, catch up and regain their preferred leaderships. */
    private static final Duration SETTLED_AFTER = Duration.ofSeconds(15);

    private record Period(Instant from, Instant until) {}

    private final List<Period> periods = new ArrayList<>();
    private Instant from;

    /** @param start the time at which the cluster began to serve */
    Calm(Instant start) {
        this.from = start;
    }

    /** Called before a fault is injected. */
    synchronized void ends(Instant now) {
        periods.add(new Period(from, now));
        from = Instant.MAX;
    }

    /** Called when all faults have been healed. */
    synchronized void begins(Instant now) {
        from = now;
    }

    /** Returns whether no fault was active at that time or shortly before. */
    synchronized boolean at(Instant moment) {
        return covers(from, Instant.MAX, moment)
                || periods.stream().anyMatch(period -> covers(period.from, period.until, moment));
    }

    private static boolean covers(Instant from, Instant until, Instant moment) {
        return !from.equals(Instant.MAX) && !moment.isBefore(from.plus(SETTLED_AFTER)) && moment.isBefore(until);
    }
}
