package dev.balsa.node.command.vector;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.ModuleRows;
import dev.balsa.node.engine.ModuleKey;
import dev.balsa.node.type.vector.Metric;
import dev.balsa.node.type.vector.Nodes;
import dev.balsa.node.type.vector.Projection;
import dev.balsa.node.type.vector.VectorSet;
import dev.balsa.proto.resp.Args;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** VADD key [REDUCE dimensions] vector element [CAS] [NOQUANT | Q8 | BIN] [EF effort] [SETATTR json] [M links]. */
final class VectorAdd {
    private static final int EF_DEFAULT = 100;
    private static final int M_DEFAULT = 16;

    private final Call call;
    private final Args args;
    private int reduced;
    private Metric metric = Metric.COSINE_OF_BYTES;
    private int ef = EF_DEFAULT;
    private int m = M_DEFAULT;
    private byte @Nullable [] attributes;

    private VectorAdd(Call call) {
        this.call = call;
        this.args = call.args();
    }

    static void run(Call call) {
        new VectorAdd(call).run();
    }

    private void run() {
        if (args.is(2, "REDUCE")) {
            reduced = (int) ModuleRows.integer(call, 3, 1, VectorSet.DIMENSIONS_MAX, VectorArgument.INVALID);
        }
        VectorArgument vector = VectorArgument.read(call, reduced > 0 ? 4 : 2);
        float[] values = vector.values();
        ModuleRows.require(reduced <= values.length, VectorArgument.INVALID);
        ModuleRows.require(vector.end() < args.count(), "ERR wrong number of arguments for 'VADD' command");
        readOptions(vector.end() + 1);
        VectorSet.Label label =
                new VectorSet.Label(args.copy(vector.end()), Objects.requireNonNullElse(attributes, new byte[0]));
        ModuleKey key = ModuleRows.key(call, 1, VectorSetCommands.TYPE);
        call.reply().bool(key.exists() ? addTo(key, label, values) : create(key, label, values));
    }

    private void readOptions(int from) {
        for (int i = from; i < args.count(); i++) {
            boolean more = i + 1 < args.count();
            if (args.is(i, "NOQUANT") || args.is(i, "Q8") || args.is(i, "BIN")) {
                metric = args.is(i, "Q8")
                        ? Metric.COSINE_OF_BYTES
                        : args.is(i, "BIN") ? Metric.COSINE_OF_BITS : Metric.COSINE;
            } else if (more && args.is(i, "EF")) {
                ef = (int) ModuleRows.integer(call, ++i, 1, VectorSearch.EF_MAX, "ERR invalid EF");
            } else if (more && args.is(i, "M")) {
                m = (int) ModuleRows.integer(call, ++i, VectorSet.M_MIN, VectorSet.M_MAX, "ERR invalid M");
            } else if (more && args.is(i, "SETATTR")) {
                attributes = args.copy(++i);
            } else {
                ModuleRows.require(args.is(i, "CAS"), "ERR invalid option after element");
            }
        }
    }

    private boolean create(ModuleKey key, VectorSet.Label label, float[] values) {
        ModuleRows.requireWithin(
                (long) reduced * values.length <= Projection.ELEMENTS_MAX,
                "ERR the projection matrix can have " + Projection.ELEMENTS_MAX + " elements");
        key.account().chargeObjects(1, (long) reduced * values.length * Float.BYTES);
        Projection projection = reduced > 0 ? Projection.of(values.length, reduced) : Projection.NONE;
        Nodes.Shape shape = new Nodes.Shape(metric, reduced > 0 ? reduced : values.length, m);
        byte[] vector = VectorArgument.encode(reduced > 0 ? projection.apply(values) : values, shape);
        VectorSet set = VectorSet.of(key.type(), key.space(), new Nodes(key.space(), shape), projection);
        set.add(label, vector, ef);
        key.put(set);
        return true;
    }

    private boolean addTo(ModuleKey key, VectorSet.Label label, float[] values) {
        VectorSet old = VectorSetCommands.of(key);
        Nodes.Shape shape = old.nodes().shape();
        ModuleRows.require(metric == shape.metric(), "ERR asked quantization mismatch with existing vector set");
        ModuleRows.require(m == shape.m(), "ERR asked M value mismatch with existing vector set");
        if (reduced > 0) {
            ModuleRows.require(
                    old.projection().inputs() > 0, "ERR cannot add projection to existing set without projection");
            ModuleRows.require(
                    reduced == shape.dimensions(),
                    "ERR Vector dimension mismatch - got " + values.length + " but set has " + shape.dimensions());
            ModuleRows.require(
                    values.length == old.projection().inputs(),
                    "ERR Input dimension mismatch for projection - got " + values.length + " but projection expects "
                            + old.projection().inputs());
        }
        byte[] vector = VectorArgument.encode(reduced > 0 ? old.projection().apply(values) : values, shape);
        old.checkRoom(label);
        VectorSet set = (VectorSet) key.forWrite();
        int node = set.find(label.name());
        if (node == VectorSet.ABSENT) {
            set.add(label, vector, ef);
            return true;
        }
        set.vector(node, vector, ef);
        if (attributes != null) {
            set.attributes(node, attributes);
        }
        return false;
    }
}
