package dev.balsa.chaos.simulation;

import java.util.Locale;
import java.util.concurrent.TimeUnit;

/** The sums over consecutive seeds. */
final class Totals {
    private final long firstSeed;
    private final long startNanos = System.nanoTime();
    private long seeds;
    private long failures;
    private long operations;
    private long millis;
    private long trace;

    Totals(long firstSeed) {
        this.firstSeed = firstSeed;
    }

    void add(Simulator.Outcome outcome) {
        seeds++;
        failures += outcome.passed() ? 0 : 1;
        operations += outcome.operations();
        millis += outcome.millis();
        trace += outcome.trace();
    }

    long nextSeed() {
        return firstSeed + seeds;
    }

    long failures() {
        return failures;
    }

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "seeds %d to %d: %,d passed, %,d failed; %,d operations in %,d simulated"
                        + " seconds, trace %016x; took %d s",
                firstSeed,
                nextSeed() - 1,
                seeds - failures,
                failures,
                operations,
                millis / 1000,
                trace,
                TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos));
    }
}
