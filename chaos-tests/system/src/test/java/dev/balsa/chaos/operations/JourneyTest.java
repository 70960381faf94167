package dev.balsa.chaos.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.chaos.cluster.Namespaces;
import dev.balsa.chaos.run.Plan;
import dev.balsa.chaos.run.Result;
import dev.balsa.chaos.run.Runner;
import dev.balsa.testkit.Nightly;
import dev.balsa.testkit.Prerequisites;
import dev.balsa.testkit.Seed;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Starts a cluster of the released commit, then upgrades, rolls back, grows, reshards and shrinks it under faults. No
 * client may see an error.
 */
@Nightly
class JourneyTest {
    private static final int SECONDS = Integer.getInteger("balsa.journey.seconds", 900);
    private static final List<String> WORKLOADS = List.of(
            "register",
            "counter",
            "append",
            "bank",
            "set",
            "queue",
            "stream",
            "append-groups",
            "bank-groups",
            "pair-groups");
    /** Five nodes saturate two cores, and a contended transaction may then need two seconds without any fault. */
    private static final List<String> SLOW_MACHINE =
            List.of("election-timeout-millis 1000", "route-timeout-millis 10000");

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @Test
    void a_cluster_of_the_released_commit_is_upgraded_and_reshaped_without_an_error() throws Exception {
        Prerequisites.require(Namespaces.available(), "root and iproute2, for network namespaces");
        Plan plan = new Plan(
                3,
                3,
                SECONDS,
                WORKLOADS,
                List.of(),
                false,
                0,
                5,
                4,
                1,
                Seed.of(JourneyTest.class) & 0xffffffffL,
                "",
                directory.resolve("run"),
                SLOW_MACHINE,
                false,
                new Plan.Travel(ReleasedCommit.build(directory)),
                null);
        Result result = new Runner(plan, System.out::println).run();
        result.parts()
                .forEach(part -> assertThat(part.verdict().valid())
                        .as("%s: %s", part.workload(), part.verdict())
                        .isTrue());
        assertThat(result.good())
                .as("%s; see %s", plan.command(), plan.out().resolve("report.html"))
                .isTrue();
    }
}
