package dev.balsa.chaos.simulation;

import dev.balsa.chaos.bug.PlantedBug;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** Draws mutants at random from the sources in {@value #SCOPE}. Stateless. */
final class MutantSample {
    private static final String SCOPE = "chaos-tests/mutated-sources.txt";

    private MutantSample() {}

    static List<Mutant> candidates() throws IOException {
        Path checkout = PlantedBug.checkout();
        List<Path> sources = new ArrayList<>();
        for (String line : Files.readAllLines(checkout.resolve(SCOPE))) {
            if (!line.isBlank() && !line.startsWith("#")) {
                try (Stream<Path> files = Files.walk(checkout.resolve(line), 1)) {
                    files.filter(file -> file.toString().endsWith(".java"))
                            .sorted()
                            .forEach(sources::add);
                }
            }
        }
        return MutantFinder.find(sources);
    }

    /** Takes the mutants whose names have the lowest hashes, so a change of the code changes little of the sample. */
    static List<Mutant> draw(List<Mutant> candidates, int count, long seed) {
        return candidates.stream()
                .sorted(Comparator.comparingLong(mutant -> new SplittableRandom(
                                seed << Integer.SIZE ^ mutant.name().hashCode())
                        .nextLong()))
                .limit(count)
                .toList();
    }
}
