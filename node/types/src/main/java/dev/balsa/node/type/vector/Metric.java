package dev.balsa.node.type.vector;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/*
 * An encoded vector:     length (float) | range (float) | elements
 *
 * The cosine metrics store the vector divided by its length. With 8 bits, 127 stands for `range`, the largest element.
 */

/** How vectors are encoded and compared. A smaller distance means a closer vector. */
public enum Metric {
    /** The square of the Euclidean distance. */
    L2,
    /** One minus the inner product. */
    INNER_PRODUCT,
    /** One minus the cosine, from 0 to 2. */
    COSINE,
    COSINE_OF_BYTES,
    /** Twice the share of elements with different signs. */
    COSINE_OF_BITS;

    static final int RANGE_AT = 4;
    static final int ELEMENTS_AT = 8;

    /** Returns the size of the elements of a vector. */
    int elementBytes(int dimensions) {
        return switch (this) {
            case L2, INNER_PRODUCT, COSINE -> dimensions * Float.BYTES;
            case COSINE_OF_BYTES -> dimensions;
            case COSINE_OF_BITS -> Math.ceilDiv(dimensions, Long.SIZE) * Long.BYTES;
        };
    }

    public byte[] encode(float[] vector) {
        float length = this == L2 || this == INNER_PRODUCT ? 1 : length(vector);
        float divisor = length == 0 ? 1 : length;
        float range = 0;
        for (int i = 0; this == COSINE_OF_BYTES && i < vector.length; i++) {
            range = Math.max(range, Math.abs(vector[i] / divisor));
        }
        ByteBuffer out =
                ByteBuffer.allocate(ELEMENTS_AT + elementBytes(vector.length)).order(ByteOrder.LITTLE_ENDIAN);
        out.putFloat(length).putFloat(range);
        for (int i = 0; i < vector.length; i++) {
            float element = vector[i] / divisor;
            if (this == COSINE_OF_BITS) {
                out.array()[ELEMENTS_AT + i / Byte.SIZE] |= (byte) (element > 0 ? 1 << i % Byte.SIZE : 0);
            } else if (this == COSINE_OF_BYTES) {
                out.put(quantize(element, range));
            } else {
                out.putFloat(element);
            }
        }
        return out.array();
    }

    /** Maps an element from {@code -range} to {@code range} to the nearest of -127 to 127. The result is stored. */
    static byte quantize(float element, float range) {
        int steps = range == 0 ? 0 : Math.round(Math.abs(element) * (Byte.MAX_VALUE / range));
        return (byte) (element < 0 ? -steps : steps);
    }

    /** Returns the Euclidean length, which is not finite if an element is not or if the sum overflows. */
    public static float length(float[] vector) {
        float squares = 0;
        for (float element : vector) {
            squares += element * element;
        }
        return (float) Math.sqrt(squares);
    }

    /** Returns the approximation of the original vector. For bits, the elements are 1 and -1. */
    public float[] decode(byte[] encoded, int dimensions) {
        ByteBuffer in = ByteBuffer.wrap(encoded).order(ByteOrder.LITTLE_ENDIAN);
        float length = in.getFloat();
        float range = in.getFloat();
        float[] vector = new float[dimensions];
        for (int i = 0; i < dimensions; i++) {
            vector[i] = switch (this) {
                case L2, INNER_PRODUCT, COSINE -> in.getFloat() * length;
                case COSINE_OF_BYTES -> in.get() * range / Byte.MAX_VALUE * length;
                case COSINE_OF_BITS -> (encoded[ELEMENTS_AT + i / Byte.SIZE] >> i % Byte.SIZE & 1) == 0 ? -1 : 1;
            };
        }
        return vector;
    }

    float distance(Kernels kernels, MemorySegment memory, long a, long b, int dimensions) {
        long x = a + ELEMENTS_AT;
        long y = b + ELEMENTS_AT;
        if (this == COSINE_OF_BYTES) {
            return cosineOfBytes(
                    kernels.dotOfBytes(memory, x, y, dimensions),
                    memory.get(ValueLayout.JAVA_FLOAT_UNALIGNED, a + RANGE_AT),
                    memory.get(ValueLayout.JAVA_FLOAT_UNALIGNED, b + RANGE_AT));
        }
        if (this == L2) {
            return kernels.squaredDistance(memory, x, y, dimensions);
        }
        if (this == COSINE_OF_BITS) {
            return differentBits(memory, x, y, elementBytes(dimensions)) * 2f / dimensions;
        }
        float distance = 1 - kernels.dot(memory, x, y, dimensions);
        return this == COSINE ? clamp(distance) : distance;
    }

    /** Computes the distances of a batch one by one. */
    void distances(Kernels kernels, MemorySegment memory, int dimensions, long vector, Batch batch, int count) {
        for (int i = 0; i < count; i++) {
            batch.distances[i] = distance(kernels, memory, vector, batch.vectors[i], dimensions);
        }
    }

    static float cosineOfBytes(int dot, float rangeA, float rangeB) {
        return clamp(1 - dot * (rangeA / Byte.MAX_VALUE * (rangeB / Byte.MAX_VALUE)));
    }

    private static float clamp(float distance) {
        return distance < 0 ? 0 : distance <= 2 ? distance : 2;
    }

    private static int differentBits(MemorySegment memory, long a, long b, int bytes) {
        int different = 0;
        for (int at = 0; at < bytes; at += Long.BYTES) {
            different += Long.bitCount(memory.get(ValueLayout.JAVA_LONG_UNALIGNED, a + at)
                    ^ memory.get(ValueLayout.JAVA_LONG_UNALIGNED, b + at));
        }
        return different;
    }
}
