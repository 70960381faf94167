package dev.balsa.chaos.simulation;

import java.io.IOException;
import java.util.Locale;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Runs scenarios, one at a time. Its implementation lives inside the {@link SimulationLoader}. */
public interface Simulator {
    /** What a seed simulates. */
    enum Tier {
        /** Whole nodes and proxies, with clients and an operator. */
        CLUSTER,
        /** Raft hosts with a minimal state machine. */
        CONSENSUS;

        /** Even seeds belong to the cluster tier. */
        static Tier of(long seed) {
            return seed % 2 == 0 ? CLUSTER : CONSENSUS;
        }
    }

    /**
     * Identifies a run.
     *
     * @param without the numbers of the scenario's parts that are left out
     * @param episodes the run ends after this many at the latest
     */
    record Run(long seed, SortedSet<Integer> without, int episodes) {
        static final int ALL_EPISODES = Integer.MAX_VALUE;

        public Run(long seed) {
            this(seed, new TreeSet<>(), ALL_EPISODES);
        }

        public Tier tier() {
            return Tier.of(seed);
        }

        /** Returns the command that replays the run. */
        public String command() {
            return "./balsa simulate --seed " + seed
                    + (episodes == ALL_EPISODES ? "" : " --episodes " + episodes)
                    + (without.isEmpty()
                            ? ""
                            : without.stream()
                                    .map(String::valueOf)
                                    .collect(Collectors.joining(",", " --without ", "")));
        }
    }

    /**
     * What a seed has chosen.
     *
     * @param topology the system at the start
     * @param parts the settings, workloads and faults of the run, by their numbers
     */
    record Plan(String topology, SortedMap<Integer, String> parts) {
        @Override
        public String toString() {
            return topology
                    + parts.entrySet().stream()
                            .map(part -> String.format(Locale.ROOT, "%n%4d  %s", part.getKey(), part.getValue()))
                            .collect(Collectors.joining());
        }
    }

    /**
     * The result of a run.
     *
     * @param failure empty if all checks have passed
     * @param episodes the number of episodes that have begun
     * @param trace equal for two runs only if all their events had the same times
     * @param operations the operations of clients that have succeeded
     * @param millis the simulated time
     */
    record Outcome(String failure, int episodes, long trace, long operations, long millis) {
        public boolean passed() {
            return failure.isEmpty();
        }
    }

    Plan plan(Run run);

    /** @param log receives the log of all processes and the operations of the clients; null for none */
    Outcome run(Run run, @Nullable Consumer<String> log) throws IOException;
}
