package dev.balsa.node.search;

import java.util.Map;

/**
 * Collects the distances of the {@code k} nearest documents and of all that tie with the last one. The farther
 * documents are discarded whenever the number has doubled. Used for one query.
 */
final class Closest {
    private final int k;
    private final Map<Integer, Float> distances;
    private float bound = Float.POSITIVE_INFINITY;
    private long sizeMax;

    Closest(int k, Map<Integer, Float> distances) {
        this.k = k;
        this.distances = distances;
        this.sizeMax = 2L * k;
    }

    int k() {
        return k;
    }

    boolean hasEnough() {
        return distances.size() >= k;
    }

    boolean excludes(double distance) {
        return distance > bound;
    }

    void add(int document, float distance) {
        if (k > 0 && distance <= bound) {
            distances.merge(document, distance, Math::min);
            if (distances.size() > sizeMax) {
                bound = distances.values().stream().sorted().skip(k - 1L).findFirst().orElseThrow();
                distances.values().removeIf(other -> other > bound);
                sizeMax = 2L * distances.size();
            }
        }
    }
}
