package dev.balsa.node.search;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/*
 * A copy names each node by an ID, which is a hash of its field, its key and its vector. It is therefore valid for any
 * later state: the nodes that have changed are not found. For the same reason, the graphs may change while it is made.
 *
 *     a chunk:    ID of the field | nodes
 *     a node:     ID | number of layers | for each layer: number of links, their IDs
 */

/** Copies the HNSW graphs of a replica's indexes to chunks of bytes, and back. Owned by the engine thread. */
public final class Graphs {
    /** Restoring a chunk takes less than a millisecond. */
    private static final int CHUNK_BYTES = 16 << 10;

    private final Supplier<List<VectorField>> fields;
    private boolean areHeld;
    private long changes;
    private @Nullable GraphRestoration restoration;

    /** @param fields returns the fields that have a graph now */
    Graphs(Supplier<List<VectorField>> fields) {
        this.fields = fields;
    }

    /** Returns the number of nodes that have been linked or removed so far, apart from those restored. */
    public long changes() {
        return changes;
    }

    void changed(int nodes) {
        changes += nodes;
    }

    /** Returns the number of linked nodes. */
    public long size() {
        return fields.get().stream().mapToLong(VectorField::linked).sum();
    }

    // -- copying ----------------------------------------------------------------------------------------------------

    public Copy copy() {
        return new Copy();
    }

    /** Used once. */
    public final class Copy {
        private final ArrayDeque<VectorField> left = new ArrayDeque<>(fields.get());
        private int from;

        /** Returns the next chunk, or null after the last one. */
        public byte @Nullable [] next() {
            for (; !left.isEmpty(); left.removeFirst(), from = 0) {
                VectorField field = left.getFirst();
                if (fields.get().contains(field) && field.nextLinked(from) >= 0) {
                    return chunkOf(field);
                }
            }
            return null;
        }

        private byte[] chunkOf(VectorField field) {
            ByteBuffer chunk = ByteBuffer.allocate(2 * CHUNK_BYTES).putLong(field.id());
            for (int node; chunk.position() < CHUNK_BYTES && (node = field.nextLinked(from)) >= 0; from = node + 1) {
                int layers = field.nodes().level(node) + 1;
                chunk = withRoom(chunk, 2).putLong(field.idOf(node)).putInt(layers);
                for (int layer = 0; layer < layers; layer++) {
                    int[] links = field.nodes().links(node, layer);
                    chunk = withRoom(chunk, 1 + links.length).putInt(links.length);
                    for (int link : links) {
                        chunk.putLong(field.idOf(link));
                    }
                }
            }
            return Arrays.copyOf(chunk.array(), chunk.position());
        }

        private static ByteBuffer withRoom(ByteBuffer chunk, int longs) {
            return chunk.remaining() >= longs * Long.BYTES
                    ? chunk
                    : ByteBuffer.allocate(2 * chunk.capacity() + longs * Long.BYTES)
                            .put(chunk.flip());
        }
    }

    // -- restoring --------------------------------------------------------------------------------------------------

    /** Links no vectors, and searches them exactly, until a restoration has ended. */
    public void hold() {
        areHeld = true;
    }

    boolean areHeld() {
        return areHeld;
    }

    /**
     * Does a small part of the restoration.
     *
     * @param chunk the next one of a copy, or null after the last one
     * @return false if the call must be repeated
     */
    public boolean restore(byte @Nullable [] chunk) {
        List<VectorField> current = fields.get();
        ByteBuffer nodes = ByteBuffer.wrap(chunk == null ? new byte[Long.BYTES] : chunk);
        long id = nodes.getLong();
        VectorField field = current.stream()
                .filter(each -> chunk != null && each.id() == id)
                .findAny()
                .orElse(null);
        if (restoration != null && !restoration.field().equals(field)) {
            restoration = restoration.end(current.contains(restoration.field())) ? null : restoration;
            return false;
        }
        if (field == null) {
            areHeld &= chunk != null;
            return true;
        }
        restoration = restoration == null ? new GraphRestoration(field) : restoration;
        return restoration.restore(nodes);
    }
}
