package dev.balsa.node.search;

import dev.balsa.node.type.vector.Nearest;
import java.util.Map;

/**
 * Collects the distances of the {@code k} nearest documents and of all that tie with the last one. The farther
 * documents are discarded whenever the number has doubled. Used for one query.
 */
final class Closest {
    private final int k;
    private final Map<Integer, Double> distances;
    /** The {@code k} least distances with which documents were first added, rounded up. */
    private final Nearest least = new Nearest();

    private float bound = Float.POSITIVE_INFINITY;
    private long sizeMax;

    Closest(int k, Map<Integer, Double> distances) {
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

    /** Returns the distance beyond which a document is not among the nearest. */
    float bound() {
        return bound;
    }

    void add(int document, double distance) {
        if (k > 0 && distance <= bound) {
            if (!distances.containsKey(document)) {
                float rounded = (float) distance;
                least.offer(Nearest.match(rounded < distance ? Math.nextUp(rounded) : rounded, document), k);
                bound = least.size() < k ? bound : Nearest.distance(least.top());
            }
            distances.merge(document, distance, Math::min);
            if (distances.size() > sizeMax) {
                distances.values().removeIf(other -> other > bound);
                sizeMax = 2L * distances.size();
            }
        }
    }
}
