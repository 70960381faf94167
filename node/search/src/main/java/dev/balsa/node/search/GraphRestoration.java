package dev.balsa.node.search;

import dev.balsa.node.engine.value.OrderedMap;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Links the vectors of a field as a {@link Graphs.Copy} says. A vector that has lost many of its neighbors is left to
 * the usual linking. The field may change between the steps. Used once.
 */
final class GraphRestoration {
    private static final int NODES_PER_STEP = 256;
    private static final double NEIGHBORS_SHARE_MIN = 0.75;

    private final VectorField field;
    /** Maps the IDs to the numbers that their nodes had when the restoration began. */
    private final OrderedMap numbers;

    private int mapped;
    private int checked;

    GraphRestoration(VectorField field) {
        this.field = field;
        numbers = new OrderedMap(field.space());
    }

    VectorField field() {
        return field;
    }

    private static byte[] key(long id) {
        return ByteBuffer.allocate(Long.BYTES).putLong(id).array();
    }

    /** Returns the number of a node, or -1. */
    private int find(long id) {
        int node = numbers.get(key(id));
        return node != OrderedMap.ABSENT && node < field.nodes().size() && field.idOf(node) == id ? node : -1;
    }

    /** Restores the nodes of a chunk. Returns false if it has only prepared that. */
    boolean restore(ByteBuffer chunk) {
        for (int end = mapped + NODES_PER_STEP; mapped < field.nodes().size(); mapped++) {
            if (mapped == end) {
                return false;
            }
            numbers.put(key(field.idOf(mapped)), mapped);
        }
        while (chunk.hasRemaining()) {
            restoreNode(chunk);
        }
        return true;
    }

    private void restoreNode(ByteBuffer chunk) {
        int node = find(chunk.getLong());
        int[][] neighbors = new int[chunk.getInt()][];
        for (int layer = 0; layer < neighbors.length; layer++) {
            neighbors[layer] = new int[chunk.getInt()];
            Arrays.setAll(neighbors[layer], _ -> find(chunk.getLong()));
        }
        long found = Arrays.stream(neighbors[0]).filter(each -> each >= 0).count();
        if (node >= 0 && found >= NEIGHBORS_SHARE_MIN * neighbors[0].length) {
            field.restore(node, neighbors);
        }
    }

    /**
     * Does a small part of the final work, and returns true if none is left.
     *
     * @param isUsed false if the index has been dropped
     */
    boolean end(boolean isUsed) {
        int node;
        for (int i = 0; isUsed && (node = field.nextLinked(checked)) >= 0; i++) {
            checked = node + 1;
            if (field.unlinkIfSparse(node) || i == NODES_PER_STEP) {
                return false;
            }
        }
        return numbers.free(NODES_PER_STEP) == 0;
    }
}
