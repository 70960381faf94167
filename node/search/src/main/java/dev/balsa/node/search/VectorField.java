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
import java.util.List;
import java.util.PrimitiveIterator;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The vectors of one field. A write only stores or marks a vector; the HNSW graph takes it later, in slices, and a
 * query compares the vectors that are not linked yet one by one. The graph is a cache, which may differ between
 * replicas. Owned by the engine thread.
 */
final class VectorField {
    /** The least effort of a graph search. With the default of Redis, 10, many neighbors are missed. */
    private static final int EF_MIN = 100;
    /** A graph search cannot pause, so a query with a greater effort is answered exactly. */
    private static final int EF_MAX = 2_000;
    /** A filter with fewer matches, or with a smaller share of the vectors, is answered exactly. */
    private static final int EXACT_MAX = 2_000;

    private static final int EXACT_SHARE = 10;
    /** A shorter vector is read about as quickly as its approximation. */
    private static final int APPROXIMATED_DIMENSIONS_MIN = 128;

    private static final int NODES_PER_STEP = 64;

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
        approximations = settings.hnsw() || settings.dimensions() < APPROXIMATED_DIMENSIONS_MIN
                ? null
                : new Approximations(space, metric, settings.dimensions());
        current = new OrderedMap(space);
    }

    long memoryBytes() {
        return nodes.memoryBytes()
                + current.memoryBytes()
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
        return ByteBuffer.allocate(2 * Integer.BYTES)
                .order(ByteOrder.nativeOrder())
                .putInt(document)
                .putInt(position)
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
                int level = Graph.level(
                        Murmur.hash64(payload, 0, payload.length, added++),
                        nodes.shape().m());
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

    /** Receives the distances of a document, which has one for each of its vectors. */
    interface Distances {
        void accept(int document, float distance);
    }

    /**
     * Schedules the search for the nearest documents.
     *
     * @param filter null for all documents
     * @param ef the effort of a graph search; negative for an exact search, and 0 for the default
     */
    void nearest(float[] query, Closest closest, @Nullable BitSet filter, int ef, Agenda agenda) {
        int matches = filter == null ? nodes.size() : filter.cardinality();
        int effort = Math.max(closest.k(), ef > 0 ? ef : Math.max(EF_MIN, settings.efRuntime()));
        IntPredicate accepted = node -> !obsolete.get(node) && (filter == null || filter.get(nodes.payloadInt(node)));
        byte[] encoded = nodes.shape().metric().encode(query);
        Visitor compare = (vector, node) -> {
            if (accepted.test(node)) {
                closest.add(nodes.payloadInt(node), nodes.distance(vector, node));
            }
        };
        if (filter != null && matches < nodes.size() / EXACT_SHARE) {
            scan(encoded, filter.stream().flatMap(this::nodesOf).iterator(), compare, agenda);
        } else if (approximations != null) {
            Approximations.Scan scan = approximations.scan(query, closest::bound);
            agenda.repeat(() -> nodes.withVector(encoded, vector -> scan.step(node -> compare.visit(vector, node))));
        } else if (ef < 0 || !settings.hnsw() || effort > EF_MAX || matches <= Math.max(effort, EXACT_MAX)) {
            scan(encoded, IntStream.range(0, nodes.size()).iterator(), compare, agenda);
        } else {
            for (long match : nodes.withVector(encoded, at -> graph.search(at, effort, accepted, Long.MAX_VALUE))
                    .sorted()) {
                closest.add(nodes.payloadInt(Nearest.node(match)), Nearest.distance(match));
            }
            scan(encoded, unlinked.stream().iterator(), compare, agenda);
            // Several vectors of a document, or a part of the graph that is not reachable, can leave too few.
            agenda.then(() -> {
                if (!closest.hasEnough()) {
                    nearest(query, closest, filter, -1, agenda);
                }
            });
        }
    }

    /** Schedules the search for the documents within a radius. */
    void within(float[] query, double radius, Agenda agenda, Distances found) {
        scan(
                nodes.shape().metric().encode(query),
                IntStream.range(0, nodes.size()).iterator(),
                (vector, node) -> {
                    float distance = nodes.distance(vector, node);
                    if (distance <= (float) radius && !obsolete.get(node)) {
                        found.accept(nodes.payloadInt(node), distance);
                    }
                },
                agenda);
    }

    private IntStream nodesOf(int document) {
        return IntStream.iterate(0, i -> i + 1)
                .map(i -> current.get(payload(document, i)))
                .takeWhile(node -> node != OrderedMap.ABSENT);
    }

    private interface Visitor {
        /** @param vector the address of the query */
        void visit(long vector, int node);
    }

    private void scan(byte[] query, PrimitiveIterator.OfInt left, Visitor visitor, Agenda agenda) {
        agenda.repeat(() -> nodes.withVector(query, vector -> {
            for (int i = 0; i < NODES_PER_STEP && left.hasNext(); i++) {
                visitor.visit(vector, left.nextInt());
            }
            return left.hasNext();
        }));
    }
}
