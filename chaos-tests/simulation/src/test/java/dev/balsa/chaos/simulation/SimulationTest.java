package dev.balsa.chaos.simulation;

import static dev.balsa.chaos.simulation.SimulatorProcess.LONG;
import static dev.balsa.chaos.simulation.SimulatorProcess.SHORT;
import static dev.balsa.chaos.simulation.SimulatorProcess.run;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.chaos.simulation.SimulatorProcess.Result;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.Nightly;
import dev.balsa.testkit.Seed;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The product passes the simulation, which is reproducible and reaches the rare states. */
class SimulationTest {
    @ParameterizedTest
    @CsvSource({"cluster tier, 6", "consensus tier, 16"})
    @Integration
    void a_fixed_sample_passes_and_its_last_seed_replays_exactly_in_another_process(String tier, int seeds)
            throws Exception {
        Result sample = run(SimulateCommand.class, SHORT, "--from 1 --episodes 3 --verbose --seeds " + seeds, tier);
        assertThat(sample.status()).as(sample.output()).isZero();
        List<MatchResult> passed = Pattern.compile("seed (\\d+) passed: (.* trace .*)")
                .matcher(sample.output())
                .results()
                .toList();
        assertThat(passed).hasSize(seeds);
        assertThat(run(
                                SimulateCommand.class,
                                SHORT,
                                "--episodes 3 --seed " + passed.getLast().group(1))
                        .output())
                .contains(passed.getLast().group(2));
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
        Result result = run(BranchCoverage.class, LONG, "--keep-going --from 1 --seeds 800");
        assertThat(result.status()).as(result.output()).isZero();
        assertThat(result.output().lines().filter(line -> line.matches(" +0 .*")))
                .as("states never reached")
                .isEmpty();
        Matcher branches = Pattern.compile("covered (\\d+) of (\\d+) branches").matcher(result.output());
        assertThat(branches.find()).isTrue();
        assertThat(Double.parseDouble(branches.group(1)) / Double.parseDouble(branches.group(2)))
                .isGreaterThan(0.85);
    }
}
