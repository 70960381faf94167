package dev.balsa.node.type.vector;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import jdk.incubator.vector.ByteVector;
import jdk.incubator.vector.FloatVector;
import jdk.incubator.vector.IntVector;
import jdk.incubator.vector.ShortVector;
import jdk.incubator.vector.VectorOperators;
import jdk.incubator.vector.VectorSpecies;

/** The {@link Kernels} on the Vector API, with four or eight lanes. For the engine thread only. */
final class SimdKernels implements Kernels {
    private static final boolean WIDE = FloatVector.SPECIES_PREFERRED.length() >= PARTIAL_SUMS / 2;
    private static final VectorSpecies<Float> FLOATS = WIDE ? FloatVector.SPECIES_256 : FloatVector.SPECIES_128;
    private static final VectorSpecies<Byte> BYTES = WIDE ? ByteVector.SPECIES_128 : ByteVector.SPECIES_64;
    private static final VectorSpecies<Short> SHORTS = WIDE ? ShortVector.SPECIES_256 : ShortVector.SPECIES_128;
    private static final VectorSpecies<Integer> INTS = WIDE ? IntVector.SPECIES_256 : IntVector.SPECIES_128;
    /**
     * With a constant segment, the checks of each load are compiled away. Only the thread that closes the memory may
     * use it.
     */
    private static final MemorySegment ALL = MemorySegment.NULL.reinterpret(Long.MAX_VALUE);

    private static final ByteOrder ORDER = ByteOrder.LITTLE_ENDIAN;
    private static final int STEP_BYTES = PARTIAL_SUMS * Float.BYTES;
    private static final int HALF_BYTES = STEP_BYTES / 2;
    private static final int CACHE_LINE_BYTES = 64;
    /** This part of each vector of a batch fits in the second-level cache. */
    private static final int READ_AHEAD_BYTES = 4_096;

    /** Makes the sum of two products of bytes an unsigned 16-bit number. */
    private static final short BIAS = 2 * 127 * 128;

    private static final ShortVector BIASES = ShortVector.broadcast(SHORTS, BIAS);

    // Each loop is written out, because a vector that passes through a call which is not inlined is boxed.

    @Override
    public float dot(MemorySegment memory, long a, long b, int dimensions) {
        long base = memory.address();
        int end = dimensions / PARTIAL_SUMS * STEP_BYTES;
        float total = 0;
        for (int first = 0; first < HALF_BYTES; first += FLOATS.vectorByteSize()) {
            FloatVector low = FloatVector.zero(FLOATS);
            FloatVector high = FloatVector.zero(FLOATS);
            for (int at = first; at < end; at += STEP_BYTES) {
                low = low.add(FloatVector.fromMemorySegment(FLOATS, ALL, base + a + at, ORDER)
                        .mul(FloatVector.fromMemorySegment(FLOATS, ALL, base + b + at, ORDER)));
                high = high.add(FloatVector.fromMemorySegment(FLOATS, ALL, base + a + at + HALF_BYTES, ORDER)
                        .mul(FloatVector.fromMemorySegment(FLOATS, ALL, base + b + at + HALF_BYTES, ORDER)));
            }
            FloatVector sums = low.add(high);
            total = total + sums.lane(0) + sums.lane(1) + sums.lane(2) + sums.lane(3);
            total = WIDE ? total + sums.lane(4) + sums.lane(5) + sums.lane(6) + sums.lane(7) : total;
        }
        return ScalarKernels.addRest(total, memory, a, b, dimensions, false);
    }

    @Override
    public float squaredDistance(MemorySegment memory, long a, long b, int dimensions) {
        long base = memory.address();
        int end = dimensions / PARTIAL_SUMS * STEP_BYTES;
        float total = 0;
        for (int first = 0; first < HALF_BYTES; first += FLOATS.vectorByteSize()) {
            FloatVector low = FloatVector.zero(FLOATS);
            FloatVector high = FloatVector.zero(FLOATS);
            for (int at = first; at < end; at += STEP_BYTES) {
                FloatVector x = FloatVector.fromMemorySegment(FLOATS, ALL, base + a + at, ORDER)
                        .sub(FloatVector.fromMemorySegment(FLOATS, ALL, base + b + at, ORDER));
                FloatVector y = FloatVector.fromMemorySegment(FLOATS, ALL, base + a + at + HALF_BYTES, ORDER)
                        .sub(FloatVector.fromMemorySegment(FLOATS, ALL, base + b + at + HALF_BYTES, ORDER));
                low = low.add(x.mul(x));
                high = high.add(y.mul(y));
            }
            FloatVector sums = low.add(high);
            total = total + sums.lane(0) + sums.lane(1) + sums.lane(2) + sums.lane(3);
            total = WIDE ? total + sums.lane(4) + sums.lane(5) + sums.lane(6) + sums.lane(7) : total;
        }
        return ScalarKernels.addRest(total, memory, a, b, dimensions, true);
    }

    @Override
    public int dotOfBytes(MemorySegment memory, long a, long b, int dimensions) {
        long base = memory.address();
        int step = 2 * BYTES.length();
        int end = dimensions & -step;
        IntVector lanes = IntVector.zero(INTS);
        IntVector highs = IntVector.zero(INTS);
        for (int at = 0; at < end; at += step) {
            // Each int lane holds two biased sums. The low halves are recovered from the totals at the end.
            IntVector pairs = ByteVector.fromMemorySegment(BYTES, ALL, base + a + at, ORDER)
                    .convertShape(VectorOperators.B2S, SHORTS, 0)
                    .mul(ByteVector.fromMemorySegment(BYTES, ALL, base + b + at, ORDER)
                            .convertShape(VectorOperators.B2S, SHORTS, 0))
                    .add(ByteVector.fromMemorySegment(BYTES, ALL, base + a + at + step / 2, ORDER)
                            .convertShape(VectorOperators.B2S, SHORTS, 0)
                            .mul(ByteVector.fromMemorySegment(BYTES, ALL, base + b + at + step / 2, ORDER)
                                    .convertShape(VectorOperators.B2S, SHORTS, 0)))
                    .add(BIASES)
                    .reinterpretAsInts();
            lanes = lanes.add(pairs);
            highs = highs.add(pairs.lanewise(VectorOperators.LSHR, Short.SIZE));
        }
        int total = lanes.sub(highs.lanewise(VectorOperators.LSHL, Short.SIZE))
                        .add(highs)
                        .reduceLanes(VectorOperators.ADD)
                - end / 2 * BIAS;
        return end == dimensions ? total : total + ScalarKernels.dotOfBytes(memory, a, b, end, dimensions);
    }

    /** The sums are those of {@link #dotOfBytes}. */
    @Override
    public void dotsOfRows(MemorySegment memory, short[] query, long[] pages, int offset, int[] dots, int dotsAt) {
        long a = memory.address() + pages[0] + offset;
        long b = memory.address() + pages[1] + offset;
        long c = memory.address() + pages[2] + offset;
        long d = memory.address() + pages[3] + offset;
        IntVector lanesA = IntVector.zero(INTS);
        IntVector highsA = lanesA;
        IntVector lanesB = IntVector.zero(INTS);
        IntVector highsB = lanesB;
        IntVector lanesC = IntVector.zero(INTS);
        IntVector highsC = lanesC;
        IntVector lanesD = IntVector.zero(INTS);
        IntVector highsD = lanesD;
        int half = BYTES.length();
        for (int at = 0; at < query.length; at += 2 * half) {
            ShortVector first = ShortVector.fromArray(SHORTS, query, at);
            ShortVector second = ShortVector.fromArray(SHORTS, query, at + half);

            IntVector pairs = ByteVector.fromMemorySegment(BYTES, ALL, a + at, ORDER)
                    .convertShape(VectorOperators.B2S, SHORTS, 0)
                    .mul(first)
                    .add(ByteVector.fromMemorySegment(BYTES, ALL, a + at + half, ORDER)
                            .convertShape(VectorOperators.B2S, SHORTS, 0)
                            .mul(second))
                    .add(BIASES)
                    .reinterpretAsInts();
            lanesA = lanesA.add(pairs);
            highsA = highsA.add(pairs.lanewise(VectorOperators.LSHR, Short.SIZE));

            pairs = ByteVector.fromMemorySegment(BYTES, ALL, b + at, ORDER)
                    .convertShape(VectorOperators.B2S, SHORTS, 0)
                    .mul(first)
                    .add(ByteVector.fromMemorySegment(BYTES, ALL, b + at + half, ORDER)
                            .convertShape(VectorOperators.B2S, SHORTS, 0)
                            .mul(second))
                    .add(BIASES)
                    .reinterpretAsInts();
            lanesB = lanesB.add(pairs);
            highsB = highsB.add(pairs.lanewise(VectorOperators.LSHR, Short.SIZE));

            pairs = ByteVector.fromMemorySegment(BYTES, ALL, c + at, ORDER)
                    .convertShape(VectorOperators.B2S, SHORTS, 0)
                    .mul(first)
                    .add(ByteVector.fromMemorySegment(BYTES, ALL, c + at + half, ORDER)
                            .convertShape(VectorOperators.B2S, SHORTS, 0)
                            .mul(second))
                    .add(BIASES)
                    .reinterpretAsInts();
            lanesC = lanesC.add(pairs);
            highsC = highsC.add(pairs.lanewise(VectorOperators.LSHR, Short.SIZE));

            pairs = ByteVector.fromMemorySegment(BYTES, ALL, d + at, ORDER)
                    .convertShape(VectorOperators.B2S, SHORTS, 0)
                    .mul(first)
                    .add(ByteVector.fromMemorySegment(BYTES, ALL, d + at + half, ORDER)
                            .convertShape(VectorOperators.B2S, SHORTS, 0)
                            .mul(second))
                    .add(BIASES)
                    .reinterpretAsInts();
            lanesD = lanesD.add(pairs);
            highsD = highsD.add(pairs.lanewise(VectorOperators.LSHR, Short.SIZE));
        }
        int bias = query.length / 2 * BIAS;
        dots[dotsAt] = lanesA.sub(highsA.mul(0xffff)).reduceLanes(VectorOperators.ADD) - bias;
        dots[dotsAt + 1] = lanesB.sub(highsB.mul(0xffff)).reduceLanes(VectorOperators.ADD) - bias;
        dots[dotsAt + 2] = lanesC.sub(highsC.mul(0xffff)).reduceLanes(VectorOperators.ADD) - bias;
        dots[dotsAt + 3] = lanesD.sub(highsD.mul(0xffff)).reduceLanes(VectorOperators.ADD) - bias;
    }

    @Override
    public void measure(MemorySegment memory, Metric metric, int dimensions, long vector, Batch batch, int count) {
        long base = memory.address();
        long[] vectors = batch.vectors;
        // Java has no prefetch instruction, but the processor overlaps the cache misses of independent reads.
        int last = Math.min(READ_AHEAD_BYTES, Metric.ELEMENTS_AT + metric.elementBytes(dimensions)) - 1;
        int sum = 0;
        for (int line = 0; line < last + CACHE_LINE_BYTES; line += CACHE_LINE_BYTES) {
            for (int i = 0; i < count; i++) {
                sum += ALL.get(ValueLayout.JAVA_BYTE, base + vectors[i] + Math.min(line, last));
            }
        }
        batch.touched = sum;
        if (metric != Metric.COSINE_OF_BYTES) {
            metric.distances(this, memory, dimensions, vector, batch, count);
            return;
        }
        // The default metric of vector sets is so cheap that the checks of the shared segment would dominate.
        float range = ALL.get(ValueLayout.JAVA_FLOAT_UNALIGNED, base + vector + Metric.RANGE_AT);
        for (int i = 0; i < count; i++) {
            batch.distances[i] = Metric.cosineOfBytes(
                    dotOfBytes(memory, vector + Metric.ELEMENTS_AT, vectors[i] + Metric.ELEMENTS_AT, dimensions),
                    range,
                    ALL.get(ValueLayout.JAVA_FLOAT_UNALIGNED, base + vectors[i] + Metric.RANGE_AT));
        }
    }
}
