package dev.balsa.node.search;

import dev.balsa.node.engine.value.Murmur;
import dev.balsa.node.engine.value.OrderedMap;
import dev.balsa.node.engine.value.ValueSpace;
import dev.balsa.node.type.vector.Approximations;
import dev.balsa.node.type.vector.Graph;
import dev.balsa.node.type.vector.Metric;
import dev.balsa.node.type.vector.Nearest;
import dev.balsa.node.type.vector.Nodes;
import dev.balsa.proto.search.Field;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The vectors of one field. A write only stores or marks a vector; the HNSW graph takes it later, in slices, and a
 * query compares the vectors that are not linked yet one by one. The graph is a cache, which may differ between
 * replicas. Owned by the engine thread.
 */
final class VectorField {
    /** The least effort of a graph search. With the default of Redis, 10, many neighbors are missed. */
    private static final int EF_MIN = 100;
    /** A filter with fewer matches, or with a smaller share of the vectors, is answered exactly. */
    private static final int EXACT_MAX = 2_000;
    private static final int EXACT_SHARE = 10;
    /** A shorter vector is read about as quickly as its approximation. */
    private static final int APPROXIMATED_DIMENSIONS_MIN = 128;

    private final Field.Vectors settings;
    /** The payload of a node is its document, and its position among the vectors of that document. */
    private final Nodes nodes;
    private final Graph graph;
    private final @Nullable Approximations approximations;
    /** Maps the payloads to the nodes that are not obsolete. */
    private final OrderedMap current;
    private final BitSet unlinked = new BitSet();
    private final BitSet obsolete = new BitSet();
    private long added;

    VectorField(ValueSpace space, Field.Vectors settings) {
        this.settings = settings;
        Metric metric = switch (settings.distance()) {
            case L2 -> Metric.L2;
            case IP -> Metric.INNER_PRODUCT;
            case COSINE -> Metric.COSINE;
        };
        nodes = new Nodes(space, new Nodes.Shape(metric, settings.dimensions(), settings.hnsw() ? settings.m() : 0));
        graph = new Graph(nodes, node -> !unlinked.get(node));
        approximations = settings.hnsw() || settings.dimensions() < APPROXIMATED_DIMENSIONS_MIN ? null
                : new Approximations(space, metric, settings.dimensions());
        current = new OrderedMap(space);
    }

    long memoryBytes() {
        return nodes.memoryBytes() + current.memoryBytes()
                + (approximations == null ? 0 : approximations.memoryBytes());
    }

    int unlinked() {
        return settings.hnsw() ? unlinked.cardinality() : 0;
    }

    int free(int limit) {
        return nodes.free(limit) + current.free(limit) + (approximations == null ? 0 : approximations.free(limit));
    }

    // -- changes ----------------------------------------------------------------------------------------------------

    private static byte[] payload(int document, int position) {
        return ByteBuffer.allocate(2 * Integer.BYTES).order(ByteOrder.nativeOrder()).putInt(document).putInt(position)
                .array();
    }

    /** Replaces the vectors of a document. */
    void put(int document, List<float[]> vectors) {
        for (int i = 0; ; i++) {
            byte[] payload = payload(document, i);
            int old = current.get(payload);
            byte[] vector = i < vectors.size() ? nodes.shape().metric().encode(vectors.get(i)) : null;
            if (old == OrderedMap.ABSENT && vector == null) {
                return;
            }
            if (old != OrderedMap.ABSENT && Arrays.equals(nodes.vector(old), vector)) {
                continue;
            }
            if (old != OrderedMap.ABSENT) {
                current.remove(payload);
                obsolete.set(old);
                if (unlinked.get(old)) {
                    remove(old);
                }
            }
            if (vector != null) {
                int level = Graph.level(Murmur.hash64(payload, 0, payload.length, added++), nodes.shape().m());
                int node = nodes.add(vector, level, payload);
                unlinked.set(node);
                if (approximations != null) {
                    approximations.add(vectors.get(i));
                }
                current.put(payload, node);
            }
        }
    }

    private void remove(int node) {
        graph.remove(node);
        if (approximations != null) {
            approximations.remove(node);
        }
        int moved = nodes.size();
        for (BitSet marks : List.of(unlinked, obsolete)) {
            marks.set(node, marks.get(moved));
            marks.clear(moved);
        }
        if (node < moved && !obsolete.get(node)) {
            current.put(nodes.payload(node), node);
        }
    }

    boolean hasWork() {
        return !obsolete.isEmpty() || settings.hnsw() && !unlinked.isEmpty();
    }

    /** Removes one obsolete vector from the graph, or links one new vector. */
    void step() {
        if (!obsolete.isEmpty()) {
            remove(obsolete.length() - 1);
        } else {
            int node = unlinked.nextSetBit(0);
            graph.link(node, settings.efConstruction());
            unlinked.clear(node);
        }
    }

    // -- queries ----------------------------------------------------------------------------------------------------

    /**
     * Returns the distances of the {@code k} nearest documents, and of some others. Among them are all that tie with
     * the last one, unless the graph is used.
     *
     * @param filter null for all documents
     * @param ef the effort of a graph search; negative for an exact search, and 0 for the default
     */
    Map<Integer, Float> nearest(float[] query, int k, @Nullable BitSet filter, int ef) {
        int matches = filter == null ? nodes.size() : filter.cardinality();
        int effort = Math.max(k, ef > 0 ? ef : Math.max(EF_MIN, settings.efRuntime()));
        boolean exact = ef < 0 || !settings.hnsw() || matches <= Math.max(effort, EXACT_MAX)
                || matches < nodes.size() / EXACT_SHARE;
        IntPredicate accepted = node -> !obsolete.get(node) && (filter == null || filter.get(nodes.payloadInt(node)));
        return nodes.withVector(nodes.shape().metric().encode(query), vector -> {
            Closest closest = new Closest(k);
            if (exact && filter != null && matches < nodes.size() / EXACT_SHARE) {
                filter.stream().forEach(document ->
                        forEachNode(document, node -> closest.add(node, nodes.distance(vector, node))));
                return closest.distances;
            }
            if (approximations != null) {
                approximations.scan(query, (node, bound) -> {
                    if (!closest.excludes(bound) && accepted.test(node)) {
                        closest.add(node, nodes.distance(vector, node));
                    }
                });
                return closest.distances;
            }
            if (!exact) {
                for (long match : graph.search(vector, effort, accepted, Long.MAX_VALUE).sorted()) {
                    closest.add(Nearest.node(match), Nearest.distance(match));
                }
            }
            for (int node = exact ? 0 : unlinked.nextSetBit(0); node >= 0 && node < nodes.size();
                    node = exact ? node + 1 : unlinked.nextSetBit(node + 1)) {
                if (accepted.test(node)) {
                    closest.add(node, nodes.distance(vector, node));
                }
            }
            // Several vectors of a document, or a part of the graph that is not reachable, can leave too few.
            return !exact && closest.distances.size() < k ? nearest(query, k, filter, -1) : closest.distances;
        });
    }

    private void forEachNode(int document, IntConsumer visitor) {
        for (int i = 0, node; (node = current.get(payload(document, i))) != OrderedMap.ABSENT; i++) {
            visitor.accept(node);
        }
    }

    /** Returns the distances of all documents within a radius. */
    Map<Integer, Float> within(float[] query, double radius) {
        return nodes.withVector(nodes.shape().metric().encode(query), vector -> {
            Map<Integer, Float> distances = new HashMap<>();
            for (int node = 0; node < nodes.size(); node++) {
                float distance = nodes.distance(vector, node);
                if (distance <= (float) radius && !obsolete.get(node)) {
                    distances.merge(nodes.payloadInt(node), distance, Math::min);
                }
            }
            return distances;
        });
    }

    /** Collects documents, and discards the farther ones whenever their number has doubled. */
    private final class Closest {
        final Map<Integer, Float> distances = new HashMap<>();
        private final int k;
        private float bound = Float.POSITIVE_INFINITY;
        private long sizeMax;

        Closest(int k) {
            this.k = k;
            this.sizeMax = 2L * k;
        }

        boolean excludes(double distance) {
            return distance > bound;
        }

        void add(int node, float distance) {
            if (k > 0 && distance <= bound) {
                distances.merge(nodes.payloadInt(node), distance, Math::min);
                if (distances.size() > sizeMax) {
                    bound = distances.values().stream().sorted().skip(k - 1L).findFirst().orElseThrow();
                    distances.values().removeIf(other -> other > bound);
                    sizeMax = 2L * distances.size();
                }
            }
        }
    }
}
