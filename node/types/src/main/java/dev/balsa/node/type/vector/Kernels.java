package dev.balsa.node.type.vector;

import java.lang.foreign.MemorySegment;

/*
 * Floating-point addition is not associative, so replicas agree only if they add in the same order. Element i goes to
 * partial sum i mod 16, without fused multiply-add. Sums j and j + 8 are then added, these eight results are added from
 * the first to the last, and the elements after the last multiple of 16 follow. Every implementation keeps this order.
 */

/** The inner loops of distances, over two vectors in one segment. Stateless. */
interface Kernels {
    int PARTIAL_SUMS = 16;
    /** The number of rows that {@link #dotsOfRows} reads side by side. */
    int STREAMS = 4;
    /** The length of a row is a multiple of this. */
    int ROW_ALIGNMENT = 32;
    /** Uses SIMD instructions if the JVM has the Vector API and the compiler that it needs. */
    Kernels BEST = VectorApi.load() ? new SimdKernels() : new ScalarKernels();

    Kernels SCALAR = new ScalarKernels();

    float dot(MemorySegment memory, long a, long b, int dimensions);

    float squaredDistance(MemorySegment memory, long a, long b, int dimensions);

    int dotOfBytes(MemorySegment memory, long a, long b, int dimensions);

    /**
     * Computes the inner products of a query and {@link #STREAMS} rows of bytes, which lie at {@code offset} in their
     * pages. The elements of the query are bytes too.
     */
    void dotsOfRows(MemorySegment memory, short[] query, long[] pages, int offset, int[] dots, int dotsAt);

    /** Computes the distances between an encoded vector and the first {@code count} vectors of a batch. */
    void measure(MemorySegment memory, Metric metric, int dimensions, long vector, Batch batch, int count);
}
