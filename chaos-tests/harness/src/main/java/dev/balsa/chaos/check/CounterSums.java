package dev.balsa.chaos.check;

import dev.balsa.chaos.check.Verdict.Outcome;
import dev.balsa.chaos.history.History.Pair;
import dev.balsa.chaos.history.Value;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.TreeMap;

/**
 * Decides in O(n log n) time whether the history of a counter is linearizable. The counter only grows, so the sums that
 * the completed operations returned determine their order. Each gap between two sums must be filled exactly with
 * indeterminate increments that began in time.
 *
 * <p>Filling the gaps is a bin packing problem and NP-hard in general. If each amount divides the next larger one,
 * taking the largest amounts first is exact (Coffman, Garey and Johnson, "Bin Packing with Divisible Item Sizes",
 * 1987): smaller increments that replace a larger one can always trade places with it. Stateless.
 */
final class CounterSums {
    private CounterSums() {}

    /** @return {@code UNDECIDED} if the amounts of the indeterminate increments do not divide each other */
    static Outcome decide(Value initial, List<Pair> ops) {
        // For each amount, in descending order, the queue holds the indexes at which unused increments began.
        Map<Long, Queue<Long>> spare = new TreeMap<>(Comparator.reverseOrder());
        ops.stream()
                .filter(op -> op.unknown() && op.f().equals("add"))
                .forEach(add -> spare.computeIfAbsent(add.value().asLong(), _ -> new PriorityQueue<>())
                        .add(add.startIndex()));
        long larger = 0;
        for (long amount : spare.keySet()) {
            if (amount <= 0 || larger % amount != 0) {
                return Outcome.UNDECIDED;
            }
            larger = amount;
        }
        List<Pair> order = ops.stream()
                .filter(Pair::ok)
                .sorted(Comparator.comparingLong(CounterSums::before)
                        .thenComparingLong(CounterSums::after)
                        .thenComparingLong(Pair::startIndex))
                .toList();
        long[] firstEndFrom = new long[order.size()];
        long firstEnd = Long.MAX_VALUE;
        for (int i = order.size() - 1; i >= 0; i--) {
            firstEnd = Math.min(firstEnd, order.get(i).endIndex());
            firstEndFrom[i] = firstEnd;
        }
        for (int i = 0; i < order.size(); i++) {
            Pair op = order.get(i);
            long sum = i > 0 ? after(order.get(i - 1)) : initial.equals(Model.ANY) ? before(op) : initial.asLong();
            if (firstEndFrom[i] < op.startIndex() || !tryFill(before(op) - sum, spare, firstEndFrom[i])) {
                return Outcome.INVALID;
            }
        }
        return Outcome.VALID;
    }

    /** Consumes increments that began before {@code deadline} and add up to {@code gap}. */
    private static boolean tryFill(long gap, Map<Long, Queue<Long>> spare, long deadline) {
        long left = gap;
        for (Map.Entry<Long, Queue<Long>> amount : spare.entrySet()) {
            Queue<Long> starts = amount.getValue();
            while (left >= amount.getKey() && !starts.isEmpty() && starts.element() < deadline) {
                starts.remove();
                left -= amount.getKey();
            }
        }
        return left == 0;
    }

    /** Returns the value of the counter before a completed operation. */
    static long before(Pair op) {
        return op.f().equals("read")
                ? after(op)
                : after(op) - op.value().asList().getFirst().asLong();
    }

    private static long after(Pair op) {
        return switch (op.f()) {
            case "read" -> op.value().asLong();
            case "add" -> op.value().asList().getLast().asLong();
            default -> throw new IllegalArgumentException("unknown counter operation: " + op.f());
        };
    }
}
