package dev.balsa.node.search;

import dev.balsa.proto.search.Field;
import dev.balsa.proto.search.Letters;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.DoubleBuffer;

/**
 * The vector of a document or a query. Immutable.
 *
 * @param exact the elements as little-endian doubles, from which the distances are computed; empty if the floats serve
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
record FieldVector(float[] elements, byte[] exact) {
    private static final byte[] NONE = {};

    /** Returns the number of bytes that a vector has in a hash or a query. */
    static int size(Field.Vectors vectors) {
        return vectors.dimensions()
                * switch (vectors.element()) {
                    case FLOAT64 -> Double.BYTES;
                    case FLOAT32 -> Float.BYTES;
                    case FLOAT16, BFLOAT16 -> Short.BYTES;
                    case INT8, UINT8 -> Byte.BYTES;
                };
    }

    /** @param bytes the little-endian elements, which must have the {@link #size} of the field's vectors */
    static FieldVector read(String bytes, Field.Vectors vectors, boolean isExact) {
        byte[] raw = Letters.bytes(bytes);
        ByteBuffer in = littleEndian(raw);
        float[] elements = new float[vectors.dimensions()];
        for (int i = 0; i < elements.length; i++) {
            elements[i] = switch (vectors.element()) {
                case FLOAT64 -> (float) in.getDouble();
                case FLOAT32 -> in.getFloat();
                case FLOAT16 -> Float.float16ToFloat(in.getShort());
                case BFLOAT16 -> Float.intBitsToFloat(in.getShort() << Short.SIZE);
                case INT8 -> in.get();
                case UINT8 -> in.get() & 0xff;
            };
        }
        return new FieldVector(elements, isExact ? raw : NONE);
    }

    static FieldVector of(double[] values, boolean isExact) {
        float[] elements = new float[values.length];
        for (int i = 0; i < elements.length; i++) {
            elements[i] = (float) values[i];
        }
        byte[] exact = isExact ? new byte[values.length * Double.BYTES] : NONE;
        littleEndian(exact).asDoubleBuffer().put(values, 0, exact.length / Double.BYTES);
        return new FieldVector(elements, exact);
    }

    private static ByteBuffer littleEndian(byte[] bytes) {
        return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    boolean isFinite() {
        for (float element : elements) {
            if (!Float.isFinite(element)) {
                return false;
            }
        }
        return true;
    }

    /** Returns the distance to the vector whose {@link #exact} elements begin at an offset. */
    double exactDistance(Field.Distance kind, byte[] bytes, int offset) {
        DoubleBuffer own = littleEndian(exact).asDoubleBuffer();
        DoubleBuffer other = littleEndian(bytes).position(offset).asDoubleBuffer();
        double sum = 0;
        double ownSquares = 0;
        double otherSquares = 0;
        for (int i = 0; i < elements.length; i++) {
            double a = own.get(i);
            double b = other.get(i);
            sum += kind == Field.Distance.L2 ? (a - b) * (a - b) : a * b;
            ownSquares += a * a;
            otherSquares += b * b;
        }
        return switch (kind) {
            case L2 -> sum;
            case IP -> 1 - sum;
            case COSINE -> sum == 0 ? 1 : Math.clamp(1 - sum / (Math.sqrt(ownSquares) * Math.sqrt(otherSquares)), 0, 2);
        };
    }
}
