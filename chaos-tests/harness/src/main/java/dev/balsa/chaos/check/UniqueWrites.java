package dev.balsa.chaos.check;

import dev.balsa.chaos.check.Verdict.Outcome;
import dev.balsa.chaos.history.History.Pair;
import dev.balsa.chaos.history.Value;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Decides in O(n log n) time whether the history of a register is linearizable, provided that no value other than nil
 * is written twice. This is the zone algorithm of Gibbons and Korach ("Testing Shared Memories", 1997), extended to
 * compare-and-set and to deletions, which write nil.
 *
 * <p>A cluster consists of a write, the chain of compare-and-set operations that starts at its value, and the reads of
 * all these values. Every linearization executes a cluster without interruption and in the order of the chain. The
 * zone of a cluster lies between its first completion and its last invocation. If the completion comes first, the zone
 * is a forward zone, and the cluster occupies all of it. Otherwise the cluster can take effect at any one point of its
 * zone. {@link ZoneSchedule} places these points. Owned by one thread.
 */
final class UniqueWrites {
    /** The index at which the initial value was written. */
    private static final long BEFORE_HISTORY = -1;

    private final Map<Value, Pair> writers = new HashMap<>();
    private final Map<Value, List<Pair>> readers = new HashMap<>();
    /** The values that the register definitely held. No linearization needs the writer of any other value. */
    private final Set<Value> held = new HashSet<>();
    /** Maps a value to the one that a compare-and-set replaced it with. */
    private final Map<Value, Value> successors = new HashMap<>();

    private final ZoneSchedule schedule = new ZoneSchedule();
    private int valuesInClusters;

    private UniqueWrites() {}

    /**
     * @param initial nil, or {@link Model#ANY} for a value that no operation writes
     * @return {@code UNDECIDED} if a value is written twice or a compare-and-set involves nil
     */
    static Outcome decide(Value initial, List<Pair> ops) {
        UniqueWrites register = new UniqueWrites();
        for (Pair op : ops) {
            if (!register.tryAdd(op)) {
                return Outcome.UNDECIDED;
            }
        }
        return register.isLinearizable(initial.equals(Model.ANY)) ? Outcome.VALID : Outcome.INVALID;
    }

    private boolean tryAdd(Pair op) {
        Value value = op.value();
        switch (op.f()) {
            case "read" -> {
                if (op.ok() && value.isNil()) {
                    schedule.addNilRead(op.startIndex(), op.endIndex());
                } else if (op.ok()) {
                    readers.computeIfAbsent(value, _ -> new ArrayList<>()).add(op);
                }
                return true;
            }
            case "write" -> {
                if (value.isNil()) {
                    schedule.addDeletion(op.startIndex(), op.endIndex());
                    return true;
                }
                return writers.put(value, op) == null;
            }
            case "cas" -> {
                return value.asList().stream().noneMatch(Value::isNil)
                        && writers.put(value.asList().getLast(), op) == null;
            }
            default -> throw new IllegalArgumentException("unknown register operation: " + op.f());
        }
    }

    private boolean isLinearizable(boolean anyInitial) {
        readers.keySet().forEach(this::markHeld);
        writers.forEach((value, writer) -> {
            if (writer.ok()) {
                markHeld(value);
            }
        });
        if (held.stream().filter(value -> !writers.containsKey(value)).count() > (anyInitial ? 1 : 0)) {
            return false;
        }
        for (Value value : held) {
            Pair writer = writers.get(value);
            if ((writer == null || writer.f().equals("write")) && !tryAddCluster(value)) {
                return false;
            }
        }
        // A value is in no cluster if the compare-and-set operations fork or form a cycle.
        return valuesInClusters == held.size() && schedule.isFeasible();
    }

    /** Marks a value and the chain of values that led to it. */
    private void markHeld(Value last) {
        Value value = last;
        while (held.add(value)) {
            Pair writer = writers.get(value);
            if (writer != null && writer.f().equals("cas")) {
                Value expected = writer.value().asList().getFirst();
                successors.put(expected, value);
                value = expected;
            }
        }
    }

    /** Returns false if the order of the chain contradicts real time. */
    private boolean tryAddCluster(Value first) {
        long lastStart = BEFORE_HISTORY;
        long firstEnd = writers.containsKey(first) ? Long.MAX_VALUE : BEFORE_HISTORY;
        for (Value value = first; value != null; value = successors.get(value)) {
            valuesInClusters++;
            Pair writer = writers.get(value);
            List<Pair> write = writer == null ? List.of() : List.of(writer);
            for (List<Pair> stage : List.of(write, readers.getOrDefault(value, List.of()))) {
                long earlierStart = lastStart;
                for (Pair op : stage) {
                    if (op.endIndex() < earlierStart) {
                        return false;
                    }
                    lastStart = Math.max(lastStart, op.startIndex());
                    firstEnd = Math.min(firstEnd, op.endIndex());
                }
            }
        }
        schedule.addCluster(lastStart, firstEnd);
        return true;
    }
}
