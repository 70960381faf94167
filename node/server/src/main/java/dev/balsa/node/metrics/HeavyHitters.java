package dev.balsa.node.metrics;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds the keys with the greatest total weight in bounded memory. This is the Space-Saving algorithm (Metwally,
 * Agrawal and El Abbadi), which here evicts the lighter half at once. A total is never too low, and too high by at most
 * the weight of the heaviest key that has been evicted. Not thread-safe.
 */
final class HeavyHitters {
    private static final int KEPT = 1024;

    private final Map<String, Long> weights = new HashMap<>();
    private long evictedWeight;

    void add(String key, long weight) {
        weights.put(key, weights.getOrDefault(key, evictedWeight) + weight);
        if (weights.size() == 2 * KEPT) {
            List<Map.Entry<String, Long>> light = top(2 * KEPT).subList(KEPT, 2 * KEPT);
            evictedWeight = light.getFirst().getValue();
            light.forEach(entry -> weights.remove(entry.getKey()));
        }
    }

    /** Returns the heaviest keys first. */
    List<Map.Entry<String, Long>> top(int count) {
        return weights.entrySet().stream()
                .map(entry -> Map.entry(entry.getKey(), entry.getValue()))
                .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                .limit(count)
                .toList();
    }
}
