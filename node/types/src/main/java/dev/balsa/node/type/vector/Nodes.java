package dev.balsa.node.type.vector;

import dev.balsa.node.engine.memory.Relocator;
import dev.balsa.node.engine.value.LargeValue;
import dev.balsa.node.engine.value.ValueSpace;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;
import java.util.function.IntPredicate;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/*
 * A node is one block outside the heap:
 *
 *     level | payload length | encoded vector | count, 2 M links of layer 0 | count, M links of layer 1 ... | payload
 *
 * Nodes are numbered from 0 without gaps. Pages on the heap map the numbers to the blocks. While a snapshot is open, a
 * page or a block is copied before its first change.
 */

/** The storage of the vectors and the links of a {@link Graph}. Changed by the engine thread. */
public final class Nodes {
    private static final int PAGE_SHIFT = 10;
    private static final int PAGE_MASK = (1 << PAGE_SHIFT) - 1;
    private static final int LEVEL_AT = 0;
    private static final int PAYLOAD_LENGTH_AT = 4;
    private static final int VECTOR_AT = 8;
    private static final int NODE_HEAP_BYTES = Long.BYTES;
    private static final int SCAN_BATCH = 64;
    private static final ValueLayout.OfInt INT = ValueLayout.JAVA_INT_UNALIGNED;

    private final ValueSpace space;
    private final MemorySegment memory;
    private final Shape shape;
    private final Metric metric;
    private final int dimensions;
    private final int linksAt;
    private long[][] pages = {};
    private long[] pageEpochs = {};
    private int size;
    private long bytes;

    /** @param m the number of links in a layer, and half of that in layer 0; 0 for vectors without a graph */
    public record Shape(Metric metric, int dimensions, int m) {
        int vectorBytes() {
            return Metric.ELEMENTS_AT + metric.elementBytes(dimensions);
        }

        int linksMax(int layer) {
            return layer == 0 ? 2 * m : m;
        }
    }

    public Nodes(ValueSpace space, Shape shape) {
        this.space = space;
        this.memory = space.memory();
        this.shape = shape;
        this.metric = shape.metric;
        this.dimensions = shape.dimensions;
        this.linksAt = VECTOR_AT + Math.ceilDiv(shape.vectorBytes(), Integer.BYTES) * Integer.BYTES;
    }

    /** Returns an instance that shares the blocks, and receives all further changes. */
    Nodes fork(ValueSpace to) {
        Nodes fork = new Nodes(to, shape);
        fork.pages = pages.clone();
        fork.pageEpochs = pageEpochs.clone();
        fork.size = size;
        fork.bytes = bytes;
        return fork;
    }

    Nodes copy() {
        Nodes copy = new Nodes(space, shape);
        for (int node = 0; node < size; node++) {
            copy.append(copy.copyOf(ref(node), blockBytes(node), blockBytes(node)));
        }
        return copy;
    }

    public Shape shape() {
        return shape;
    }

    public int size() {
        return size;
    }

    public long memoryBytes() {
        return bytes + (long) size * NODE_HEAP_BYTES;
    }

    // -- blocks -----------------------------------------------------------------------------------------------------

    private long ref(int node) {
        return pages[node >>> PAGE_SHIFT][node & PAGE_MASK];
    }

    private long at(int node) {
        return ValueSpace.offset(ref(node));
    }

    private void setRef(int node, long ref) {
        int page = node >>> PAGE_SHIFT;
        if (space.mustCopy(pageEpochs[page]) || (node & PAGE_MASK) == pages[page].length) {
            int length = Math.max(pages[page].length, Math.min(PAGE_MASK + 1, 2 * (node & PAGE_MASK) + 2));
            pages[page] = Arrays.copyOf(pages[page], length);
            pageEpochs[page] = space.epoch();
        }
        pages[page][node & PAGE_MASK] = ref;
    }

    private int append(long ref) {
        if (size >>> PAGE_SHIFT == pages.length) {
            pages = Arrays.copyOf(pages, pages.length + 1);
            pages[pages.length - 1] = new long[0];
            pageEpochs = Arrays.copyOf(pageEpochs, pages.length);
        }
        setRef(size, ref);
        space.heapChanged(NODE_HEAP_BYTES);
        return size++;
    }

    private long allocate(long length) {
        long ref = space.allocate(length);
        bytes += space.capacity(ref);
        return ref;
    }

    private void release(long ref) {
        bytes -= space.capacity(ref);
        space.free(ref);
    }

    private long copyOf(long ref, long kept, long length) {
        long copy = allocate(length);
        MemorySegment.copy(memory, ValueSpace.offset(ref), memory, ValueSpace.offset(copy), kept);
        return copy;
    }

    private void reallocate(int node, long kept, long length) {
        long old = ref(node);
        setRef(node, copyOf(old, kept, length));
        release(old);
    }

    private long atForWrite(int node) {
        if (!space.changeable(ref(node))) {
            reallocate(node, blockBytes(node), blockBytes(node));
        }
        return at(node);
    }

    private int layerAt(int layer) {
        return linksAt + Integer.BYTES * (layer == 0 ? 0 : layer + (layer + 1) * shape.m);
    }

    private long blockBytes(int node) {
        return (long) layerAt(level(node) + 1) + memory.get(INT, at(node) + PAYLOAD_LENGTH_AT);
    }

    private byte[] read(long from, int length) {
        byte[] copy = new byte[length];
        MemorySegment.copy(memory, ValueLayout.JAVA_BYTE, from, copy, 0, length);
        return copy;
    }

    private void write(byte[] from, long to) {
        MemorySegment.copy(from, 0, memory, ValueLayout.JAVA_BYTE, to, from.length);
    }

    // -- nodes ------------------------------------------------------------------------------------------------------

    /** Adds a node without links, and returns its number. */
    public int add(byte[] vector, int level, byte[] payload) {
        long ref = allocate((long) layerAt(level + 1) + payload.length);
        long at = ValueSpace.offset(ref);
        memory.set(INT, at + LEVEL_AT, level);
        memory.set(INT, at + PAYLOAD_LENGTH_AT, payload.length);
        write(vector, at + VECTOR_AT);
        for (int layer = 0; layer <= level; layer++) {
            memory.set(INT, at + layerAt(layer), 0);
        }
        write(payload, at + layerAt(level + 1));
        return append(ref);
    }

    /** Frees a node, and gives its number to the last one. */
    void remove(int node) {
        release(ref(node));
        size--;
        space.heapChanged(-NODE_HEAP_BYTES);
        if (node != size) {
            setRef(node, ref(size));
        }
    }

    /** Frees at most {@code limit} nodes without regard to their links, and returns their number. */
    public int free(int limit) {
        int count = Math.min(limit, size);
        for (int i = 0; i < count; i++) {
            remove(size - 1);
        }
        return count;
    }

    /** As {@link LargeValue#compact}. */
    long compact(long position, Relocator relocator) {
        int node = (int) Math.min(position, size);
        for (; node < size && relocator.hasBudget(); node++) {
            setRef(node, relocator.move(ref(node)));
        }
        return node < size ? node : LargeValue.COMPACTED;
    }

    public int level(int node) {
        return memory.get(INT, at(node) + LEVEL_AT);
    }

    public byte[] vector(int node) {
        return read(at(node) + VECTOR_AT, shape.vectorBytes());
    }

    void vector(int node, byte[] vector) {
        write(vector, atForWrite(node) + VECTOR_AT);
    }

    public byte[] payload(int node) {
        return read(at(node) + layerAt(level(node) + 1), memory.get(INT, at(node) + PAYLOAD_LENGTH_AT));
    }

    /** Returns the first four bytes of the payload. */
    public int payloadInt(int node) {
        return memory.get(INT, at(node) + layerAt(level(node) + 1));
    }

    void payload(int node, byte[] payload) {
        int payloadAt = layerAt(level(node) + 1);
        reallocate(node, payloadAt, (long) payloadAt + payload.length);
        memory.set(INT, at(node) + PAYLOAD_LENGTH_AT, payload.length);
        write(payload, at(node) + payloadAt);
    }

    // -- distances --------------------------------------------------------------------------------------------------

    /** Returns the address of a node's vector, which is valid until the node changes. */
    long vectorAt(int node) {
        return at(node) + VECTOR_AT;
    }

    /** Calls a function with the address of a temporary copy of an encoded vector. */
    public <T> T withVector(byte[] vector, LongFunction<T> function) {
        long ref = space.allocate(vector.length);
        try {
            write(vector, ValueSpace.offset(ref));
            return function.apply(ValueSpace.offset(ref));
        } finally {
            space.free(ref);
        }
    }

    public float distance(long vector, int node) {
        return metric.distance(Kernels.BEST, memory, vector, vectorAt(node), dimensions);
    }

    public float between(int a, int b) {
        return distance(vectorAt(a), b);
    }

    /** Like {@link #between}, for the thread of a snapshot. */
    float betweenOnAnyThread(int a, int b) {
        return metric.distance(Kernels.SCALAR, memory, vectorAt(a), vectorAt(b), dimensions);
    }

    /** Computes the distances of the first {@code count} nodes of a batch. */
    void measure(long vector, Batch batch, int count) {
        for (int i = 0; i < count; i++) {
            batch.vectors[i] = vectorAt(batch.nodes[i]);
        }
        Kernels.BEST.measure(memory, metric, dimensions, vector, batch, count);
    }

    /**
     * Compares a vector with up to {@code limit} nodes, and keeps the {@code most} nearest ones that a filter accepts.
     * Returns the node at which to continue.
     */
    public int scan(long vector, int from, int limit, @Nullable IntPredicate filter, Nearest nearest, int most) {
        int to = Math.min(size(), from + limit);
        Batch batch = new Batch(SCAN_BATCH);
        for (int first = from; first < to; first += SCAN_BATCH) {
            int count = Math.min(SCAN_BATCH, to - first);
            for (int i = 0; i < count; i++) {
                batch.nodes[i] = first + i;
            }
            measure(vector, batch, count);
            for (int i = 0; i < count; i++) {
                long match = batch.match(i);
                if ((nearest.size() < most || match < nearest.top()) && (filter == null || filter.test(first + i))) {
                    nearest.offer(match, most);
                }
            }
        }
        return to;
    }

    // -- links ------------------------------------------------------------------------------------------------------

    int degree(int node, int layer) {
        return memory.get(INT, at(node) + layerAt(layer));
    }

    public int[] links(int node, int layer) {
        int[] links = new int[degree(node, layer)];
        int _ = links(node, layer, links);
        return links;
    }

    /** Copies the links of a node, and returns their number. */
    int links(int node, int layer, int[] into) {
        long at = at(node) + layerAt(layer);
        int count = memory.get(INT, at);
        MemorySegment.copy(memory, INT, at + Integer.BYTES, into, 0, count);
        return count;
    }

    void addLink(int node, int layer, int to) {
        long at = atForWrite(node) + layerAt(layer);
        int count = memory.get(INT, at) + 1;
        memory.set(INT, at, count);
        memory.set(INT, at + (long) count * Integer.BYTES, to);
    }

    boolean hasLink(int node, int layer, int to) {
        return linkAt(at(node) + layerAt(layer), to) != 0;
    }

    void replaceLink(int node, int layer, int from, int to) {
        memory.set(INT, linkAt(atForWrite(node) + layerAt(layer), from), to);
    }

    void removeLink(int node, int layer, int to) {
        long at = atForWrite(node) + layerAt(layer);
        int count = memory.get(INT, at);
        memory.set(INT, linkAt(at, to), memory.get(INT, at + (long) count * Integer.BYTES));
        memory.set(INT, at, count - 1);
    }

    private long linkAt(long layer, int to) {
        for (long at = layer + (long) memory.get(INT, layer) * Integer.BYTES; at > layer; at -= Integer.BYTES) {
            if (memory.get(INT, at) == to) {
                return at;
            }
        }
        return 0;
    }
}
