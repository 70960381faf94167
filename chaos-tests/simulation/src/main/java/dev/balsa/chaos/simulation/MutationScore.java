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
 * them. Each seed runs once without a mutant, and then with the surviving mutants that would have changed that run.
 *
 * <p>Most survivors change nearly every run and never fail one, so they run together (adaptive group testing). A pool
 * that fails is split, also for the later seeds. A mutant counts as found only if a run fails with it alone.
 */
final class MutationScore {
    private static final int POOL_MAX = 32;

    private final List<Mutant> mutants;
    private final Survivors verdicts;
    private final Consumer<String> out;
    private final BitSet reached = new BitSet();
    private final BitSet found = new BitSet();
    private final List<Long> nanosToFind = new ArrayList<>();
    /** For each mutant, the runs that it has passed, and the failed pools that no found mutant explains yet. */
    private final int[] passed;

    private final List<BitSet> suspected = new ArrayList<>();
    /** The CPU time of the seeds so far without a mutant, which is what a search for one bug would have taken. */
    private long searchNanos;

    MutationScore(List<Mutant> mutants, Survivors verdicts, Consumer<String> out) {
        this.mutants = mutants;
        this.verdicts = verdicts;
        this.out = out;
        this.passed = new int[mutants.size()];
    }

    SimulationLoader.Overlay build() throws IOException {
        return PlantedBug.compile(Mutant.schema(mutants))::getOrDefault;
    }

    /** Runs a seed without a mutant, and tests the mutants with it if it passes. */
    Simulator.Outcome test(Simulator simulator, Simulator.Run run) throws IOException {
        BitSet effective = MutantSwitch.activate(new BitSet());
        long startNanos = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
        Simulator.Outcome original = simulator.run(run, null);
        searchNanos += ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - startNanos;
        if (original.passed()) {
            reached.or(effective);
            effective.andNot(found);
            List<Integer> waiting = effective.stream()
                    .boxed()
                    .sorted(Comparator.comparingInt(this::poolLimit).thenComparing(this::isHarmless))
                    .toList();
            for (int from = 0, to; from < waiting.size(); from = to) {
                to = Math.min(waiting.size(), from + poolLimit(waiting.get(from)));
                test(simulator, run, waiting.subList(from, to));
            }
            BitSet _ = MutantSwitch.activate(new BitSet());
        }
        return original;
    }

    private boolean isHarmless(int mutant) {
        return verdicts.isHarmless(mutants.get(mutant));
    }

    /** A mutant shares its runs with more others the longer it survives, and with fewer if it is suspected. */
    private int poolLimit(int mutant) {
        int trusted = isHarmless(mutant) ? POOL_MAX : Math.min(POOL_MAX, 1 + 3 * passed[mutant] * passed[mutant]);
        return suspected.stream()
                .filter(pool -> pool.get(mutant))
                .mapToInt(pool -> (pool.cardinality() + 1) / 2)
                .reduce(trusted, Math::min);
    }

    private void test(Simulator simulator, Simulator.Run run, List<Integer> pool) throws IOException {
        BitSet active = new BitSet();
        pool.forEach(active::set);
        BitSet effective = MutantSwitch.activate(active);
        Simulator.Outcome outcome = simulator.run(run, null);
        effective.and(active);
        List<Integer> suspects = pool.stream().filter(effective::get).toList();
        if (outcome.passed()) {
            pool.forEach(mutant -> passed[mutant]++);
        } else if (suspects.size() == 1) {
            int mutant = suspects.getFirst();
            found.set(mutant);
            nanosToFind.add(searchNanos);
            suspected.removeIf(failed -> failed.get(mutant));
            out.accept("found " + mutants.get(mutant) + (isHarmless(mutant) ? ", which is listed as harmless" : "")
                    + "\n    by seed " + run.seed() + ": "
                    + outcome.failure().lines().findFirst().orElseThrow());
        } else if (!suspects.isEmpty()) {
            suspected.add(effective);
            test(simulator, run, suspects.subList(0, suspects.size() / 2));
            if (suspected.contains(effective)) {
                test(simulator, run, suspects.subList(suspects.size() / 2, suspects.size()));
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
                    + (reached.get(mutant) ? "survived " + passed[mutant] + " runs: " : "not reached: ")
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
