package dev.balsa.chaos.check;

import dev.balsa.chaos.history.Edn;
import dev.balsa.chaos.history.History;
import dev.balsa.chaos.history.History.Pair;
import dev.balsa.chaos.history.Op;
import dev.balsa.chaos.history.Value;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks linearizability: each key must behave like a single object on which every operation takes effect atomically
 * between its invocation and its completion. Linearizability is a local property (Herlihy and Wing), so keys are
 * checked independently: by the model's polynomial algorithm if it applies, and otherwise by a {@link Search}. Values
 * are {@code [key value]}. Immutable.
 *
 * @param configurationsMax limits the memory that the search may use for one key
 */
public record Linearizability(Model model, int configurationsMax) implements Checker {
    private static final int CONFIGURATIONS_MAX = 1_000_000;
    private static final int READS_TRIED_MAX = 300;

    public static Linearizability of(Model model) {
        return new Linearizability(model, CONFIGURATIONS_MAX);
    }

    @Override
    public Verdict check(History history) {
        Map<Value, List<Pair>> keys = new LinkedHashMap<>();
        int count = 0;
        for (Pair pair : history.pairs()) {
            Value key = pair.invoke().value().asList().getFirst();
            keys.computeIfAbsent(key, k -> new ArrayList<>());
            if (!pair.failed()) {
                keys.getOrDefault(key, List.of()).add(unkeyed(pair));
                count++;
            }
        }
        List<Verdict.Anomaly> anomalies = new ArrayList<>();
        int undecided = 0;
        for (Map.Entry<Value, List<Pair>> key : keys.entrySet()) {
            switch (decide(model.initial(), key.getValue())) {
                case VALID -> {}
                case UNDECIDED -> undecided++;
                case INVALID -> anomalies.add(explain(key.getKey(), key.getValue()));
            }
        }
        String summary = count + " operations on " + keys.size() + " keys"
                + (undecided == 0
                        ? ""
                        : ", " + undecided + " of them undecided: more than " + configurationsMax + " configurations");
        return undecided > 0 && anomalies.isEmpty()
                ? new Verdict(Verdict.Outcome.UNDECIDED, summary, List.of())
                : Verdict.of(summary, anomalies);
    }

    private Verdict.Outcome decide(Value initial, List<Pair> ops) {
        Verdict.Outcome outcome = model.decide(initial, ops);
        return outcome == Verdict.Outcome.UNDECIDED ? Search.decide(model, initial, ops, configurationsMax) : outcome;
    }

    private static Pair unkeyed(Pair pair) {
        Op end = pair.end();
        return new Pair(unkeyed(pair.invoke()), end == null ? null : unkeyed(end));
    }

    private static Op unkeyed(Op op) {
        Value value = op.value().asList().getLast();
        return new Op(op.index(), op.process(), op.type(), op.f(), value, op.nanos(), op.error());
    }

    // -- minimizing the counterexample ------------------------------------------------------------------------------

    private Verdict.Anomaly explain(Value key, List<Pair> ops) {
        List<Pair> byEnd = ops.stream()
                .filter(Pair::ok)
                .sorted(Comparator.comparingLong(Pair::endIndex))
                .toList();
        int first = firstFailingEnd(ops, byEnd);
        List<Pair> prefix = prefix(ops, byEnd.get(first).endIndex());
        List<Pair> part = withoutReads(shortest(prefix));
        Pair culprit = byEnd.get(first);
        return new Verdict.Anomaly(
                "not linearizable",
                "Key " + Edn.write(key) + ": the history is linearizable up to " + culprit.text()
                        + ", but not including it. These " + part.size() + " of " + ops.size()
                        + " operations suffice to prove it, for any previous value of the key.",
                part);
    }

    /** Finds, by binary search, the first completion at which the history is not linearizable. */
    private int firstFailingEnd(List<Pair> ops, List<Pair> byEnd) {
        int low = 0;
        int high = byEnd.size() - 1;
        while (low < high) {
            int middle = (low + high) / 2;
            if (fails(model.initial(), prefix(ops, byEnd.get(middle).endIndex()))) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }

    /** Returns the history up to an index. Operations that complete later become indeterminate. */
    private static List<Pair> prefix(List<Pair> ops, long lastIndex) {
        List<Pair> prefix = new ArrayList<>();
        for (Pair op : ops) {
            if (op.startIndex() <= lastIndex) {
                prefix.add(op.endIndex() <= lastIndex ? op : new Pair(op.invoke(), null));
            }
        }
        return prefix;
    }

    /** Returns the shortest suffix that still fails for any initial state. */
    private List<Pair> shortest(List<Pair> ops) {
        if (!fails(Model.ANY, ops)) {
            return ops;
        }
        List<Pair> best = ops;
        int low = 0;
        int high = ops.size() - 1;
        while (low < high) {
            int middle = (low + high + 1) / 2;
            List<Pair> suffix = suffix(ops, ops.get(middle).startIndex());
            if (fails(Model.ANY, suffix)) {
                low = middle;
                best = suffix;
            } else {
                high = middle - 1;
            }
        }
        return best;
    }

    /** Operations that overlap the start become indeterminate, because they may have taken effect before it. */
    private static List<Pair> suffix(List<Pair> ops, long firstIndex) {
        List<Pair> suffix = new ArrayList<>();
        for (Pair op : ops) {
            if (op.startIndex() >= firstIndex) {
                suffix.add(op);
            } else if (op.endIndex() >= firstIndex) {
                suffix.add(new Pair(op.invoke(), null));
            }
        }
        return suffix;
    }

    /** Removes the reads that the counterexample does not need. This is sound because reads do not change the state. */
    private List<Pair> withoutReads(List<Pair> ops) {
        Value initial = fails(Model.ANY, ops) ? Model.ANY : model.initial();
        List<Pair> left = new ArrayList<>(model.relevant(ops));
        int tried = 0;
        for (int i = left.size() - 1; i >= 0 && tried < READS_TRIED_MAX; i--) {
            if (left.get(i).f().equals("read")) {
                tried++;
                Pair read = left.remove(i);
                if (!fails(initial, left)) {
                    left.add(i, read);
                }
            }
        }
        return left;
    }

    private boolean fails(Value initial, List<Pair> ops) {
        return decide(initial, ops) == Verdict.Outcome.INVALID;
    }
}
