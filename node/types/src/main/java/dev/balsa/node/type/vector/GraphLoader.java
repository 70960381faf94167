package dev.balsa.node.type.vector;

import dev.balsa.node.engine.module.ModuleInput;
import dev.balsa.node.engine.value.ValueSpace;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;
import java.util.stream.LongStream;

/**
 * Builds the nodes of a graph from a dump, whose links may refer to later nodes by arbitrary IDs. The links wait
 * outside the heap until all nodes are known. Closing frees the nodes unless {@link #link} has succeeded. Used once.
 */
final class GraphLoader implements AutoCloseable {
    private final ModuleInput in;
    private final Nodes nodes;
    private final ValueSpace space;
    /** For each node, a block with its number of links and their IDs, layer by layer. */
    private long[] waiting = new long[16];

    private long[] ids = new long[16];
    private boolean complete;

    GraphLoader(ModuleInput in, Nodes nodes, ValueSpace space) {
        this.in = in;
        this.nodes = nodes;
        this.space = space;
    }

    void add(long id, byte[] vector, long[][] links, byte[] payload) {
        long[] flat = Arrays.stream(links)
                .flatMapToLong(layer -> LongStream.concat(LongStream.of(layer.length), Arrays.stream(layer)))
                .toArray();
        int node = nodes.add(vector, links.length - 1, payload);
        if (node == ids.length) {
            ids = Arrays.copyOf(ids, 2 * node);
            waiting = Arrays.copyOf(waiting, 2 * node);
        }
        ids[node] = id;
        waiting[node] = space.allocate((long) flat.length * Long.BYTES);
        MemorySegment.copy(
                flat, 0, space.memory(), ValueLayout.JAVA_LONG, ValueSpace.offset(waiting[node]), flat.length);
    }

    /** Stores the links in their order. Redis lets a node exceed its maximum; such links are dropped at both ends. */
    void link() throws IOException {
        long[] sorted = Arrays.copyOf(ids, nodes.size());
        Arrays.sort(sorted);
        int[] nodeOfRank = new int[sorted.length];
        for (int node = 0; node < sorted.length; node++) {
            require(node == 0 || sorted[node] != sorted[node - 1], "two elements have the same ID");
            nodeOfRank[Arrays.binarySearch(sorted, ids[node])] = node;
        }
        for (int node = 0; node < sorted.length; node++) {
            for (int layer = 0; layer <= nodes.level(node); layer++) {
                long at = layerAt(node, layer);
                for (int i = 0; i < word(at, 0); i++) {
                    int rank = Arrays.binarySearch(sorted, word(at, 1 + i));
                    require(rank >= 0, "a link leads to no element");
                    link(node, layer, i, nodeOfRank[rank]);
                }
            }
        }
        complete = true;
    }

    private void link(int node, int layer, int position, int to) throws IOException {
        require(to != node && nodes.level(to) >= layer && position(node, layer, to) == position, "an impossible link");
        int back = position(to, layer, node);
        require(back >= 0, "a link is not mutual");
        if (Math.max(position, back) < nodes.shape().linksMax(layer)) {
            nodes.addLink(node, layer, to);
        }
    }

    private int position(int node, int layer, int to) {
        long at = layerAt(node, layer);
        for (int i = 0; i < word(at, 0); i++) {
            if (word(at, 1 + i) == ids[to]) {
                return i;
            }
        }
        return -1;
    }

    private long layerAt(int node, int layer) {
        long at = ValueSpace.offset(waiting[node]);
        for (int below = 0; below < layer; below++) {
            at += (1 + word(at, 0)) * Long.BYTES;
        }
        return at;
    }

    private long word(long at, int index) {
        return space.memory().get(ValueLayout.JAVA_LONG, at + (long) index * Long.BYTES);
    }

    private void require(boolean condition, String problem) throws IOException {
        if (!condition) {
            throw in.problem(problem);
        }
    }

    @Override
    public void close() {
        Arrays.stream(waiting).filter(ref -> ref != 0).forEach(space::free);
        if (!complete) {
            int _ = nodes.free(Integer.MAX_VALUE);
        }
    }
}
