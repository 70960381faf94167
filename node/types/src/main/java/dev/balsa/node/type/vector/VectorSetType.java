package dev.balsa.node.type.vector;

import dev.balsa.node.engine.module.ModuleInput;
import dev.balsa.node.engine.module.ModuleOutput;
import dev.balsa.node.engine.module.ModuleType;
import dev.balsa.node.engine.module.ModuleValue;
import dev.balsa.node.engine.module.ModuleView;
import dev.balsa.node.engine.module.SharedContent;
import dev.balsa.node.engine.value.SplitMix64;
import dev.balsa.node.engine.value.ValueSpace;
import dev.balsa.node.engine.value.Xxh3;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;

/*
 *     dimensions, count, quantization | M << 8, flags, [input dimensions, matrix]
 *     each element: name, [attributes], vector, the count of the numbers that follow,
 *         id, level | 1 << 24,
 *         each layer: links, their maximum, their ids, distance of the longest << 32 | its index
 *         range << 32 | length
 *
 * Distances, range and length are the bits of floats.
 */

/** The value type of vector sets, and its RDB format. */
public final class VectorSetType implements ModuleType {
    private static final List<Metric> QUANTIZATIONS =
            List.of(Metric.COSINE, Metric.COSINE_OF_BYTES, Metric.COSINE_OF_BITS);
    private static final int HAS_MATRIX = 1;
    private static final int HAS_ATTRIBUTES = 2;
    private static final int NODE_VERSION = 1 << 24;
    private static final int LOW_BYTE = 0xff;

    @Override
    public String name() {
        return "vectorset";
    }

    @Override
    public String label() {
        return "vectorset";
    }

    @Override
    public int version() {
        return 0;
    }

    /**
     * Redis builds another graph, and adds the squares of a vector in another order. The sketch therefore has random
     * projections of the unit vectors, with weights that depend on their names.
     */
    @Override
    public SharedContent sharedContent(ModuleView value) {
        VectorSet set = (VectorSet) Objects.requireNonNull(value.large());
        Nodes.Shape shape = set.nodes().shape();
        long digest = SplitMix64.mixed(
                (long) shape.dimensions() << Byte.SIZE | shape.metric().ordinal());
        double[] sums = new double[SharedContent.SKETCH_SIZE];
        for (int node = 0; node < set.nodes().size(); node++) {
            VectorSet.Label label = set.label(node);
            digest += hash(label.payload());
            float[] vector = shape.metric().decode(set.nodes().vector(node), shape.dimensions());
            double length = Math.max(Float.MIN_NORMAL, Metric.length(vector));
            long seed = hash(label.name());
            for (int i = 0; i < vector.length * sums.length; i++) {
                sums[i % sums.length] +=
                        SplitMix64.mixed(seed + i) / (double) Long.MAX_VALUE * vector[i / sums.length] / length;
            }
        }
        return new SharedContent(digest, Arrays.stream(sums).boxed().toList(), true);
    }

    private static long hash(byte[] bytes) {
        return Xxh3.hash(MemorySegment.ofArray(bytes), 0, bytes.length);
    }

    @Override
    public void write(ModuleView value, ModuleOutput out) throws IOException {
        VectorSet set = (VectorSet) Objects.requireNonNull(value.large());
        Nodes nodes = set.nodes();
        Projection projection = set.projection();
        out.writeUnsigned(nodes.shape().dimensions());
        out.writeUnsigned(nodes.size());
        out.writeUnsigned(
                QUANTIZATIONS.indexOf(nodes.shape().metric()) | nodes.shape().m() << Byte.SIZE);
        out.writeUnsigned((projection.inputs() > 0 ? HAS_MATRIX : 0) | (set.withAttributes() > 0 ? HAS_ATTRIBUTES : 0));
        if (projection.inputs() > 0) {
            out.writeUnsigned(projection.inputs());
            ByteBuffer matrix = ByteBuffer.allocate(projection.matrix().length * Float.BYTES);
            matrix.order(ByteOrder.LITTLE_ENDIAN).asFloatBuffer().put(projection.matrix());
            out.writeString(matrix.array(), matrix.capacity());
        }
        for (int node = 0; node < nodes.size(); node++) {
            VectorSet.Label label = set.label(node);
            out.writeString(label.name(), label.name().length);
            if (set.withAttributes() > 0) {
                out.writeString(label.attributes(), label.attributes().length);
            }
            byte[] vector = nodes.vector(node);
            out.writeString(
                    Arrays.copyOfRange(vector, Metric.ELEMENTS_AT, vector.length), vector.length - Metric.ELEMENTS_AT);
            writeLinks(nodes, node, out);
            out.writeUnsigned(
                    ByteBuffer.wrap(vector).order(ByteOrder.LITTLE_ENDIAN).getLong());
        }
    }

    private static void writeLinks(Nodes nodes, int node, ModuleOutput out) throws IOException {
        int level = nodes.level(node);
        out.writeUnsigned(3
                + IntStream.rangeClosed(0, level)
                        .map(layer -> 3 + nodes.degree(node, layer))
                        .sum());
        out.writeUnsigned(node + 1L);
        out.writeUnsigned(level | NODE_VERSION);
        for (int layer = 0; layer <= level; layer++) {
            int[] links = nodes.links(node, layer);
            out.writeUnsigned(links.length);
            out.writeUnsigned(nodes.shape().linksMax(layer));
            long longest = 0;
            for (int i = 0; i < links.length; i++) {
                out.writeUnsigned(links[i] + 1L);
                longest = Math.max(longest, Nearest.match(nodes.betweenOnAnyThread(node, links[i]), i));
            }
            out.writeUnsigned(longest);
        }
    }

    @Override
    public ModuleValue read(ModuleInput in, int version, ValueSpace space) throws IOException {
        int dimensions = (int) in.readUnsigned("dimension", 1, VectorSet.DIMENSIONS_MAX);
        long count = in.readUnsigned("number of elements", 1, Integer.MAX_VALUE);
        long settings = in.readUnsigned();
        long m = settings >>> Byte.SIZE;
        if ((settings & LOW_BYTE) >= QUANTIZATIONS.size() || m < VectorSet.M_MIN || m > VectorSet.M_MAX) {
            throw in.problem("impossible quantization or M: " + Long.toUnsignedString(settings));
        }
        long flags = in.readUnsigned("flags", 0, HAS_MATRIX | HAS_ATTRIBUTES);
        Projection projection = (flags & HAS_MATRIX) == 0 ? Projection.NONE : readProjection(in, dimensions);
        Nodes nodes =
                new Nodes(space, new Nodes.Shape(QUANTIZATIONS.get((int) settings & LOW_BYTE), dimensions, (int) m));
        GraphLoader loader = new GraphLoader(in, nodes, space);
        try (loader) {
            for (long i = 0; i < count; i++) {
                readElement(in, (flags & HAS_ATTRIBUTES) != 0, nodes.shape(), loader);
            }
            loader.link();
        }
        VectorSet set = VectorSet.of(this, space, nodes, projection);
        for (int node = 0; node < nodes.size(); node++) {
            if (set.find(set.label(node).name()) != node) {
                set.discard();
                throw in.problem("two elements have the same name");
            }
        }
        return set;
    }

    private static Projection readProjection(ModuleInput in, int outputs) throws IOException {
        int inputs = (int) in.readUnsigned(
                "input dimension", outputs, Math.min(VectorSet.DIMENSIONS_MAX, Projection.ELEMENTS_MAX / outputs));
        ByteBuffer bytes = in.readString();
        if (bytes.remaining() != inputs * outputs * Float.BYTES) {
            throw in.problem("a projection matrix of " + bytes.remaining() + " bytes");
        }
        float[] matrix = new float[inputs * outputs];
        bytes.slice().order(ByteOrder.LITTLE_ENDIAN).asFloatBuffer().get(matrix);
        return new Projection(inputs, matrix);
    }

    private static void readElement(ModuleInput in, boolean hasAttributes, Nodes.Shape shape, GraphLoader loader)
            throws IOException {
        VectorSet.Label label = new VectorSet.Label(readBytes(in), hasAttributes ? readBytes(in) : new byte[0]);
        byte[] elements = readBytes(in);
        if (elements.length != shape.metric().elementBytes(shape.dimensions())) {
            throw in.problem("a vector of " + elements.length + " bytes");
        }
        long numbers = in.readUnsigned() - 3;
        long id = in.readUnsigned();
        int level = (int) in.readUnsigned("level", NODE_VERSION, NODE_VERSION + Graph.LEVEL_MAX) - NODE_VERSION;
        long[][] links = new long[level + 1][];
        for (int layer = 0; layer <= level; layer++) {
            links[layer] = new long[(int) in.readUnsigned("number of links", 0, 4L * VectorSet.M_MAX)];
            long _ = in.readUnsigned("maximum of links", links[layer].length, Integer.MAX_VALUE);
            for (int i = 0; i < links[layer].length; i++) {
                links[layer][i] = in.readUnsigned();
            }
            long _ = in.readUnsigned(); // The longest link is computed when it is needed.
            numbers -= 3 + links[layer].length;
        }
        if (numbers != 0) {
            throw in.problem("an element has a wrong count of numbers");
        }
        byte[] vector = ByteBuffer.allocate(shape.vectorBytes())
                .order(ByteOrder.LITTLE_ENDIAN)
                .putLong(in.readUnsigned())
                .put(elements)
                .array();
        loader.add(id, vector, links, label.payload());
    }

    private static byte[] readBytes(ModuleInput in) throws IOException {
        ByteBuffer string = in.readString();
        byte[] bytes = new byte[string.remaining()];
        string.get(string.position(), bytes);
        return bytes;
    }
}
