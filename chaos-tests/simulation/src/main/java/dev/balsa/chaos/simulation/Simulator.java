package dev.balsa.chaos.simulation;

import java.io.IOException;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Runs scenarios, one at a time. Its implementation lives inside the {@link SimulationLoader}. */
public interface Simulator {
    /**
     * Identifies a run.
     *
     * @param without the numbers of the scenario's parts that are left out
     */
    record Run(long seed, SortedSet<Integer> without) {
        public Run(long seed) {
            this(seed, new TreeSet<>());
        }

        /** Returns the command that replays the run. */
        public String command() {
            return "./balsa simulate --seed " + seed
                    + (without.isEmpty()
                            ? ""
                            : without.stream()
                                    .map(String::valueOf)
                                    .collect(Collectors.joining(",", " --without ", "")));
        }
    }

    /**
     * The result of a run.
     *
     * @param failure empty if all checks have passed
     * @param topology the cluster at the start
     * @param parts the settings, workloads and faults of the run, by their numbers
     * @param trace equal for two runs only if all their events had the same times
     * @param operations the operations of clients that have succeeded
     * @param millis the simulated time
     * @param events the steps of threads, and the deliveries of packets and timers
     */
    record Outcome(
            String failure,
            String topology,
            SortedMap<Integer, String> parts,
            long trace,
            long operations,
            long millis,
            long events) {
        public boolean passed() {
            return failure.isEmpty();
        }
    }

    /** @param log receives the log of all processes and the operations of the clients; null for none */
    Outcome run(Run run, @Nullable Consumer<String> log) throws IOException;
}
