package dev.balsa.node.type.vector;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/** The reference implementation of the {@link Kernels}. */
final class ScalarKernels implements Kernels {
    @Override
    public float dot(MemorySegment memory, long a, long b, int dimensions) {
        return sum(memory, a, b, dimensions, false);
    }

    @Override
    public float squaredDistance(MemorySegment memory, long a, long b, int dimensions) {
        return sum(memory, a, b, dimensions, true);
    }

    private static float sum(MemorySegment memory, long a, long b, int dimensions, boolean ofDifferences) {
        int whole = dimensions - dimensions % PARTIAL_SUMS;
        float total = 0;
        for (int lane = 0; whole > 0 && lane < PARTIAL_SUMS / 2; lane++) {
            float low = 0;
            float high = 0;
            for (int i = lane; i < whole; i += PARTIAL_SUMS) {
                low += term(memory, a, b, i, ofDifferences);
                high += term(memory, a, b, i + PARTIAL_SUMS / 2, ofDifferences);
            }
            total += low + high;
        }
        return addRest(total, memory, a, b, dimensions, ofDifferences);
    }

    static float addRest(float sum, MemorySegment memory, long a, long b, int dimensions, boolean ofDifferences) {
        float total = sum;
        for (int i = dimensions - dimensions % PARTIAL_SUMS; i < dimensions; i++) {
            total += term(memory, a, b, i, ofDifferences);
        }
        return total;
    }

    private static float term(MemorySegment memory, long a, long b, int i, boolean ofDifference) {
        float x = memory.get(ValueLayout.JAVA_FLOAT_UNALIGNED, a + (long) i * Float.BYTES);
        float y = memory.get(ValueLayout.JAVA_FLOAT_UNALIGNED, b + (long) i * Float.BYTES);
        return ofDifference ? (x - y) * (x - y) : x * y;
    }

    @Override
    public int dotOfBytes(MemorySegment memory, long a, long b, int dimensions) {
        return dotOfBytes(memory, a, b, 0, dimensions);
    }

    static int dotOfBytes(MemorySegment memory, long a, long b, int from, int to) {
        int total = 0;
        for (int i = from; i < to; i++) {
            total += memory.get(ValueLayout.JAVA_BYTE, a + i) * memory.get(ValueLayout.JAVA_BYTE, b + i);
        }
        return total;
    }

    @Override
    public void dotsOfRows(MemorySegment memory, short[] query, long[] pages, int offset, int[] dots, int dotsAt) {
        for (int stream = 0; stream < STREAMS; stream++) {
            int total = 0;
            for (int i = 0; i < query.length; i++) {
                total += query[i] * memory.get(ValueLayout.JAVA_BYTE, pages[stream] + offset + i);
            }
            dots[dotsAt + stream] = total;
        }
    }

    @Override
    public void measure(MemorySegment memory, Metric metric, int dimensions, long vector, Batch batch, int count) {
        metric.distances(this, memory, dimensions, vector, batch, count);
    }
}
