package dev.balsa.node.search;

import dev.balsa.proto.search.Field;
import dev.balsa.proto.search.Letters;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** Reads a vector from the little-endian bytes of its elements. Stateless. */
final class VectorBytes {
    private VectorBytes() {}

    static int size(Field.Vectors vectors) {
        return vectors.dimensions()
                * switch (vectors.element()) {
                    case FLOAT64 -> Double.BYTES;
                    case FLOAT32 -> Float.BYTES;
                    case FLOAT16, BFLOAT16 -> Short.BYTES;
                    case INT8, UINT8 -> Byte.BYTES;
                };
    }

    static boolean isFinite(float[] vector) {
        for (float element : vector) {
            if (!Float.isFinite(element)) {
                return false;
            }
        }
        return true;
    }

    /** @param bytes must have the {@link #size} of the field's vectors */
    static float[] read(String bytes, Field.Vectors vectors) {
        ByteBuffer in = ByteBuffer.wrap(Letters.bytes(bytes)).order(ByteOrder.LITTLE_ENDIAN);
        float[] vector = new float[vectors.dimensions()];
        for (int i = 0; i < vector.length; i++) {
            vector[i] = switch (vectors.element()) {
                case FLOAT64 -> (float) in.getDouble();
                case FLOAT32 -> in.getFloat();
                case FLOAT16 -> Float.float16ToFloat(in.getShort());
                case BFLOAT16 -> Float.intBitsToFloat(in.getShort() << Short.SIZE);
                case INT8 -> in.get();
                case UINT8 -> in.get() & 0xff;
            };
        }
        return vector;
    }
}
