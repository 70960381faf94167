package dev.balsa.chaos.simulation;

import dev.balsa.chaos.bug.PlantedBug;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Measures which share of random mutants the simulation finds. All mutants are in one build, so one warm JVM tests
 * them. Each seed runs once with all long-time survivors, and then with the others that would have changed that run.
 *
 * <p>Most survivors change nearly every run and never fail one, so they run together (adaptive group testing). The
 * mutants of a pool that fails run alone, and in smaller pools for the next seeds. A mutant counts as found only if a
 * run fails with it alone.
 */
final class MutationScore {
    private static final int POOL_MAX = 32;
    /** These seeds also run without a mutant, and with the harmless ones. The number is odd, to include both tiers. */
    private static final int THOROUGH_ONE_IN = 15;
    /** A failure that needs two mutants is never explained, so a suspicion expires. */
    private static final int SUSPECTED_SEEDS = 40;

    private static final int TRIED_ALONE_MAX = 10;

    private final List<Mutant> mutants;
    private final Survivors verdicts;
    private final Consumer<String> out;

    private final BitSet found = new BitSet();
    private final List<Long> nanosToFind = new ArrayList<>();
    /** For each mutant, the runs that it has passed, and the failed pools that no found mutant explains yet. */
    private final int[] passed;

    private final List<Suspicion> suspected = new ArrayList<>();
    /** The CPU time of one run of each seed so far, which is what a search for one bug would have taken. */
    private long searchNanos;

    private int seeds;

    private record Suspicion(List<Integer> mutants, int atSeed) {}

    MutationScore(List<Mutant> mutants, Survivors verdicts, Consumer<String> out) {
        this.mutants = mutants;
        this.verdicts = verdicts;
        this.out = out;
        this.passed = new int[mutants.size()];
    }

    SimulationLoader.Overlay build() throws IOException {
        return PlantedBug.compile(Mutant.schema(mutants))::getOrDefault;
    }

    /** Tests the mutants with a seed. Returns a failure only if the seed also fails without a mutant. */
    Simulator.Outcome test(Simulator simulator, Simulator.Run whole) throws IOException {
        // Half of the mutants fail at once, so the first seeds, which test each mutant alone, are short.
        Simulator.Run run = new Simulator.Run(whole.seed(), whole.without(), Math.min(whole.episodes(), 1 + seeds / 2));
        boolean thorough = seeds++ % THOROUGH_ONE_IN == 0;
        List<Integer> together = IntStream.range(0, thorough ? 0 : mutants.size())
                .filter(mutant -> !found.get(mutant) && !isHarmless(mutant) && poolLimit(mutant) == POOL_MAX)
                .boxed()
                .toList();
        Attempt first = attempt(simulator, run, together);
        Attempt baseline = first.outcome.passed() || together.isEmpty() ? first : attempt(simulator, run, List.of());
        searchNanos += baseline.nanos;
        if (baseline.outcome.passed()) {
            judge(simulator, run, first);
            List<Integer> waiting = baseline.effective.stream()
                    .filter(mutant ->
                            !found.get(mutant) && !together.contains(mutant) && (thorough || !isHarmless(mutant)))
                    .boxed()
                    .sorted(Comparator.comparing(this::isHarmless).thenComparingInt(this::poolLimit))
                    .toList();
            for (int from = 0, to; from < waiting.size(); from = to) {
                to = Math.min(waiting.size(), from + poolLimit(waiting.get(from)));
                judge(simulator, run, attempt(simulator, run, waiting.subList(from, to)));
            }
        }
        return baseline.outcome;
    }

    /** @param effective the mutants that have changed the run, or would have */
    private record Attempt(List<Integer> active, BitSet effective, Simulator.Outcome outcome, long nanos) {}

    private Attempt attempt(Simulator simulator, Simulator.Run run, List<Integer> pool) throws IOException {
        BitSet active = new BitSet();
        pool.forEach(active::set);
        BitSet effective = MutantSwitch.activate(active);
        long startNanos = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
        Simulator.Outcome outcome = simulator.run(run, null);
        BitSet _ = MutantSwitch.activate(new BitSet());
        return new Attempt(
                pool, effective, outcome, ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - startNanos);
    }

    private boolean isHarmless(int mutant) {
        return verdicts.isHarmless(mutants.get(mutant));
    }

    /** A mutant shares its runs with more others the longer it survives, and with fewer if it is suspected. */
    private int poolLimit(int mutant) {
        int trusted = isHarmless(mutant) ? POOL_MAX : Math.min(POOL_MAX, 1 + 8 * passed[mutant] * passed[mutant]);
        return suspected.stream()
                .filter(pool -> pool.mutants.contains(mutant) && seeds - pool.atSeed < SUSPECTED_SEEDS)
                .mapToInt(pool -> (pool.mutants.size() + 1) / 2)
                .reduce(trusted, Math::min);
    }

    private void judge(Simulator simulator, Simulator.Run run, Attempt attempt) throws IOException {
        List<Integer> suspects = attempt.active.stream()
                .filter(attempt.effective::get)
                .sorted(Comparator.comparingInt(mutant -> passed[mutant]))
                .toList();
        if (attempt.outcome.passed()) {
            suspects.forEach(mutant -> passed[mutant]++);
        } else if (suspects.size() == 1) {
            int mutant = suspects.getFirst();
            found.set(mutant);
            nanosToFind.add(searchNanos);
            suspected.removeIf(failed -> failed.mutants.contains(mutant));
            out.accept("found " + mutants.get(mutant) + (isHarmless(mutant) ? ", which is listed as harmless" : "")
                    + "\n    by seed " + run.seed() + ": "
                    + attempt.outcome.failure().lines().findFirst().orElseThrow());
        } else if (!suspects.isEmpty()) {
            Suspicion suspicion = new Suspicion(suspects, seeds);
            suspected.add(suspicion);
            // Each subset takes another course, so a bisection would lose a rare failure at every level.
            for (int mutant : suspects.subList(0, Math.min(suspects.size(), TRIED_ALONE_MAX))) {
                if (suspected.contains(suspicion)) {
                    judge(simulator, run, attempt(simulator, run, List.of(mutant)));
                }
            }
        }
    }

    /** Lists the survivors that are not harmless, and then the score. Returns whether all survivors are listed. */
    boolean report() {
        List<Integer> survivors = IntStream.range(0, mutants.size())
                .filter(mutant -> !found.get(mutant) && !isHarmless(mutant))
                .boxed()
                .toList();
        for (int mutant : survivors) {
            out.accept((verdicts.lists(mutants.get(mutant)) ? "known gap, " : "unlisted, ")
                    + (passed[mutant] > 0 ? "survived " + passed[mutant] + " runs: " : "not reached: ")
                    + mutants.get(mutant));
        }
        int harmful = found.cardinality() + survivors.size();
        out.accept(String.format(
                Locale.ROOT,
                "of %d mutants, %d are harmless; found %d of the other %d (%.0f %%) in a search of %.0f CPU seconds,"
                        + " half of those within %.1f",
                mutants.size(),
                mutants.size() - harmful,
                found.cardinality(),
                harmful,
                100.0 * found.cardinality() / Math.max(1, harmful),
                searchNanos / 1e9,
                nanosToFind.isEmpty() ? 0 : nanosToFind.get((nanosToFind.size() - 1) / 2) / 1e9));
        return survivors.stream().map(mutants::get).allMatch(verdicts::lists);
    }
}
