package dev.balsa.node.type.vector;

import dev.balsa.node.engine.value.ValueSpace;
import java.util.Arrays;

/*
 * Filter and refine, as in the VA-file of Weber, Schek and Blott. An exact search is limited by the bandwidth of the
 * memory, so it reads 8 bits of each element, and the floats only of those vectors that may be close enough.
 *
 * If two unit vectors are a and b away from their approximations, then their cosine differs from that of the
 * approximations by at most a + b + a b (Cauchy-Schwarz).
 */

/** Gives lower bounds of the distances to vectors, which are numbered like {@link Nodes}. For the engine thread. */
public final class Approximations {
    private static final Metric BYTES = Metric.COSINE_OF_BYTES;
    /** Outside these lengths, squares may underflow or overflow, and a vector gets no bound. */
    private static final float LENGTH_MIN = 1e-10f;
    private static final float LENGTH_MAX = 1e15f;
    /** A scan reads this many ranges in turn, because one sequential stream does not saturate the memory. */
    private static final int STREAMS = 5;
    private static final int NODES_PER_STEP = 64 * STREAMS;

    private final Metric metric;
    private final ValueSpace space;
    private final Nodes nodes;
    /** For each node, the error of its approximation and the length of its vector. */
    private float[] figures = {};
    /** Exceeds the relative rounding error of a sum over all dimensions. */
    private final double rounding;

    /** Receives the nodes of a scan. */
    public interface Visitor {
        /** @param bound NaN if the node has none */
        void accept(int node, double bound);
    }

    public Approximations(ValueSpace space, Metric metric, int dimensions) {
        this.metric = metric;
        this.space = space;
        this.nodes = new Nodes(space, new Nodes.Shape(BYTES, dimensions, 0));
        this.rounding = (dimensions + 64) * 0x1p-21;
    }

    public long memoryBytes() {
        return nodes.memoryBytes() + (long) figures.length * Float.BYTES;
    }

    public void add(float[] vector) {
        byte[] encoded = BYTES.encode(vector);
        int node = nodes.add(encoded, 0, new byte[0]);
        if (2 * node == figures.length) {
            resizeFigures(2 * (node + node / 2 + 8));
        }
        figures[2 * node] = error(vector, encoded);
        figures[2 * node + 1] = Metric.length(vector);
    }

    private void resizeFigures(int length) {
        space.heapChanged(((long) length - figures.length) * Float.BYTES);
        figures = Arrays.copyOf(figures, length);
    }

    /** Removes a vector. The last one takes its number. */
    public void remove(int node) {
        nodes.remove(node);
        System.arraycopy(figures, 2 * nodes.size(), figures, 2 * node, 2);
    }

    /** Frees at most {@code limit} vectors, and returns their number. */
    public int free(int limit) {
        resizeFigures(0);
        return nodes.free(limit);
    }

    /** Returns the distance between a vector and its approximation, as a share of its length. */
    private static float error(float[] vector, byte[] encoded) {
        float length = Metric.length(vector);
        float[] difference = BYTES.decode(encoded, vector.length);
        for (int i = 0; i < vector.length; i++) {
            difference[i] = (difference[i] - vector[i]) / length;
        }
        return length >= LENGTH_MIN && length <= LENGTH_MAX ? Metric.length(difference) : Float.NaN;
    }

    public Scan scan(float[] query) {
        return new Scan(query);
    }

    /** Visits all nodes with the lower bounds of their distances to a query. No node may change meanwhile. */
    public final class Scan {
        private final byte[] encoded;
        private final double error;
        private final double length;
        private final Batch batch = new Batch(NODES_PER_STEP, false);
        private final int stride = Math.ceilDiv(nodes.size(), STREAMS);
        private int first;

        private Scan(float[] query) {
            encoded = BYTES.encode(query);
            error = error(query, encoded);
            length = Metric.length(query);
        }

        /** Visits some nodes. Returns false if they were the last. */
        public boolean step(Visitor visitor) {
            int count = 0;
            for (; first < stride && count + STREAMS <= NODES_PER_STEP; first++) {
                for (int node = first; node < nodes.size(); node += stride) {
                    batch.nodes[count++] = node;
                }
            }
            int measured = count;
            var _ = nodes.withVector(encoded, vector -> {
                nodes.measure(vector, batch, measured);
                return batch;
            });
            for (int i = 0; i < count; i++) {
                int node = batch.nodes[i];
                double other = figures[2 * node];
                double cosine = 1 - batch.distances[i] + error + other + error * other + rounding;
                visitor.accept(node, bound(cosine, length, figures[2 * node + 1]));
            }
            return first < stride;
        }
    }

    private double bound(double cosine, double a, double b) {
        return switch (metric) {
            case L2 -> (a * a + b * b) * (1 - 2 * rounding) - 2 * a * b * cosine;
            case INNER_PRODUCT -> 1 - rounding - a * b * cosine;
            case COSINE, COSINE_OF_BYTES, COSINE_OF_BITS -> 1 - cosine;
        };
    }
}
