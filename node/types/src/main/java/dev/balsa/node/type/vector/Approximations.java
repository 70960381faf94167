package dev.balsa.node.type.vector;

import dev.balsa.node.engine.value.ValueSpace;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;
import java.util.function.DoubleSupplier;
import java.util.function.IntConsumer;

/*
 * Filter and refine, as in the VA-file of Weber, Schek and Blott. An exact search is limited by the bandwidth of the
 * memory, so it reads 8 bits of each element, and the floats only of those vectors that may be close enough.
 *
 * If two unit vectors are a and b away from their approximations, then their cosine differs from that of the
 * approximations by at most a + b + a b (Cauchy-Schwarz).
 *
 * The approximations are rows in pages outside the heap. A scan reads several pages side by side, because one
 * sequential stream does not saturate the memory.
 */

/** Gives lower bounds of the distances to vectors, which are numbered like {@link Nodes}. For the engine thread. */
public final class Approximations {
    /** Outside these lengths, squares may underflow or overflow, and a vector gets no bound. */
    private static final float LENGTH_MIN = 1e-10f;

    private static final float LENGTH_MAX = 1e15f;
    private static final int PAGE_BYTES = 16 << 10;
    /** A scan refines its candidates when it has this many. */
    private static final int CANDIDATES_MAX = 128;

    private static final int CANDIDATES_PER_STEP = 64;

    // The figures of a node.
    private static final int ERROR = 0;
    private static final int LENGTH = 1;
    private static final int SCALE = 2;
    private static final int FIGURES = 3;

    private final Metric metric;
    private final ValueSpace space;
    private final int rowBytes;
    private final int rowsPerPage;
    /** Exceeds the relative rounding error of a sum over all dimensions. */
    private final double rounding;

    private long[] pages = {};
    private float[] figures = {};
    private int size;

    /**
     * An approximated vector.
     *
     * @param error the distance between the vector and its approximation, as a share of its length; NaN if unknown
     * @param scale the value of 1 in the row, as a share of the length
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Approximation(byte[] row, float error, float length, float scale) {
        static Approximation of(float[] vector, int rowBytes) {
            float length = Metric.length(vector);
            float largest = 0;
            for (float element : vector) {
                largest = Math.abs(element) > largest ? Math.abs(element) : largest;
            }
            byte[] row = new byte[rowBytes];
            if (!(length >= LENGTH_MIN && length <= LENGTH_MAX)) {
                return new Approximation(row, Float.NaN, length, 0);
            }
            float unit = largest / Byte.MAX_VALUE;
            float squares = 0;
            for (int i = 0; i < vector.length; i++) {
                float exact = vector[i] / unit;
                row[i] = Metric.quantize(vector[i], largest);
                squares += (exact - row[i]) * (exact - row[i]);
            }
            return new Approximation(row, (float) Math.sqrt(squares) * (unit / length), length, unit / length);
        }
    }

    public Approximations(ValueSpace space, Metric metric, int dimensions) {
        this.metric = metric;
        this.space = space;
        this.rowBytes = Math.ceilDiv(dimensions, Kernels.ROW_ALIGNMENT) * Kernels.ROW_ALIGNMENT;
        this.rowsPerPage = Math.max(1, PAGE_BYTES / rowBytes);
        this.rounding = (dimensions + 64) * 0x1p-21;
    }

    public long memoryBytes() {
        return (size == 0 ? 0 : (long) pageCount() * space.capacity(pages[0])) + heapBytes();
    }

    private long heapBytes() {
        return (long) pages.length * Long.BYTES + (long) figures.length * Float.BYTES;
    }

    private int pageCount() {
        return Math.ceilDiv(size, rowsPerPage);
    }

    private long rowAt(int node) {
        return ValueSpace.offset(pages[node / rowsPerPage]) + (long) (node % rowsPerPage) * rowBytes;
    }

    public void add(float[] vector) {
        if (size == pages.length * rowsPerPage) {
            reservePages(pages.length + pages.length / 2 + 1);
        }
        if (size % rowsPerPage == 0) {
            pages[size / rowsPerPage] = space.allocate((long) rowsPerPage * rowBytes);
        }
        Approximation added = Approximation.of(vector, rowBytes);
        MemorySegment.copy(added.row, 0, space.memory(), ValueLayout.JAVA_BYTE, rowAt(size), rowBytes);
        figures[FIGURES * size + ERROR] = added.error;
        figures[FIGURES * size + LENGTH] = added.length;
        figures[FIGURES * size + SCALE] = added.scale;
        size++;
    }

    private void reservePages(int count) {
        long before = heapBytes();
        pages = Arrays.copyOf(pages, count);
        figures = Arrays.copyOf(figures, FIGURES * count * rowsPerPage);
        space.heapChanged(heapBytes() - before);
    }

    /** Removes a vector. The last one takes its number. */
    public void remove(int node) {
        size--;
        MemorySegment.copy(space.memory(), rowAt(size), space.memory(), rowAt(node), rowBytes);
        System.arraycopy(figures, FIGURES * size, figures, FIGURES * node, FIGURES);
        if (size % rowsPerPage == 0) {
            space.free(pages[size / rowsPerPage]);
        }
        if (size == 0) {
            reservePages(0);
        }
    }

    /** Frees at most {@code limit} vectors, and returns their number. */
    public int free(int limit) {
        int count = Math.min(limit, size);
        for (int i = 0; i < count; i++) {
            remove(size - 1);
        }
        return count;
    }

    /** @param limit the distance beyond which no node is wanted; it may only decrease */
    public Scan scan(float[] query, DoubleSupplier limit) {
        return new Scan(Approximation.of(query, rowBytes), limit);
    }

    /** Finds the candidates for a query: the nodes that may be within a limit. A node whose number changes meanwhile may be missed, and a candidate may no longer exist. */
    public final class Scan {
        private final Approximation query;
        private final short[] factors = new short[rowBytes];
        private final DoubleSupplier limit;
        /** Each stream reads this many consecutive pages. */
        private final int stride = Math.ceilDiv(pageCount(), Kernels.STREAMS);

        private final long[] pageOffsets = new long[Kernels.STREAMS];
        private final int[] dots = new int[Kernels.STREAMS * rowsPerPage];
        /** The complements of the matches, so that the top has the least bound. */
        private Nearest candidates = new Nearest();

        private int page;
        private boolean refining;

        private Scan(Approximation query, DoubleSupplier limit) {
            this.query = query;
            this.limit = limit;
            for (int i = 0; i < rowBytes; i++) {
                factors[i] = query.row[i];
            }
        }

        /**
         * Does a part of the scan, and returns false if it was the last. Candidates are passed on in the order of their
         * bounds, so that the limit falls early and excludes most of them.
         */
        public boolean step(IntConsumer candidate) {
            if (refining) {
                refine(candidate);
                refining = candidates.size() > 0;
            } else if (page < stride) {
                measure();
                filter();
                refining = ++page == stride || candidates.size() >= CANDIDATES_MAX;
            }
            return refining || page < stride;
        }

        /** Computes the products for a page of each stream. Those of the rows behind the last node are ignored. */
        private void measure() {
            for (int stream = 0; stream < pageOffsets.length; stream++) {
                pageOffsets[stream] = ValueSpace.offset(pages[Math.min(page + stream * stride, pageCount() - 1)]);
            }
            for (int row = 0; row < rowsPerPage; row++) {
                Kernels.BEST.dotsOfRows(
                        space.memory(), factors, pageOffsets, row * rowBytes, dots, row * pageOffsets.length);
            }
        }

        private void filter() {
            double most = limit.getAsDouble();
            for (int stream = 0; stream < pageOffsets.length; stream++) {
                int first = (page + stream * stride) * rowsPerPage;
                for (int row = 0, end = Math.min(rowsPerPage, size - first); row < end; row++) {
                    double bound = bound(first + row, dots[row * pageOffsets.length + stream]);
                    if (bound <= most) {
                        candidates.add(~Nearest.match(Math.nextDown((float) bound), first + row));
                    } else if (Double.isNaN(bound)) {
                        candidates.add(~Nearest.match(Float.NEGATIVE_INFINITY, first + row));
                    }
                }
            }
        }

        private double bound(int node, double dot) {
            double error = figures[FIGURES * node + ERROR];
            double cosine = dot * query.scale * figures[FIGURES * node + SCALE]
                    + query.error
                    + error
                    + query.error * error
                    + rounding;
            double a = query.length;
            double b = figures[FIGURES * node + LENGTH];
            return switch (metric) {
                case L2 -> (a * a + b * b) * (1 - 2 * rounding) - 2 * a * b * cosine;
                case INNER_PRODUCT -> 1 - rounding - a * b * cosine;
                case COSINE, COSINE_OF_BYTES, COSINE_OF_BITS -> 1 - cosine;
            };
        }

        private void refine(IntConsumer candidate) {
            for (int i = 0; i < CANDIDATES_PER_STEP && candidates.size() > 0; i++) {
                long match = ~candidates.removeTop();
                if (Nearest.distance(match) > limit.getAsDouble()) {
                    candidates = new Nearest();
                } else {
                    candidate.accept(Nearest.node(match));
                }
            }
        }
    }
}
