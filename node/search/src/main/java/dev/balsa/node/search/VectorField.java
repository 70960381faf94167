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
import dev.balsa.proto.search.Letters;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.IntUnaryOperator;
import java.util.function.Supplier;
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
    private static final int PLACE_BYTES = 2 * Integer.BYTES;
    private static final int EXACT_AT = PLACE_BYTES + Long.BYTES;

    private final Field.Vectors settings;
    private final boolean hasDoubles;
    private final ValueSpace space;
    private final long id;
    private final Graphs graphs;
    /**
     * The payload of a node is its place (its document, and its position among that document's vectors), its ID and
     * its {@link FieldVector#exact} elements.
     */
    private final Nodes nodes;

    private final Graph graph;
    private final @Nullable Approximations approximations;
    /** Maps the places to the nodes that are not obsolete. */
    private final OrderedMap current;

    private final BitSet unlinked = new BitSet();
    private final BitSet obsolete = new BitSet();
    private final IntConsumer onDisplaced;

    /**
     * @param name distinguishes the field from those of all indexes
     * @param hasDoubles whether the vectors have exact elements, so that their floats only guide the graph
     * @param onDisplaced receives the document of a node that a paused scan may miss from now on
     */
    VectorField(
            ValueSpace space,
            String name,
            Field.Vectors settings,
            boolean hasDoubles,
            Graphs graphs,
            IntConsumer onDisplaced) {
        this.space = space;
        this.id = hash(Letters.bytes(name + " " + settings.distance() + " " + settings.m()), 0);
        this.graphs = graphs;
        this.onDisplaced = onDisplaced;
        this.settings = settings;
        this.hasDoubles = hasDoubles;
        Metric metric = switch (settings.distance()) {
            case L2 -> Metric.L2;
            case IP -> Metric.INNER_PRODUCT;
            case COSINE -> Metric.COSINE;
        };
        nodes = new Nodes(space, new Nodes.Shape(metric, settings.dimensions(), settings.hnsw() ? settings.m() : 0));
        graph = new Graph(nodes, node -> !unlinked.get(node));
        approximations = settings.hnsw() || hasDoubles || settings.dimensions() < APPROXIMATED_DIMENSIONS_MIN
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

    boolean hasGraph() {
        return settings.hnsw();
    }

    int free(int limit) {
        return nodes.free(limit) + current.free(limit) + (approximations == null ? 0 : approximations.free(limit));
    }

    // -- changes ----------------------------------------------------------------------------------------------------

    private static long hash(byte[] bytes, long seed) {
        return Murmur.hash64(bytes, 0, bytes.length, seed);
    }

    private static byte[] place(int document, int position) {
        return ByteBuffer.allocate(PLACE_BYTES)
                .order(ByteOrder.nativeOrder())
                .putInt(document)
                .putInt(position)
                .array();
    }

    /** Returns whether a document has exactly these vectors. */
    boolean has(int document, List<FieldVector> vectors) {
        int[] stored = nodesOf(document).toArray();
        return stored.length == vectors.size()
                && IntStream.range(0, stored.length)
                        .allMatch(i -> holds(
                                stored[i],
                                encode(vectors.get(i)),
                                vectors.get(i).exact()));
    }

    private byte[] encode(FieldVector vector) {
        return nodes.shape().metric().encode(vector.elements());
    }

    private boolean holds(int node, byte[] encoded, byte[] exact) {
        return Arrays.equals(nodes.vector(node), encoded)
                && Arrays.equals(nodes.payload(node), EXACT_AT, EXACT_AT + exact.length, exact, 0, exact.length);
    }

    /** Replaces the vectors of a document. */
    void put(int document, String key, List<FieldVector> vectors) {
        for (int i = 0; ; i++) {
            byte[] place = place(document, i);
            int old = current.get(place);
            byte[] vector = i < vectors.size() ? encode(vectors.get(i)) : null;
            if (old == OrderedMap.ABSENT && vector == null) {
                return;
            }
            if (old != OrderedMap.ABSENT
                    && vector != null
                    && holds(old, vector, vectors.get(i).exact())) {
                continue;
            }
            if (old != OrderedMap.ABSENT) {
                current.remove(place);
                obsolete.set(old);
                if (unlinked.get(old)) {
                    remove(old);
                }
            }
            if (vector != null) {
                long nodeId = hash(vector, hash(Letters.bytes(key), id + i));
                byte[] exact = vectors.get(i).exact();
                byte[] payload = ByteBuffer.allocate(EXACT_AT + exact.length)
                        .put(place)
                        .putLong(nodeId)
                        .put(exact)
                        .array();
                int node = nodes.add(vector, Graph.level(nodeId, nodes.shape().m()), payload);
                unlinked.set(node);
                if (approximations != null) {
                    approximations.add(vectors.get(i).elements());
                }
                current.put(place, node);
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
            current.put(Arrays.copyOf(nodes.payload(node), PLACE_BYTES), node);
            onDisplaced.accept(nodes.payloadInt(node));
        }
    }

    boolean hasWork() {
        return !obsolete.isEmpty() || settings.hnsw() && !unlinked.isEmpty() && !graphs.areHeld();
    }

    /** Removes one obsolete vector from the graph, or links one new vector. */
    void step() {
        graphs.changed(1);
        if (!obsolete.isEmpty()) {
            remove(obsolete.length() - 1);
        } else {
            int node = unlinked.nextSetBit(0);
            // Without a bound, the search for neighbors takes longer as the graph grows, and cannot pause.
            long visitsMax = (long) settings.m() * Math.max(EF_MIN, settings.efConstruction());
            graph.link(node, settings.efConstruction(), visitsMax);
            markLinked(node);
        }
    }

    private void markLinked(int node) {
        unlinked.clear(node);
        onDisplaced.accept(nodes.payloadInt(node));
    }

    // -- copies of the graph ----------------------------------------------------------------------------------------

    long id() {
        return id;
    }

    long idOf(int node) {
        return ByteBuffer.wrap(nodes.payload(node)).getLong(PLACE_BYTES);
    }

    ValueSpace space() {
        return space;
    }

    Nodes nodes() {
        return nodes;
    }

    int linked() {
        return nodes.size() - unlinked.cardinality();
    }

    /** Returns the first linked node from a number on, or -1. */
    int nextLinked(int from) {
        int node = unlinked.nextClearBit(from);
        return node < nodes.size() ? node : -1;
    }

    /** See {@link Graph#link(int, int[][])}. */
    void restore(int node, int[][] neighbors) {
        if (unlinked.get(node)) {
            graph.link(node, neighbors);
            markLinked(node);
        }
    }

    /** See {@link Graph#unlinkIfSparse}. */
    boolean unlinkIfSparse(int node) {
        boolean isSparse = graph.unlinkIfSparse(node);
        unlinked.set(node, isSparse);
        return isSparse;
    }

    // -- queries ----------------------------------------------------------------------------------------------------

    /** Receives the distances of a document, which has one for each of its vectors. */
    interface Distances {
        void accept(int document, double distance);
    }

    /**
     * Schedules the search for the nearest documents.
     *
     * @param filter documents of the view
     * @param ef the effort of a graph search; negative for an exact search, and 0 for the default
     */
    void nearest(FieldVector query, Closest closest, View view, DocumentSet filter, int ef, Agenda agenda) {
        int matches = filter.count() == view.documents().count() ? nodes.size() : filter.count();
        int effort = Math.max(closest.k(), ef > 0 ? ef : Math.max(EF_MIN, settings.efRuntime()));
        Scan scan = new Scan(query, filter, agenda, closest::add);
        if (matches < nodes.size() / EXACT_SHARE) {
            scan.documents(() -> filter);
            return;
        }
        boolean isExact = ef < 0
                || !settings.hnsw()
                || graphs.areHeld()
                || effort > EF_MAX
                || matches <= Math.max(effort, EXACT_MAX);
        if (approximations != null) {
            Approximations.Scan candidates = approximations.scan(query.elements(), closest::bound);
            agenda.repeat(() -> nodes.size() > 0
                    && nodes.withVector(scan.query, vector -> candidates.step(node -> scan.compare(vector, node))));
        } else if (isExact) {
            scan.nodes(IntUnaryOperator.identity());
        } else {
            for (long match : nodes.withVector(
                            scan.query, at -> graph.search(at, effort, scan::accepts, Long.MAX_VALUE))
                    .sorted()) {
                int node = Nearest.node(match);
                closest.add(nodes.payloadInt(node), hasDoubles ? scan.exactDistance(node) : Nearest.distance(match));
            }
            scan.nodes(unlinked::nextSetBit);
        }
        scan.documents(view::displaced);
        // Several vectors of a document, or a part of the graph that is not reachable, can leave too few.
        agenda.then(() -> {
            if (!isExact && !closest.hasEnough()) {
                nearest(query, closest, view, filter, -1, agenda);
            }
        });
    }

    /** Schedules the search for the documents of a view within a radius. A document may be reported twice. */
    void within(FieldVector query, double radius, View view, Agenda agenda, Distances found) {
        Scan scan = new Scan(query, view.documents(), agenda, (document, distance) -> {
            if (distance <= (hasDoubles ? radius : (float) radius)) {
                found.accept(document, distance);
            }
        });
        scan.nodes(IntUnaryOperator.identity());
        scan.documents(view::displaced);
    }

    private IntStream nodesOf(int document) {
        return IntStream.iterate(0, i -> i + 1)
                .map(i -> current.get(place(document, i)))
                .takeWhile(node -> node != OrderedMap.ABSENT);
    }

    /** Schedules comparisons of a query with the vectors of some documents. Nodes may move between the steps. */
    private final class Scan {
        final byte[] query;
        private final FieldVector given;
        private final DocumentSet filter;
        private final Agenda agenda;
        private final Distances found;

        Scan(FieldVector query, DocumentSet filter, Agenda agenda, Distances found) {
            this.query = encode(query);
            this.given = query;
            this.filter = filter;
            this.agenda = agenda;
            this.found = found;
        }

        boolean accepts(int node) {
            return node < nodes.size() && !obsolete.get(node) && filter.has(nodes.payloadInt(node));
        }

        /** @param vector the address of the query */
        void compare(long vector, int node) {
            if (accepts(node)) {
                found.accept(nodes.payloadInt(node), hasDoubles ? exactDistance(node) : nodes.distance(vector, node));
            }
        }

        double exactDistance(int node) {
            return given.exactDistance(settings.distance(), nodes.payload(node), EXACT_AT);
        }

        /** @param next returns the first wanted node from a number on, or -1 */
        void nodes(IntUnaryOperator next) {
            inSteps(from -> from < nodes.size() ? next.applyAsInt(from) : -1, this::compare);
        }

        /** @param documents called when the earlier steps have run */
        void documents(Supplier<DocumentSet> documents) {
            agenda.then(() -> inSteps(documents.get()::next, (vector, document) -> {
                for (int i = 0, node; (node = current.get(place(document, i))) != OrderedMap.ABSENT; i++) {
                    compare(vector, node);
                }
            }));
        }

        private void inSteps(IntUnaryOperator next, Visitor visitor) {
            int[] from = {0};
            agenda.repeat(() -> nodes.withVector(query, vector -> {
                for (int i = 0; i < NODES_PER_STEP; i++) {
                    int number = next.applyAsInt(from[0]);
                    if (number < 0) {
                        return false;
                    }
                    visitor.visit(vector, number);
                    from[0] = number + 1;
                }
                return true;
            }));
        }
    }

    private interface Visitor {
        /** @param vector the address of the query */
        void visit(long vector, int number);
    }
}
