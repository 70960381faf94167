package dev.balsa.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.chaos.check.SimulatedStore.Conditions;
import dev.balsa.chaos.history.Edn;
import dev.balsa.chaos.history.History;
import dev.balsa.chaos.history.History.Pair;
import dev.balsa.chaos.history.Op;
import dev.balsa.chaos.history.Value;
import dev.balsa.testkit.Integration;
import dev.balsa.testkit.Seed;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Compares the checkers with the enumeration of all orders, on small histories of a correct and of a faulty store. */
@Integration
class ExhaustiveComparisonTest {
    private static final int HISTORIES = Integer.getInteger("balsa.histories", 2_000);

    private final Random random = new Random(Seed.of(ExhaustiveComparisonTest.class));
    private long fresh;

    @Test
    void zones_decide_registers_with_compare_and_set_and_deletions() {
        compare(new Linearizability(Model.REGISTER, 0), () -> switch (random.nextInt(8)) {
            case 0, 1 -> Map.entry("write", Value.of(++fresh));
            case 2 -> Map.entry("write", Value.nil());
            case 3, 4 -> Map.entry("cas", Value.numbers(List.of(fresh + 2 - random.nextInt(5), ++fresh)));
            default -> Map.entry("read", Value.nil());
        });
    }

    @Test
    void zones_decide_registers_whose_deletions_overlap_many_operations() {
        compareHistories(new Linearizability(Model.REGISTER, 0), this::overlappingDeletions);
    }

    /** Returns mostly short writes and reads with arbitrary results, and a few long deletions. */
    private History overlappingDeletions() {
        record Event(double time, Op op) {}
        List<Event> events = new ArrayList<>();
        long written = 0;
        for (int process = 0; process < 11; process++) {
            boolean deletes = process >= 8;
            boolean reads = !deletes && written > 0 && random.nextInt(4) < (process % 2 == 0 ? 1 : 3);
            Value value = deletes || (reads && random.nextInt(4) > 0)
                    ? Value.nil()
                    : Value.of(reads ? random.nextLong(Math.max(1, written - 1), written + 1) : ++written);
            double start = deletes ? random.nextDouble(6) : process;
            double end = start + random.nextDouble(deletes || random.nextInt(4) == 0 ? 8 : 1);
            String f = reads ? "read" : "write";
            events.add(new Event(start, Op.of(process, Op.Type.INVOKE, f, reads ? Value.nil() : value)));
            events.add(new Event(end, Op.of(process, Op.Type.OK, f, value)));
        }
        events.sort(Comparator.comparingDouble(Event::time));
        List<Op> ops = new ArrayList<>();
        for (Event event : events) {
            Op op = event.op;
            ops.add(new Op(ops.size(), op.process(), op.type(), op.f(), Value.vector(Value.of(0), op.value()), 0, ""));
        }
        return new History(ops);
    }

    @Test
    void sums_decide_counters_with_divisible_amounts() {
        compare(
                new Linearizability(Model.COUNTER, 0),
                () -> random.nextInt(4) == 0
                        ? Map.entry("read", Value.nil())
                        : Map.entry("add", Value.of(1L << random.nextInt(3))));
    }

    @Test
    void the_search_decides_counters_with_other_amounts() {
        compare(
                Linearizability.of(Model.COUNTER),
                () -> random.nextInt(4) == 0
                        ? Map.entry("read", Value.nil())
                        : Map.entry("add", Value.of(random.nextInt(1, 4))));
    }

    @Test
    void the_search_decides_registers_with_repeated_values() {
        compare(Linearizability.of(Model.REGISTER), () -> switch (random.nextInt(4)) {
            case 0 -> Map.entry("write", Value.of(random.nextInt(3)));
            case 1 ->
                Map.entry(
                        "cas",
                        Value.vector(
                                random.nextBoolean() ? Value.nil() : Value.of(random.nextInt(3)),
                                Value.of(random.nextInt(3))));
            default -> Map.entry("read", Value.nil());
        });
    }

    @Test
    void the_search_decides_large_values() {
        compare(Linearizability.of(new LargeValue()), () -> switch (random.nextInt(8)) {
            case 0 -> Map.entry("write", Value.numbers(List.of(++fresh, random.nextLong(1, 4))));
            case 1, 2 -> Map.entry("append", Value.numbers(List.of(++fresh, random.nextLong(1, 4))));
            case 3 -> Map.entry("range", Value.numbers(List.of(random.nextLong(4), ++fresh, random.nextLong(1, 4))));
            case 4 -> Map.entry("delete", Value.nil());
            default -> Map.entry("read", Value.nil());
        });
    }

    private void compare(Linearizability checker, Supplier<Map.Entry<String, Value>> next) {
        compareHistories(
                checker,
                () -> SimulatedStore.history(
                        checker.model(),
                        SimulatedStore.onOneKey(checker.model(), next),
                        new Conditions(
                                random.nextInt(1, 5),
                                random.nextInt(4, 12),
                                random.nextInt(3) * 0.2,
                                random.nextInt(2) * 0.05,
                                random.nextInt(4) * 0.2),
                        random));
    }

    /** A checker with a limit of 0 configurations cannot fall back on the search. */
    private static void compareHistories(Linearizability checker, Supplier<History> histories) {
        Model model = checker.model();
        int invalid = 0;
        for (int i = 0; i < HISTORIES; i++) {
            History history = histories.get();
            List<Pair> ops = new History(history.ops().stream()
                            .map(op -> new Op(
                                    op.index(),
                                    op.process(),
                                    op.type(),
                                    op.f(),
                                    op.value().asList().getLast(),
                                    0,
                                    ""))
                            .toList())
                    .pairs().stream().filter(op -> !op.failed()).toList();
            boolean valid = hasOrder(model, model.initial(), ops);
            Verdict verdict = checker.check(history);
            assertThat(verdict.outcome())
                    .as(() -> String.join(
                            "\n", history.ops().stream().map(Edn::write).toList()))
                    .isEqualTo(valid ? Verdict.Outcome.VALID : Verdict.Outcome.INVALID);
            if (!valid) {
                invalid++;
                assertThat(hasOrder(
                                model,
                                model.initial(),
                                verdict.anomalies().getFirst().ops()))
                        .as("the counterexample %s is linearizable", verdict)
                        .isFalse();
            }
        }
        assertThat(invalid).isBetween(HISTORIES / 20, HISTORIES * 19 / 20);
    }

    /** Tries every order that real time allows, with every subset of the indeterminate operations. */
    private static boolean hasOrder(Model model, Value state, List<Pair> left) {
        long firstEnd = left.stream().mapToLong(Pair::endIndex).min().orElse(Long.MAX_VALUE);
        if (firstEnd == Long.MAX_VALUE) {
            return true;
        }
        for (int i = 0; i < left.size(); i++) {
            Pair op = left.get(i);
            boolean eligible =
                    op.startIndex() < firstEnd && !(op.unknown() && op.f().equals("read"));
            Value next = eligible ? model.step(state, op) : null;
            if (next != null) {
                List<Pair> rest = new ArrayList<>(left);
                rest.remove(i);
                if (hasOrder(model, next, rest)) {
                    return true;
                }
            }
        }
        return false;
    }
}
