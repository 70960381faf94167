package dev.balsa.chaos.simulation;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A small change of a source file, which {@link MutantSwitch} turns on and off.
 *
 * @param name the class, the method and the change, which identify the mutant also after its line has moved
 * @param edits in their texts, {@code #} stands for the number of the mutant
 */
record Mutant(Path source, long line, String name, List<Edit> edits) {
    /**
     * Replaces a range of the source, which is empty for an insertion.
     *
     * @param rank orders the edits at one position, so that those of nested expressions nest
     */
    record Edit(int from, int to, int rank, String text) {}

    /** Returns the sources with all these mutants, which are numbered by their places in the list. */
    static Map<Path, String> schema(List<Mutant> mutants) throws IOException {
        Map<Path, List<Edit>> edits = new TreeMap<>();
        for (int number = 0; number < mutants.size(); number++) {
            Mutant mutant = mutants.get(number);
            for (Edit edit : mutant.edits) {
                edits.computeIfAbsent(mutant.source, _ -> new ArrayList<>())
                        .add(new Edit(edit.from, edit.to, edit.rank, edit.text.replace("#", Integer.toString(number))));
            }
        }
        Map<Path, String> sources = new TreeMap<>();
        for (Map.Entry<Path, List<Edit>> file : edits.entrySet()) {
            StringBuilder text = new StringBuilder(Files.readString(file.getKey()));
            file.getValue().stream()
                    .sorted(Comparator.comparingInt(Edit::from)
                            .thenComparingInt(Edit::rank)
                            .reversed())
                    .forEach(edit -> text.replace(edit.from, edit.to, edit.text));
            sources.put(file.getKey(), text.toString());
        }
        return sources;
    }

    @Override
    public String toString() {
        return name + " (line " + line + ")";
    }
}
