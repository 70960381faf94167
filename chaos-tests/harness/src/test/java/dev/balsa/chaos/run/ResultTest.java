package dev.balsa.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.chaos.check.Availability;
import dev.balsa.chaos.check.Verdict;
import dev.balsa.chaos.history.Edn;
import dev.balsa.chaos.history.History;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The verdicts of a run, as files and messages present them. */
class ResultTest {
    private static final History EMPTY = new History(List.of());
    private static final Verdict VALID = new Verdict(Verdict.Outcome.VALID, "", List.of());

    @Test
    void each_workload_has_a_verdict_in_edn() {
        Result result = result(
                List.of(),
                part("register", Verdict.Outcome.VALID, VALID),
                part("append-groups", Verdict.Outcome.INVALID, VALID),
                part("large", Verdict.Outcome.UNDECIDED, VALID));
        assertThat(Edn.write(result.verdicts()))
                .isEqualTo("{\"register\" :valid, \"append-groups\" :invalid, \"large\" :undecided}");
    }

    @Test
    void a_run_without_a_successful_operation_fails_and_says_why() {
        Result result = result(List.of(), part("register", Verdict.Outcome.VALID, new Availability(0).check(EMPTY)));
        assertThat(result.good()).isFalse();
        assertThat(ChaosCommand.table(result)).contains("never available: No operation succeeded", "FAILED");
    }

    @Test
    void a_run_without_its_final_reads_fails_and_says_why() {
        Result.Part part = part("queue", Verdict.Outcome.VALID, VALID);
        assertThat(result(List.of(), part).good()).isTrue();
        assertThat(ChaosCommand.table(result(List.of(Incident.unchecked("queue", 2)), part)))
                .contains("final state not checked: 2 of the final reads of queue failed", "FAILED");
    }

    @Test
    void a_run_with_the_disk_tier_fails_unless_values_have_moved_and_were_read_back() {
        assertThat(ChaosCommand.table(result(new Result.TierUse(7, 3), List.of())))
                .contains("Disk tier: 7 values moved to disk, 3 read back", "No problems found");
        assertThat(ChaosCommand.table(result(new Result.TierUse(7, 0), List.of())))
                .contains("the tier was not tested", "FAILED", " --tier ");
    }

    private static Result.Part part(String workload, Verdict.Outcome outcome, Verdict service) {
        return new Result.Part(
                workload, "", EMPTY, new Verdict(outcome, "", List.of()), service, Availability.stats(EMPTY));
    }

    private static Result result(List<Incident> incidents, Result.Part... parts) {
        return result(null, incidents, parts);
    }

    private static Result result(Result.@Nullable TierUse tier, List<Incident> incidents, Result.Part... parts) {
        Plan plan = new Plan(
                3,
                1,
                1,
                List.of(),
                List.of(),
                false,
                0,
                1,
                1,
                1,
                0,
                "",
                Path.of("out"),
                List.of(),
                tier != null,
                null,
                null);
        return new Result(plan, List.of(parts), "", incidents, List.of(), Map.of(), List.of(), tier);
    }
}
