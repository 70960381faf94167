package dev.balsa.node.command.vector;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.ModuleRows;
import dev.balsa.node.type.vector.Metric;
import dev.balsa.node.type.vector.Nodes;
import dev.balsa.node.type.vector.VectorSet;
import dev.balsa.proto.resp.Args;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * A vector in a request, as {@code FP32 bytes} or {@code VALUES count number...}.
 *
 * @param end the position of the argument after it
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record VectorArgument(float[] values, int end) {
    static final String INVALID = "ERR invalid vector specification";

    static VectorArgument read(Call call, int at) {
        Args args = call.args();
        ModuleRows.require(at + 1 < args.count(), INVALID);
        float[] values;
        int end = at + 2;
        if (args.is(at, "FP32")) {
            int bytes = args.length(at + 1);
            ModuleRows.require(
                    bytes > 0 && bytes % Float.BYTES == 0 && bytes / Float.BYTES <= VectorSet.DIMENSIONS_MAX, INVALID);
            values = new float[bytes / Float.BYTES];
            ByteBuffer.wrap(args.array(), args.offset(at + 1), bytes)
                    .order(ByteOrder.LITTLE_ENDIAN)
                    .asFloatBuffer()
                    .get(values);
        } else {
            ModuleRows.require(args.is(at, "VALUES"), INVALID);
            values = new float
                    [(int) ModuleRows.integer(
                            call, at + 1, 1, Math.min(VectorSet.DIMENSIONS_MAX, args.count() - end), INVALID)];
            for (int i = 0; i < values.length; i++) {
                values[i] = (float) ModuleRows.real(call, end++, INVALID);
            }
        }
        return new VectorArgument(values, end);
    }

    /** Encodes a vector for a set. The bits of NaN differ between processors, so none may arise. */
    static byte[] encode(float[] values, Nodes.Shape shape) {
        ModuleRows.require(
                values.length == shape.dimensions(),
                "ERR Vector dimension mismatch - got " + values.length + " but set has " + shape.dimensions());
        ModuleRows.require(
                Float.isFinite(Metric.length(values)), "ERR the vector's elements or its length are not finite");
        return shape.metric().encode(values);
    }
}
