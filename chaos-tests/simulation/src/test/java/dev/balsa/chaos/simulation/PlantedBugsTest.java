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
    void a_planted_bug_is_found_within_a_thousand_seeds(String bug) throws Exception {
        SimulatorProcess.Result result = run(BugSearch.class, SHORT, bug);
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
