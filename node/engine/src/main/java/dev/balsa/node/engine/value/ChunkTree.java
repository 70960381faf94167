package dev.balsa.node.engine.value;

import java.util.Arrays;

/*
 * The problem: keep the chunks of a list in order, find one by element index, insert and remove anywhere, and share the
 * structure with a snapshot by path copying.
 *
 *     inner   [ 4,210 | 3,977 | ... ]      counts: elements below each child
 *               |       |
 *     leaf    [ 451 | 449 | 460 | ... ]    counts: elements in each chunk; also the blob that holds the chunk
 *               |                          and the chunk's offset in the blob
 *             chunk
 *
 * The structure is a counted B+tree: it has no keys, and the counts guide the search. A node has at most 64 children,
 * and its arrays grow on demand. A full node is split in half, unless the insertion is at one of its ends: then it
 * stays full, because lists grow at their ends. A node is removed only when it is empty (free-at-empty: Johnson and
 * Shasha, PODS 1989), and the root when it has one child.
 *
 *     seek                O(log n)      two levels hold 4,096 chunks, about 32 MB
 *     next, previous      O(1), O(log n) at the end of a leaf
 *     set                 O(log n)      counts on the path change
 *     insert, remove      O(log n)
 *     memory              20 bytes per chunk in full leaves
 *
 * Snapshots: each node records the epoch of its creation; writable() copies the nodes on the path that a view needs.
 */

/**
 * The index of a list's chunks. It has a cursor, set by {@link #seek} and similar methods; "the chunk" means the one at
 * the cursor. Owned by the engine thread; a view's reader uses only {@link #forEach}, on its own tree.
 */
final class ChunkTree {
    private static final int FANOUT = 64;
    private static final int SMALLEST = 4;
    private static final Node[] NO_CHILDREN = {};
    private static final long[] NO_REFS = {};
    private static final int[] NO_STARTS = {};

    private final ValueSpace space;
    private Node root;
    private long size;
    private long chunks;
    private long coldChunks;
    private long coldBytes;

    // The cursor: node and position on each level, ending at a leaf, and the number of preceding elements.
    private Node[] path = new Node[1];
    private int[] places = new int[1];
    private int depth = 1;
    private long base;

    ChunkTree(ValueSpace space) {
        this.space = space;
        root = new Node(space.epoch(), true, SMALLEST);
        path[0] = root;
        space.heapChanged(root.heapBytes());
    }

    private ChunkTree(ChunkTree from, ValueSpace to) {
        space = to;
        root = from.root;
        size = from.size;
        chunks = from.chunks;
        coldChunks = from.coldChunks;
        coldBytes = from.coldBytes;
        depth = from.depth;
        path = new Node[depth];
        places = new int[depth];
        Arrays.fill(path, root);
    }

    /** Returns a tree that shares this one's nodes and receives all further changes. */
    ChunkTree fork(ValueSpace to) {
        return new ChunkTree(this, to);
    }

    /** Elements in all chunks. */
    long size() {
        return size;
    }

    long chunks() {
        return chunks;
    }

    long coldChunks() {
        return coldChunks;
    }

    long coldBytes() {
        return coldBytes;
    }

    boolean isSingle() {
        return root.isLeaf() && root.used == 1;
    }

    // -- cursor -------------------------------------------------------------------------------------------------

    /** Moves to the chunk that holds the element at an index; returns the element's index within the chunk. */
    int seek(long index) {
        long left = index;
        Node node = root;
        for (int level = 0; ; level++) {
            long[] counts = node.counts;
            int i = 0;
            while (left >= counts[i]) {
                left -= counts[i];
                i++;
            }
            path[level] = node;
            places[level] = i;
            if (node.isLeaf()) {
                break;
            }
            node = node.children[i];
        }
        base = index - left;
        return (int) left;
    }

    void first() {
        Node node = root;
        for (int level = 0; level < depth; level++) {
            path[level] = node;
            places[level] = 0;
            node = node.isLeaf() ? node : node.children[0];
        }
        base = 0;
    }

    void last() {
        Node node = root;
        for (int level = 0; level < depth; level++) {
            path[level] = node;
            places[level] = node.used - 1;
            node = node.isLeaf() ? node : node.children[node.used - 1];
        }
        base = size - count();
    }

    /** Moves to the next chunk; false, without moving, if there is none. */
    boolean next() {
        long after = base + count();
        if (after == size) {
            return false;
        }
        if (places[depth - 1] + 1 < leaf().used) {
            places[depth - 1]++;
            base = after;
        } else {
            seek(after);
        }
        return true;
    }

    /** Moves to the previous chunk; false, without moving, if there is none. */
    boolean previous() {
        if (base == 0) {
            return false;
        }
        if (places[depth - 1] > 0) {
            places[depth - 1]--;
            base -= count();
        } else {
            seek(base - 1);
        }
        return true;
    }

    /** Index of the chunk's first element. */
    long base() {
        return base;
    }

    /** The blob that holds the chunk, or the reference of a {@linkplain ColdParts cold part}. */
    long ref() {
        return leaf().refs[places[depth - 1]];
    }

    /** The offset of the chunk in its blob. */
    int start() {
        return leaf().starts[places[depth - 1]];
    }

    /** Elements in the chunk. */
    int count() {
        return (int) leaf().counts[places[depth - 1]];
    }

    private Node leaf() {
        return path[depth - 1];
    }

    // -- changing -----------------------------------------------------------------------------------------------

    /** Replaces the reference of the chunk's blob or stub with that of its copy. No view may be open. */
    void relocated(long ref) {
        leaf().refs[places[depth - 1]] = ref;
    }

    private void countCold(long ref, int sign) {
        if (ColdParts.isCold(ref)) {
            coldChunks += sign;
            coldBytes += sign * space.coldParts().capacity(ref);
        }
    }

    /** Updates the chunk's location and its element count, which must be positive. The old stub must still exist. */
    void set(long ref, int start, int count) {
        writable();
        Node leaf = leaf();
        int place = places[depth - 1];
        long more = count - leaf.counts[place];
        countCold(leaf.refs[place], -1);
        countCold(ref, 1);
        leaf.refs[place] = ref;
        leaf.starts[place] = start;
        if (more != 0) {
            countsChanged(more);
        }
    }

    /** Inserts a chunk before ({@code after} = 0) or after (1) the chunk, or into an empty tree, and moves to it. */
    void insert(int after, long ref, int start, int count) {
        if (size == 0) {
            first();
        } else if (after == 1) {
            base += count();
            places[depth - 1]++;
        }
        writable();
        splitFull();
        Node leaf = leaf();
        int place = places[depth - 1];
        ensureCapacity(leaf, place);
        leaf.refs[place] = ref;
        leaf.starts[place] = start;
        chunks++;
        countsChanged(count);
    }

    /** Removes the chunk. The cursor becomes invalid, and the caller owns the blob. */
    void remove() {
        writable();
        chunks--;
        countCold(ref(), -1);
        countsChanged(-count());
        int level = depth - 1;
        path[level].closeAt(places[level]);
        while (level > 0 && path[level].used == 0) {
            space.heapChanged(-path[level].heapBytes());
            level--;
            path[level].closeAt(places[level]);
        }
        while (!root.isLeaf() && root.used == 1) {
            space.heapChanged(-root.heapBytes());
            root = root.children[0];
            depth--;
        }
    }

    /** Copies every node on the path that a view still needs. */
    private void writable() {
        for (int level = 0; level < depth; level++) {
            Node node = path[level];
            if (!space.mustCopy(node.epoch)) {
                continue;
            }
            Node copy = new Node(node, space.epoch());
            if (level == 0) {
                root = copy;
            } else {
                path[level - 1].children[places[level - 1]] = copy;
            }
            path[level] = copy;
        }
    }

    private void countsChanged(long more) {
        size += more;
        for (int level = 0; level < depth; level++) {
            path[level].counts[places[level]] += more;
        }
    }

    /** Splits the full nodes of the path, top down, so that one more chunk fits at the cursor. */
    private void splitFull() {
        if (root.used == FANOUT) {
            addLevel();
        }
        for (int level = 1; level < depth; level++) {
            Node node = path[level];
            if (node.used < FANOUT) {
                continue;
            }
            int place = places[level];
            int from = splitPoint(place, node.isLeaf());
            Node right = new Node(space.epoch(), node.isLeaf(), FANOUT);
            node.moveTo(right, from);
            space.heapChanged(right.heapBytes());
            Node parent = path[level - 1];
            int at = places[level - 1];
            ensureCapacity(parent, at + 1);
            parent.children[at + 1] = right;
            parent.counts[at + 1] = right.sum();
            parent.counts[at] -= right.sum();
            if (from != 0 && place >= from) {
                path[level] = right;
                places[level] = place - from;
                places[level - 1] = at + 1;
            }
        }
    }

    /** The split point of a full node: its end if the insertion is there, so that growing lists leave full nodes. */
    private static int splitPoint(int place, boolean leaf) {
        if (leaf) {
            return place == FANOUT ? FANOUT : place == 0 ? 0 : FANOUT / 2;
        }
        return place == FANOUT - 1 ? FANOUT - 1 : place == 0 ? 1 : FANOUT / 2;
    }

    private void addLevel() {
        Node top = new Node(space.epoch(), false, SMALLEST);
        space.heapChanged(top.heapBytes());
        top.used = 1;
        top.children[0] = root;
        top.counts[0] = size;
        root = top;
        depth++;
        Node[] nodes = new Node[Math.max(depth, path.length)];
        int[] positions = new int[nodes.length];
        System.arraycopy(path, 0, nodes, 1, depth - 1);
        System.arraycopy(places, 0, positions, 1, depth - 1);
        nodes[0] = top;
        path = nodes;
        places = positions;
    }

    private void ensureCapacity(Node node, int place) {
        long before = node.heapBytes();
        node.openAt(place);
        space.heapChanged(node.heapBytes() - before);
    }

    // -- whole tree ---------------------------------------------------------------------------------------------

    /** Receives chunks in their order. */
    interface Visitor {
        void visit(long ref, int start, int count);
    }

    /** Visits all chunks. It does not use the cursor, so a view's reader may call it. */
    void forEach(Visitor visitor) {
        visit(root, visitor);
    }

    private static void visit(Node node, Visitor visitor) {
        for (int i = 0; i < node.used; i++) {
            if (node.isLeaf()) {
                visitor.visit(node.refs[i], node.starts[i], (int) node.counts[i]);
            } else {
                visit(node.children[i], visitor);
            }
        }
    }

    /** Estimates the size of all chunks. Of each inner node it reads the two outer children, and one for the rest. */
    long estimateBytes() {
        if (coldChunks > 0) {
            return coldBytes + (chunks - coldChunks) * (coldBytes / coldChunks) + chunks * 2L * Long.BYTES;
        }
        return estimateBytes(root);
    }

    private long estimateBytes(Node node) {
        if (!node.isLeaf() && node.used > 3) {
            return estimateBytes(node.children[0])
                    + estimateBytes(node.children[node.used - 1])
                    + (node.used - 2) * estimateBytes(node.children[node.used / 2]);
        }
        long bytes = 0;
        for (int i = 0; i < node.used; i++) {
            bytes += node.isLeaf() ? space.capacity(node.refs[i]) + 2L * Long.BYTES : estimateBytes(node.children[i]);
        }
        return bytes;
    }

    /** Frees up to {@code limit} blobs from the end, and the nodes that held them; returns the number freed. */
    int free(int limit) {
        int freed = 0;
        while (freed < limit && size > 0) {
            last();
            long ref = ref();
            remove();
            space.freePart(ref);
            freed++;
        }
        return freed;
    }

    /** Releases the nodes of an empty tree. */
    void close() {
        space.heapChanged(-root.heapBytes());
    }

    /** A contiguous run of children, either nodes or chunks. The arrays have equal length and grow on demand. */
    private static final class Node {
        private static final int OBJECT_BYTES = 40;
        private static final int ARRAY_HEADER_BYTES = 16;

        final long epoch;
        int used;
        long[] counts;
        Node[] children;
        long[] refs;
        int[] starts;

        Node(long epoch, boolean leaf, int capacity) {
            this.epoch = epoch;
            counts = new long[capacity];
            children = leaf ? NO_CHILDREN : new Node[capacity];
            refs = leaf ? new long[capacity] : NO_REFS;
            starts = leaf ? new int[capacity] : NO_STARTS;
        }

        Node(Node from, long epoch) {
            this.epoch = epoch;
            used = from.used;
            counts = from.counts.clone();
            children = from.isLeaf() ? NO_CHILDREN : from.children.clone();
            refs = from.isLeaf() ? from.refs.clone() : NO_REFS;
            starts = from.isLeaf() ? from.starts.clone() : NO_STARTS;
        }

        boolean isLeaf() {
            return children.length == 0;
        }

        long heapBytes() {
            int each = Long.BYTES + (isLeaf() ? Long.BYTES + Integer.BYTES : Integer.BYTES);
            long headers = (isLeaf() ? 3L : 2L) * ARRAY_HEADER_BYTES;
            return OBJECT_BYTES + headers + (long) each * counts.length;
        }

        long sum() {
            long sum = 0;
            for (int i = 0; i < used; i++) {
                sum += counts[i];
            }
            return sum;
        }

        /** Opens a gap at a position. */
        void openAt(int place) {
            if (used == counts.length) {
                int capacity = Math.min(FANOUT, used * 2);
                counts = Arrays.copyOf(counts, capacity);
                if (isLeaf()) {
                    refs = Arrays.copyOf(refs, capacity);
                    starts = Arrays.copyOf(starts, capacity);
                } else {
                    children = Arrays.copyOf(children, capacity);
                }
            }
            move(this, place, place + 1, used - place);
            counts[place] = 0;
            used++;
        }

        void closeAt(int place) {
            used--;
            move(this, place + 1, place, used - place);
        }

        /** Moves the children starting at a position to an empty node. */
        void moveTo(Node right, int from) {
            move(right, from, 0, used - from);
            right.used = used - from;
            used = from;
        }

        private void move(Node to, int from, int place, int length) {
            System.arraycopy(counts, from, to.counts, place, length);
            if (isLeaf()) {
                System.arraycopy(refs, from, to.refs, place, length);
                System.arraycopy(starts, from, to.starts, place, length);
            } else {
                System.arraycopy(children, from, to.children, place, length);
            }
        }
    }
}
