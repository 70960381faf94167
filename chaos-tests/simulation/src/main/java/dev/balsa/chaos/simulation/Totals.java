package dev.balsa.chaos.simulation;

import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/** The sums over the seeds of a search. */
final class Totals {
    private final long firstSeed;
    private final long startNanos = System.nanoTime();
    private long lastSeed;
    private long seeds;
    private long episodes;
    private long failures;
    private long operations;
    private long millis;
    private long trace;

    Totals(long firstSeed) {
        this.firstSeed = firstSeed;
        this.lastSeed = firstSeed - 1;
    }

    void add(long seed, Simulator.Outcome outcome) {
        lastSeed = seed;
        episodes += outcome.episodes();
        seeds++;
        failures += outcome.passed() ? 0 : 1;
        operations += outcome.operations();
        millis += outcome.millis();
        trace += outcome.trace();
    }

    long nextSeed() {
        return lastSeed + 1;
    }

    long seeds() {
        return seeds;
    }

    long failures() {
        return failures;
    }

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "seeds %d to %d: %,d passed, %,d failed; %,d episodes and %,d operations in %,d simulated"
                        + " seconds, trace %016x; took %d s, and %d s of CPU",
                firstSeed,
                lastSeed,
                seeds - failures,
                failures,
                episodes,
                operations,
                millis / 1000,
                trace,
                TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos),
                ProcessHandle.current()
                        .info()
                        .totalCpuDuration()
                        .orElse(Duration.ZERO)
                        .toSeconds());
    }
}
