package dev.balsa.chaos.check;

import dev.balsa.chaos.history.History;
import dev.balsa.chaos.history.History.Pair;
import dev.balsa.chaos.history.Op;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Measures availability: the share of 100 ms intervals with a successful operation, the longest time without one, and
 * how long operations still failed after the last fault had healed. Immutable.
 *
 * @param recoveryMaxMillis the time after the last fault during which operations may fail
 */
public record Availability(long recoveryMaxMillis) implements Checker {
    private static final long SLICE_NANOS = 100_000_000;

    /**
     * The measured availability.
     *
     * @param share the share of intervals with a success, from 0 to 1
     * @param recoveryMillis the time from the end of the last fault to the end of the last unsuccessful operation; -1
     *     if there was no fault or nothing failed after it
     */
    public record Stats(double share, long longestGapMillis, long recoveryMillis, int ok, int failed, int unknown) {}

    @Override
    public Verdict check(History history) {
        Stats figures = stats(history);
        String summary = String.format(
                Locale.ROOT,
                "%d ok, %d failed, %d unknown; available %.1f %% of the time, " + "longest gap %d ms, recovered %s",
                figures.ok,
                figures.failed,
                figures.unknown,
                figures.share * 100,
                figures.longestGapMillis,
                figures.recoveryMillis < 0 ? "immediately" : "in " + figures.recoveryMillis + " ms");
        boolean late = figures.recoveryMillis > recoveryMaxMillis;
        boolean never = figures.ok == 0;
        return Verdict.of(
                summary,
                never
                        ? List.of(new Verdict.Anomaly("never available", "No operation succeeded", List.of()))
                        : late
                                ? List.of(new Verdict.Anomaly(
                                        "late recovery",
                                        "Operations failed until " + figures.recoveryMillis
                                                + " ms after the last fault had ended",
                                        lastTrouble(history)))
                                : List.of());
    }

    private static List<Pair> lastTrouble(History history) {
        List<Pair> error = history.pairs().stream().filter(pair -> !pair.ok()).toList();
        return error.subList(Math.max(0, error.size() - 3), error.size());
    }

    public static Stats stats(History history) {
        List<Long> successes = new ArrayList<>();
        long lastFault = -1;
        long lastTrouble = -1;
        int failed = 0;
        int unknown = 0;
        for (Op op : history.ops()) {
            if (op.process() == Op.NEMESIS) {
                lastFault = op.nanos();
                lastTrouble = -1;
                continue;
            }
            switch (op.type()) {
                case INVOKE -> {}
                case OK -> successes.add(op.nanos());
                case FAIL -> {
                    // A failure without a reason is part of the workload, such as a lock that another client holds.
                    failed++;
                    lastTrouble = op.error().isEmpty() ? lastTrouble : op.nanos();
                }
                case INFO -> {
                    unknown++;
                    lastTrouble = op.nanos();
                }
            }
        }
        long end = history.ops().isEmpty() ? 0 : history.ops().getLast().nanos();
        return new Stats(
                share(successes, end),
                longestGap(successes, end) / 1_000_000,
                lastFault < 0 || lastTrouble < 0 ? -1 : (lastTrouble - lastFault) / 1_000_000,
                successes.size(),
                failed,
                unknown);
    }

    private static double share(List<Long> successes, long end) {
        if (successes.isEmpty()) {
            return 0;
        }
        long first = successes.getFirst() / SLICE_NANOS;
        long slices = end / SLICE_NANOS - first + 1;
        long served = successes.stream()
                .mapToLong(nanos -> nanos / SLICE_NANOS)
                .distinct()
                .count();
        return (double) served / slices;
    }

    private static long longestGap(List<Long> successes, long end) {
        long longest = 0;
        long last = successes.isEmpty() ? 0 : successes.getFirst();
        for (long success : successes) {
            longest = Math.max(longest, success - last);
            last = success;
        }
        return Math.max(longest, end - last);
    }

    /**
     * Returns the longest time without a success that begins or ends within {@code windowMillis} after
     * {@code fromNanos}. This is the outage that a fault caused for clients.
     */
    public static long gapAfterMillis(History history, long fromNanos, long windowMillis) {
        long until = fromNanos + windowMillis * 1_000_000;
        long last = fromNanos;
        long longest = 0;
        for (Op op : history.ops()) {
            if (op.type() == Op.Type.OK && op.process() != Op.NEMESIS && op.nanos() >= fromNanos) {
                longest = Math.max(longest, op.nanos() - last);
                last = op.nanos();
                if (last > until) {
                    break;
                }
            }
        }
        return longest / 1_000_000;
    }
}
