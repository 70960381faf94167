package dev.balsa.chaos.simulation;

import dev.balsa.chaos.bug.PlantedBug;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The verdicts on the mutants that the simulation does not find. In {@value #FILE}, each name is followed by a line that
 * begins with {@code harmless:} or {@code gap:}, and gives the reason.
 */
record Survivors(Map<String, String> verdicts) {
    static final String FILE = "chaos-tests/surviving-mutants.txt";

    static Survivors read() throws IOException {
        List<String> lines = Files.readAllLines(PlantedBug.checkout().resolve(FILE)).stream()
                .map(String::strip)
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .toList();
        Map<String, String> verdicts = new TreeMap<>();
        for (int i = 0; i < lines.size(); i += 2) {
            if (i + 1 == lines.size() || !lines.get(i + 1).matches("(harmless|gap): .+")) {
                throw new IOException(FILE + ": no verdict follows " + lines.get(i));
            }
            verdicts.put(lines.get(i), lines.get(i + 1));
        }
        return new Survivors(verdicts);
    }

    boolean lists(Mutant mutant) {
        return verdicts.containsKey(mutant.name());
    }

    boolean isHarmless(Mutant mutant) {
        return verdicts.getOrDefault(mutant.name(), "").startsWith("harmless");
    }
}
