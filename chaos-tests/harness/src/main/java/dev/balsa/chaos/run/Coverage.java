package dev.balsa.chaos.run;

import dev.balsa.chaos.nemesis.Fault;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Counts the attempts and the successful injections of each fault. Thread-safe. */
final class Coverage {
    private static final int ATTEMPTS_MAX = 8;

    private final List<Fault> required;
    private final Map<String, Integer> attempts = new HashMap<>();
    private final Map<String, Integer> injected = new TreeMap<>();

    /** @param required the faults that the run must inject before it ends */
    Coverage(List<Fault> required) {
        this.required = List.copyOf(required);
    }

    synchronized void record(Fault fault, boolean hit) {
        attempts.merge(fault.name(), 1, Integer::sum);
        if (hit) {
            injected.merge(fault.name(), 1, Integer::sum);
        }
    }

    /** Returns the required faults that have not hit yet and have attempts left. */
    synchronized List<Fault> pending() {
        return required.stream()
                .filter(fault -> !injected.containsKey(fault.name()))
                .filter(fault -> attempts.getOrDefault(fault.name(), 0) < ATTEMPTS_MAX)
                .toList();
    }

    synchronized Map<String, Integer> injected() {
        return new TreeMap<>(injected);
    }
}
