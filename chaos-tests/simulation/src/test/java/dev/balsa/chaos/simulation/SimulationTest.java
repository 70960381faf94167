package dev.balsa.chaos.simulation;

import static dev.balsa.chaos.simulation.BranchCoverage.THEN;
import static dev.balsa.chaos.simulation.SimulatorProcess.LONG;
import static dev.balsa.chaos.simulation.SimulatorProcess.SHORT;
import static dev.balsa.chaos.simulation.SimulatorProcess.run;
import static java.util.function.Predicate.not;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.chaos.simulation.SimulatorProcess.Result;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.Nightly;
import dev.balsa.testkit.Seed;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The product passes the simulation, which is reproducible and reaches the rare states. */
class SimulationTest {
    /** Small clusters whose first episodes have each failure of the disk tier. */
    private static final String FAILING_TIER =
            "(?s)nodes 3, groups 1.*cold values(?=.*stall-tier)(?=.*fail-tier-writes)(?=.*damage-tier)";

    @ParameterizedTest
    @CsvSource({"cluster tier, 6", "consensus tier, 16"})
    @Integration
    void a_fixed_sample_passes_and_replays_exactly_in_another_process(String tier, int seeds) throws Exception {
        try (ExecutorService beside = Executors.newSingleThreadExecutor()) {
            // Without the first seed, because a run must not depend on the earlier ones of its process.
            Future<List<String>> replay = beside.submit(() -> traces(tier, 3, seeds - 1));
            List<String> sample = traces(tier, 1, seeds);
            assertThat(sample).hasSize(seeds);
            assertThat(replay.get()).isEqualTo(sample.subList(1, seeds));
        }
    }

    /** Each of these seeds fails unless values move and are read back. */
    @Test
    @Integration
    void seeds_with_the_disk_tier_pass_and_replay_exactly_in_another_process() throws Exception {
        try (ExecutorService beside = Executors.newSingleThreadExecutor()) {
            // The first matching seed lies between the two starts.
            Future<List<String>> replay = beside.submit(() -> traces(FAILING_TIER, 1_000_004_000, 2));
            List<String> sample = traces(FAILING_TIER, 1_000_000_000, 3);
            assertThat(sample).hasSize(3);
            assertThat(replay.get()).isEqualTo(sample.subList(1, 3));
        }
    }

    private static List<String> traces(String tier, long from, int seeds) throws Exception {
        Result result =
                run(SimulateCommand.class, SHORT, "--episodes 3 --verbose --from " + from + " --seeds " + seeds, tier);
        assertThat(result.status()).as(result.output()).isZero();
        return result.output()
                .lines()
                .filter(line -> line.matches("seed \\d+ passed: .*"))
                .toList();
    }

    @Test
    @Nightly
    @Timeout(value = 2, unit = TimeUnit.HOURS)
    void new_seeds_pass() throws Exception {
        Result result =
                run(SimulateCommand.class, LONG, "--keep-going --seeds 400 --from " + Seed.of(SimulationTest.class));
        assertThat(result.status()).as(result.output()).isZero();
    }

    @Test
    @Nightly
    @Timeout(value = 2, unit = TimeUnit.HOURS)
    void the_seeds_reach_most_branches_and_every_rare_state() throws Exception {
        // The low seeds have no disk tier. They alone must reach the rare states.
        String arguments = "--keep-going --from 1 --seeds 800 " + THEN + " --keep-going --from 1000000000 --seeds 100";
        Result result = run(BranchCoverage.class, LONG, arguments, "cold values");
        assertThat(result.status()).as(result.output()).isZero();
        assertThat(result.output().lines().takeWhile(not(THEN::equals)).filter(line -> line.matches(" +0 .*")))
                .as("states never reached")
                .isEmpty();
        Matcher branches = Pattern.compile("covered (\\d+) of (\\d+) branches").matcher(result.output());
        assertThat(branches.find()).isTrue();
        assertThat(Double.parseDouble(branches.group(1)) / Double.parseDouble(branches.group(2)))
                .isGreaterThan(0.85);
    }
}
