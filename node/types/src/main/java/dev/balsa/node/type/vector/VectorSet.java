package dev.balsa.node.type.vector;

import dev.balsa.node.engine.memory.Relocator;
import dev.balsa.node.engine.module.ModuleException;
import dev.balsa.node.engine.module.ModuleType;
import dev.balsa.node.engine.module.ModuleValue;
import dev.balsa.node.engine.value.LargeValue;
import dev.balsa.node.engine.value.Murmur;
import dev.balsa.node.engine.value.OrderedMap;
import dev.balsa.node.engine.value.ValueSpace;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Named vectors with attributes, and their graph. The payload of a node is its name and its attributes. */
public final class VectorSet extends ModuleValue {
    public static final int DIMENSIONS_MAX = 65_536;
    public static final int M_MIN = 4;
    public static final int M_MAX = 4_096;
    /** The result of {@link #find} for a name that the set does not have. */
    public static final int ABSENT = OrderedMap.ABSENT;

    /** A value must fit into one payload. */
    private static final long PAYLOAD_MAX_BYTES = 500L << 20;

    private static final int HEAP_BYTES = 240;

    private final Nodes nodes;
    private final Graph graph;
    /** Shared with forks, because a snapshot does not read it. */
    private final OrderedMap names;

    private final Projection projection;
    private int withAttributes;
    /** An upper bound of the size of the payload, which depends only on the content. */
    private long payloadBytes;

    private boolean freed;

    /** The name and the attributes of an element. The attributes are empty if it has none. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Label(byte[] name, byte[] attributes) {
        static Label of(byte[] payload) {
            int end = Integer.BYTES + ByteBuffer.wrap(payload).getInt();
            return new Label(
                    Arrays.copyOfRange(payload, Integer.BYTES, end), Arrays.copyOfRange(payload, end, payload.length));
        }

        byte[] payload() {
            return ByteBuffer.allocate(Integer.BYTES + name.length + attributes.length)
                    .putInt(name.length)
                    .put(name)
                    .put(attributes)
                    .array();
        }
    }

    private VectorSet(
            ModuleType type, ValueSpace space, Nodes nodes, Graph graph, OrderedMap names, Projection projection) {
        super(type, space);
        this.nodes = nodes;
        this.graph = graph;
        this.names = names;
        this.projection = projection;
    }

    /** Creates a set from nodes that are linked and have distinct names. */
    public static VectorSet of(ModuleType type, ValueSpace space, Nodes nodes, Projection projection) {
        VectorSet set =
                new VectorSet(type, space, nodes, new Graph(nodes, _ -> true), new OrderedMap(space), projection);
        space.heapChanged(set.heapBytes());
        set.payloadBytes = set.heapBytes();
        for (int node = 0; node < nodes.size(); node++) {
            Label label = set.label(node);
            set.names.put(label.name, node);
            set.count(label, 1);
        }
        return set;
    }

    private long heapBytes() {
        return HEAP_BYTES + (long) projection.matrix().length * Float.BYTES;
    }

    private void count(Label label, int sign) {
        withAttributes += label.attributes.length > 0 ? sign : 0;
        payloadBytes += sign * payloadBytes(label);
    }

    /** A link takes at most six bytes, and the upper layers add less than half to those of layer 0. */
    private long payloadBytes(Label label) {
        return 80L
                + nodes.shape().vectorBytes()
                + 18L * nodes.shape().m()
                + label.name.length
                + label.attributes.length;
    }

    /** Refuses a label that would make the set too large. */
    public void checkRoom(Label label) {
        if (payloadBytes + payloadBytes(label) > PAYLOAD_MAX_BYTES) {
            throw ModuleException.limit("ERR the vector set would exceed " + (PAYLOAD_MAX_BYTES >> 20)
                    + " MB: split it into several keys, or use FT.CREATE");
        }
    }

    public Nodes nodes() {
        return nodes;
    }

    public Graph graph() {
        return graph;
    }

    public Projection projection() {
        return projection;
    }

    /** Returns the number of elements that have attributes. */
    public int withAttributes() {
        return withAttributes;
    }

    public int find(byte[] name) {
        return names.get(name);
    }

    /** Returns a cursor over the names, whose values are the nodes. */
    public OrderedMap.Cursor names(byte[] from) {
        return names.from(from);
    }

    public Label label(int node) {
        return Label.of(nodes.payload(node));
    }

    public void add(Label label, byte[] vector, int ef) {
        int level = Graph.level(
                Murmur.hash64(label.name, 0, label.name.length, 0),
                nodes.shape().m());
        int node = nodes.add(vector, level, label.payload());
        graph.link(node, ef, Long.MAX_VALUE);
        names.put(label.name, node);
        count(label, 1);
    }

    public void vector(int node, byte[] vector, int ef) {
        if (!Arrays.equals(nodes.vector(node), vector)) {
            graph.unlink(node);
            nodes.vector(node, vector);
            graph.link(node, ef, Long.MAX_VALUE);
        }
    }

    public void attributes(int node, byte[] attributes) {
        Label old = label(node);
        Label label = new Label(old.name, attributes);
        nodes.payload(node, label.payload());
        count(old, -1);
        count(label, 1);
    }

    public void remove(int node) {
        Label label = label(node);
        graph.remove(node);
        names.remove(label.name);
        count(label, -1);
        if (node < nodes.size()) {
            names.put(label(node).name, node);
        }
    }

    @Override
    public byte @Nullable [] packed() {
        return null;
    }

    @Override
    public long size() {
        return nodes.size();
    }

    @Override
    protected LargeValue fork(ValueSpace to) {
        Nodes shared = nodes.fork(to);
        VectorSet fork = new VectorSet(type(), to, shared, new Graph(shared, graph), names.fork(to), projection);
        fork.withAttributes = withAttributes;
        fork.payloadBytes = payloadBytes;
        return fork;
    }

    @Override
    public LargeValue copy() {
        return of(type(), space, nodes.copy(), projection);
    }

    @Override
    public int free(int limit) {
        int work = nodes.free(limit);
        work += names.free(limit - work);
        if (!freed && nodes.size() == 0 && names.isEmpty()) {
            freed = true;
            space.heapChanged(-heapBytes());
        }
        return Math.max(1, work);
    }

    @Override
    public boolean isFreed() {
        return freed;
    }

    @Override
    public long compact(long position, Relocator relocator) {
        long next = nodes.compact(position, relocator);
        return next == COMPACTED && names.compact(relocator) ? nodes.size() : next;
    }

    @Override
    public long memoryBytes() {
        return heapBytes() + nodes.memoryBytes() + names.memoryBytes();
    }
}
