package dev.balsa.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.chaos.check.SimulatedStore.Conditions;
import dev.balsa.chaos.history.History;
import dev.balsa.chaos.history.History.Pair;
import dev.balsa.chaos.history.Value;
import dev.balsa.chaos.workload.Workload;
import dev.balsa.chaos.workload.Workloads;
import dev.balsa.testkit.Seed;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Valid histories with many clients, long pauses and many indeterminate writes, which exhaust a plain search. */
class AdversarialHistoriesTest {
    private static final int OPERATIONS = 5_000;

    private final Random random = new Random(Seed.of(AdversarialHistoriesTest.class));
    private long fresh;

    @Test
    void one_register_with_thousands_of_indeterminate_writes_is_decided() {
        assertDecidedWithoutSearch(Model.REGISTER, () -> switch (random.nextInt(8)) {
            case 0, 1, 2 -> Map.entry("write", Value.of(++fresh));
            case 3 -> Map.entry("write", Value.nil());
            case 4 -> Map.entry("cas", Value.numbers(List.of(fresh - random.nextInt(50), ++fresh)));
            default -> Map.entry("read", Value.nil());
        });
    }

    @Test
    void one_counter_with_thousands_of_indeterminate_increments_is_decided() {
        assertDecidedWithoutSearch(
                Model.COUNTER,
                () -> random.nextInt(5) == 0
                        ? Map.entry("read", Value.nil())
                        : Map.entry("add", Value.of(1L << random.nextInt(3))));
    }

    private void assertDecidedWithoutSearch(Model model, Supplier<Map.Entry<String, Value>> next) {
        Workload workload = SimulatedStore.onOneKey(model, next);
        Checker checker = new Linearizability(model, 0);
        History valid = SimulatedStore.history(model, workload, new Conditions(100, 10_000, 0.5, 0.05, 0), random);
        assertThat(valid.pairs().stream().filter(Pair::unknown).count()).isGreaterThan(2_000);
        assertThat(checker.check(valid).outcome()).isEqualTo(Verdict.Outcome.VALID);
        History invalid = SimulatedStore.history(model, workload, new Conditions(100, 2_000, 0.5, 0.05, 0.2), random);
        assertThat(checker.check(invalid).outcome()).isEqualTo(Verdict.Outcome.INVALID);
    }

    @ParameterizedTest
    @CsvSource({"5, 0.3", "50, 0", "50, 0.5"})
    void registers_and_counters_need_no_search_and_have_few_indeterminate_writes(int clients, double crashes) {
        for (Model model : List.of(Model.REGISTER, Model.COUNTER)) {
            History history = history(model.equals(Model.REGISTER) ? "register" : "counter", model, clients, crashes);
            assertThat(new Linearizability(model, 0).check(history).outcome()).isEqualTo(Verdict.Outcome.VALID);
            assertThat(history.pairs().stream()
                            .filter(Pair::unknown)
                            .collect(Collectors.groupingBy(
                                    op -> op.value().asList().getFirst(), Collectors.counting()))
                            .values())
                    .allMatch(count -> count < 6 + clients);
        }
    }

    @ParameterizedTest
    @CsvSource({"5, 0", "5, 0.3", "20, 0.1", "100, 0", "100, 0.5"})
    void large_values_need_a_small_part_of_the_search_limit(int clients, double crashes) {
        History history = history("large", new LargeValue(), clients, crashes);
        Verdict verdict = new Linearizability(new LargeValue(), 50_000).check(history);
        assertThat(verdict.outcome()).as(verdict.summary()).isEqualTo(Verdict.Outcome.VALID);
    }

    private History history(String workload, Model model, int clients, double crashes) {
        History history = SimulatedStore.history(
                model,
                Workloads.named(workload).make(new Workloads.Limits(0, 16)),
                new Conditions(clients, OPERATIONS, crashes, 0.05, 0),
                random);
        assertThat(history.pairs().stream().filter(op -> !op.f().equals("read")).count())
                .as("writes")
                .isGreaterThan(OPERATIONS / 20);
        return history;
    }
}
