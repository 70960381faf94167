package dev.balsa.chaos.simulation;

import dev.balsa.chaos.bug.PlantedBug;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Measures which share of random mutants the simulation finds. All mutants are in one build, so one warm JVM tests
 * them. Each seed runs once without a mutant, and then once for each surviving mutant that would have changed that run.
 */
final class MutationScore {
    private static final String SCOPE = "chaos-tests/mutated-sources.txt";

    private final List<Mutant> mutants;
    private final Consumer<String> out;
    private final BitSet reached = new BitSet();
    private final BitSet found = new BitSet();
    private final List<Long> nanosToFind = new ArrayList<>();
    /** The CPU time of the seeds so far without a mutant, which is what a search for one bug would have taken. */
    private long searchNanos;

    MutationScore(List<Mutant> mutants, Consumer<String> out) {
        this.mutants = mutants;
        this.out = out;
    }

    /** Returns the mutants of the sources in {@value #SCOPE} whose paths match the filter. */
    static List<Mutant> candidates(Pattern filter) throws IOException {
        Path checkout = PlantedBug.checkout();
        List<Path> sources = new ArrayList<>();
        for (String line : Files.readAllLines(checkout.resolve(SCOPE))) {
            if (!line.isBlank() && !line.startsWith("#")) {
                try (Stream<Path> files = Files.walk(checkout.resolve(line), 1)) {
                    files.filter(file -> file.toString().endsWith(".java"))
                            .filter(file -> filter.matcher(
                                            checkout.relativize(file).toString())
                                    .find())
                            .sorted()
                            .forEach(sources::add);
                }
            }
        }
        return sources.isEmpty() ? List.of() : MutantFinder.find(sources);
    }

    static List<Mutant> draw(List<Mutant> candidates, int count, long seed) {
        List<Mutant> shuffled = new ArrayList<>(candidates);
        Collections.shuffle(shuffled, new Random(seed));
        return List.copyOf(shuffled.subList(0, Math.min(count, shuffled.size())));
    }

    SimulationLoader.Overlay build() throws IOException {
        return PlantedBug.compile(Mutant.schema(mutants))::getOrDefault;
    }

    /** Runs a seed without a mutant, and tests the mutants with it if it passes. */
    Simulator.Outcome test(Simulator simulator, Simulator.Run run) throws IOException {
        BitSet effective = MutantSwitch.activate(MutantSwitch.NONE);
        long startNanos = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
        Simulator.Outcome original = simulator.run(run, null);
        searchNanos += ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - startNanos;
        if (!original.passed()) {
            return original;
        }
        reached.or(effective);
        effective.andNot(found);
        for (int mutant : effective.stream().toArray()) {
            BitSet _ = MutantSwitch.activate(mutant);
            Simulator.Outcome outcome = simulator.run(run, null);
            if (!outcome.passed()) {
                found.set(mutant);
                nanosToFind.add(searchNanos);
                out.accept("found " + mutants.get(mutant) + "\n    by seed " + run.seed() + ": "
                        + outcome.failure().lines().findFirst().orElseThrow());
            }
        }
        BitSet _ = MutantSwitch.activate(MutantSwitch.NONE);
        return original;
    }

    /** Lists the survivors, and then the score. */
    void report() {
        for (int mutant = found.nextClearBit(0); mutant < mutants.size(); mutant = found.nextClearBit(mutant + 1)) {
            out.accept((reached.get(mutant) ? "survived " : "not reached ") + mutants.get(mutant));
        }
        out.accept(String.format(
                Locale.ROOT,
                "found %d of %d mutants in a search of %.0f CPU seconds%s",
                found.cardinality(),
                mutants.size(),
                searchNanos / 1e9,
                nanosToFind.isEmpty()
                        ? ""
                        : String.format(
                                Locale.ROOT,
                                ", half of those within %.1f",
                                nanosToFind.get((nanosToFind.size() - 1) / 2) / 1e9)));
    }
}
