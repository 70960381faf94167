package dev.balsa.chaos.simulation;

import static dev.balsa.chaos.simulation.SimulatorProcess.SHORT;
import static dev.balsa.chaos.simulation.SimulatorProcess.run;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.chaos.bug.PlantedBug;
import dev.balsa.testkit.Nightly;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The simulation finds each bug that is planted in the source. */
class PlantedBugsTest {
    private static final String CONSENSUS = "consensus tier";
    private static final String REPLICATED = "(nodes|members) [3-5]";
    private static final String GROUPS = "nodes ., groups [2-4]";
    private static final String SLOW = "latency [28]000|fsync 8000";
    private static final String FAST_ELECTION = "election-timeout";
    private static final String PIPELINES = "workload pipeline";
    private static final String DIFFERENTIAL = "workload differential";
    private static final String TRANSACTIONS = "workload \\w+-groups";
    private static final String CUT_OFF = "(isolate|deafen|mute|pause|cut-links) .*for ([5-9]|\\d\\d+)\\d\\d ms";
    private static final String LOST_LINK = "(kill|power-off|reset-connections) ";
    private static final String MIGRATION = "(move-slots|reshard) ";

    /** Returns the traits of the seeds that can find a bug. They only shorten the search, so a bug may have none. */
    private static List<String> traits(String bug) {
        return switch (bug) {
            case "ack-before-sync", "vote-not-synced", "vote-not-persisted" -> List.of(CONSENSUS, "power-off");
            case "directory-not-synced" ->
                List.of(CONSENSUS, "members 1, spares 0, groups 1", "episode 1: fail-syncs at 0 ", "power-off");
            case "log-time-stays-ahead", "one-clock-decides" -> List.of("step-clocks");
            case "journal-not-synced" -> List.of(CONSENSUS, "groups [23]", "power-off");
            case "committed-entry-truncated", "full-cache-refuses-leader" -> List.of(CONSENSUS, REPLICATED, CUT_OFF);
            case "snapshot-ahead-of-index" -> List.of(CONSENSUS, "snapshots");
            case "wiped-member-votes" -> List.of(CONSENSUS, REPLICATED, "wipe ");
            case "old-copy-votes" -> List.of(CONSENSUS, "members [35]", "old-copy ");
            case "admitted-while-removed" -> List.of(CONSENSUS, REPLICATED, "wipe ", SLOW);
            case "sole-member-never-campaigns" -> List.of(CONSENSUS, "recover at", CUT_OFF, SLOW);
            case "election-timeout-fixed" -> List.of(CONSENSUS, REPLICATED, "lasting slowness");
            case "promise-forgotten" -> List.of(CONSENSUS, REPLICATED, "LEASE, millis=1000", "restart-others");
            case "lease-never-expires" -> List.of(CONSENSUS, REPLICATED, "LEASE", CUT_OFF);
            case "sole-voter-reads-early" -> List.of(CONSENSUS, REPLICATED, "shrink ");
            case "read-index-unchecked" -> List.of("members 3.*groups [23].*latency 8000", "shrink at 10 ms");
            case "read-index-lags" -> List.of(CONSENSUS, REPLICATED, "stall-apply");
            case "witness-of-other-group" ->
                List.of("nodes 3", GROUPS, PIPELINES, "(transfer|lead|disturb-invisibly) ");
            case "follower-skips-unapplied" -> List.of(REPLICATED, PIPELINES, "replica-lease");
            case "write-overtakes-read",
                    "run-overtakes-write",
                    "read-overtakes-postponed",
                    "expired-key-delays-batch",
                    "expiry-ahead-of-log" -> List.of(REPLICATED, PIPELINES);
            case "read-without-quorum", "read-retried-too-late", "unknown-is-refused", "deposed-leader-guesses" ->
                List.of(REPLICATED, PIPELINES, FAST_ELECTION, CUT_OFF);
            case "leader-news-queued" -> List.of("outrun-follower");
            case "recovery-resends-all", "recovery-off-by-one", "run-shares-a-number" ->
                List.of(REPLICATED, PIPELINES, LOST_LINK, SLOW);
            case "release-before-commit" -> List.of(GROUPS, TRANSACTIONS);
            case "unknown-commit-aborts" -> List.of(REPLICATED, "lose-replies ");
            case "abort-not-recorded" ->
                List.of(GROUPS, TRANSACTIONS, SLOW, "(isolate|deafen|mute|pause|cut-links) .*for \\d{4,} ms");
            case "no-transaction-recovery" -> List.of(GROUPS, TRANSACTIONS, SLOW, "(kill|power-off)");
            case "transaction-copies-all", "lossy-copies" -> List.of(GROUPS, DIFFERENTIAL);
            case "script-sees-local-state" -> List.of(REPLICATED, "workload arbitrary");
            case "last-changes-lost", "nodes-forward-in-circles" -> List.of(REPLICATED, GROUPS, MIGRATION, PIPELINES);
            case "large-value-changes-lost" ->
                List.of(GROUPS, MIGRATION, SLOW, "tiny pieces", "workload (differential|append|set|queue|stream)");
            case "keys-counted-twice" -> List.of(GROUPS, MIGRATION, DIFFERENTIAL, SLOW);
            case "group-removed-with-slots" -> List.of("groups [34]", "reshard ");
            case "replica-deleted-early", "surplus-member-stays" -> List.of(REPLICATED, GROUPS, "replicas at");
            case "draft-not-synced" -> List.of("cluster tier", "power-off", "set-read-consistency|reshard");
            case "recovery-not-rechecked" -> List.of("recover-too-late");
            case "silent-source-aborted" -> List.of("episode [23]: migrate-slowly");
            case "removed-node-stays-down" -> List.of("episode [12]: kill .*removed node leaving");
            case "removed-node-stops-early" -> List.of("episode [12]: mute .*removed node leaving");
            case "proxy-misses-recovery", "joined-during-recovery" -> List.of("cluster tier", "recover at");
            case "revoked-password-accepted" -> List.of(REPLICATED, "workload login", "wipe ");
            case "events-repeated" -> List.of(REPLICATED, "workload pubsub", "(transfer|terminate|kill|isolate) ");
            case "cut-splits-transaction" -> List.of(GROUPS, "workload backup", SLOW);
            default -> List.of();
        };
    }

    @Test
    void every_planted_bug_still_fits_its_source() throws IOException {
        assertThat(bugs()).hasSizeGreaterThanOrEqualTo(20).doesNotHaveDuplicates();
        for (PlantedBug.Finder finder : PlantedBug.Finder.values()) {
            for (PlantedBug bug : PlantedBug.all(finder)) {
                for (PlantedBug.Patch patch : bug.patches()) {
                    assertThat(patch.apply()).contains(patch.replacements().values());
                }
                assertThat(bug.compile()).as(bug.name()).isNotEmpty();
            }
        }
    }

    @ParameterizedTest
    @MethodSource("bugsOfThisPart")
    @Nightly
    @Timeout(value = 2, unit = TimeUnit.HOURS)
    void a_planted_bug_is_found_within_three_hundred_seeds(String bug) throws Exception {
        SimulatorProcess.Result result = run(
                SimulateCommand.class,
                SHORT,
                "--verbose --from 1 --seeds 300 --bug " + bug,
                traits(bug).toArray(String[]::new));
        assertThat(result.output()).containsPattern("seed \\d+ FAILED");
        assertThat(result.status()).isOne();
    }

    /** The long tier divides the bugs among several units. */
    static List<String> bugsOfThisPart() throws IOException {
        List<String> all = bugs();
        int parts = Integer.getInteger("balsa.parts", 1);
        return all.stream()
                .filter(bug -> all.indexOf(bug) % parts + 1 == Integer.getInteger("balsa.part", 1))
                .toList();
    }

    private static List<String> bugs() throws IOException {
        return PlantedBug.all(PlantedBug.Finder.SIMULATION).stream()
                .map(PlantedBug::name)
                .toList();
    }
}
