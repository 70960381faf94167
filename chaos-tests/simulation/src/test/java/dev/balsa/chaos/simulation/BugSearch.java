package dev.balsa.chaos.simulation;

import dev.balsa.chaos.simulation.cluster.ScenarioText;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.regex.Pattern;
import java.util.stream.LongStream;

/**
 * Searches the seeds 1 to 1,000 for one that finds a planted bug. It begins with the scenarios that have the most
 * traits that the bug needs. The traits affect only the duration, so a bug may have none.
 */
final class BugSearch {
    private static final int SEEDS = 1_000;
    private static final double WEIGHT_OF_A_MISSING_TRAIT = 0.05;

    private static final String REPLICATED = "nodes [3-5]";
    private static final String GROUPS = "groups [2-4]";
    private static final String SLOW = "latency [28]000|fsync 8000";
    private static final String FAST_ELECTION = "election-timeout";
    private static final String PIPELINES = "workload (pipeline|differential)";
    private static final String READERS = "workload (pipeline|register)";
    private static final String DIFFERENTIAL = "workload differential";
    private static final String TRANSACTIONS = "workload \\w+-groups";
    private static final String CUT_OFF = "(isolate|deafen|mute|pause|cut-links) .*for ([5-9]|\\d\\d+)\\d\\d ms";
    private static final String LOST_LINK = "(kill|power-off|reset-connections) ";
    private static final String MIGRATION = "(move-slots|reshard) ";

    private BugSearch() {}

    /** Returns patterns for the text of a scenario. */
    private static List<String> traits(String bug) {
        return switch (bug) {
            case "read-without-quorum" -> List.of(REPLICATED, READERS, FAST_ELECTION, CUT_OFF);
            case "lease-never-expires" -> List.of(REPLICATED, READERS, FAST_ELECTION, CUT_OFF, "-lease");
            case "follower-skips-unapplied" -> List.of(REPLICATED, READERS, "replica-lease");
            case "write-overtakes-read" -> List.of(REPLICATED, PIPELINES);
            case "read-retried-too-late", "unknown-is-refused", "deposed-leader-guesses" ->
                List.of(REPLICATED, PIPELINES, FAST_ELECTION, CUT_OFF);
            case "recovery-resends-all", "recovery-off-by-one" -> List.of(REPLICATED, PIPELINES, LOST_LINK, SLOW);
            case "release-before-commit" -> List.of(GROUPS, TRANSACTIONS);
            case "unknown-commit-aborts" -> List.of(REPLICATED, "lose-replies ");
            case "abort-not-recorded" ->
                List.of(GROUPS, TRANSACTIONS, SLOW, "(isolate|deafen|mute|pause|cut-links) .*for \\d{4,} ms");
            case "no-transaction-recovery" -> List.of(GROUPS, TRANSACTIONS, SLOW, "(kill|power-off)");
            case "last-changes-lost", "nodes-forward-in-circles" -> List.of(REPLICATED, GROUPS, MIGRATION, PIPELINES);
            case "large-value-changes-lost" ->
                List.of(GROUPS, MIGRATION, SLOW, "tiny pieces", "workload (differential|append|set|queue|stream)");
            case "keys-counted-twice" -> List.of(GROUPS, MIGRATION, DIFFERENTIAL, SLOW);
            case "group-removed-with-slots" -> List.of("groups [34]", "reshard ");
            case "replica-deleted-early", "surplus-member-stays" -> List.of(REPLICATED, GROUPS, "replicas at");
            case "events-repeated" -> List.of(REPLICATED, "workload pubsub", "(transfer|terminate|kill|isolate) ");
            case "cut-splits-transaction" -> List.of(GROUPS, "workload backup", SLOW);
            default -> List.of();
        };
    }

    private static double score(long seed, List<String> traits) {
        String text = ScenarioText.of(seed);
        return traits.stream()
                .mapToLong(
                        trait -> Pattern.compile(trait).matcher(text).results().count())
                .mapToDouble(count -> Math.log(WEIGHT_OF_A_MISSING_TRAIT + Math.sqrt((double) count)))
                .sum();
    }

    /** Runs {@code balsa simulate --bug} with the name that is the only argument. */
    public static void main(String[] arguments) throws InterruptedException, ExecutionException {
        String bug = arguments[0];
        List<Long> seeds = LongStream.rangeClosed(1, SEEDS)
                .mapToObj(seed -> Map.entry(seed, score(seed, traits(bug))))
                .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
                .map(Map.Entry::getKey)
                .toList();
        System.exit(new SimulateCommand(SimulationLoader.Overlay.NONE, rank -> seeds.get((int) rank - 1))
                .execute("--bug", bug, "--verbose", "--from", "1", "--seeds", Integer.toString(SEEDS)));
    }
}
