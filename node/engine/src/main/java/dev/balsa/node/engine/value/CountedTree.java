package dev.balsa.node.engine.value;

import dev.balsa.node.engine.memory.Relocator;
import java.util.Objects;
import java.util.function.IntPredicate;
import java.util.function.LongToIntFunction;
import org.jspecify.annotations.Nullable;

/*
 * The problem: order members by score (ties by name), and find the rank of a member and the n-th member from either
 * end, with few cache misses. A snapshot must cost only as much as is written while it is open.
 *
 *     inner   scores [ 1.0 | 7.5 | 9.0 ]        a copy of the first member below each child
 *             refs   [  a  |  k  |  q  ]
 *             sizes  [ 200 | 256 | 131 ]        members below each child: a rank is a sum along the path
 *             children  .     .     .
 *                       |
 *     leaf    scores [ 1.0 | 1.0 | 1.5 ... ]    up to 256 members, 13 bytes each
 *             refs   [  a  |  c  |  b  ... ]    the elements' blobs, which hold the names
 *
 * The structure is a B+tree with counts in its inner nodes (order-statistic tree, Knuth vol. 3, 6.2.3). A node is
 * searched by binary search over its scores; names are read only if scores are equal. The parent's copy of
 * each child's first member is refreshed after every change below it, so it never refers to a freed blob.
 *
 *     insert, remove, rank, select    O(log n): 3 levels for a million members, plus moving half a leaf
 *     range of m                      O(log n + m): leaves are read in turn, each found by its rank
 *     memory                          14 bytes / fill: 14 when filled in order (a split at either end of the tree
 *                                     leaves the full leaf full), 20 when filled at random
 *
 * A leaf that falls below a quarter is merged with a neighbour if the result is at most three quarters full. Nodes are
 * therefore never empty, and no sequence of removals and insertions causes a split or merge at every step.
 *
 * Each node is a blob (TreeNodes). While a view is open, the path from the root is copied before the first change (see
 * ValueSpace). Only the search by name among different scores depends on the node boundaries.
 */

/**
 * Element references ordered by (score, name). The caller owns the elements. An instance is a handle, and its owner
 * must store {@link #root} after each change. Owned by one thread.
 */
public final class CountedTree {
    private final BlobSpace space;
    private final Elements elements;
    private final TreeNodes nodes;
    private long root;
    private int freedMembers;

    /** @param root 0 for an empty tree */
    public CountedTree(ValueSpace space, long root) {
        this(space, space, root);
    }

    CountedTree(BlobSpace space, ValueSpace shared, long root) {
        this.space = space;
        this.root = root;
        elements = shared.elements();
        nodes = shared.treeNodes();
    }

    public long root() {
        return root;
    }

    public int size() {
        return root == 0 ? 0 : nodes.treeSize(root);
    }

    /** Bytes of the nodes. Visits only the inner ones, because all leaves below them have one size. */
    public long usedBytes() {
        return root == 0 ? 0 : usedBytes(root);
    }

    private long usedBytes(long node) {
        long bytes = space.capacity(node);
        if (nodes.isLeaf(node)) {
            return bytes;
        }
        if (nodes.isLeaf(nodes.child(node, 0))) {
            return bytes + nodes.count(node) * space.capacity(nodes.child(node, 0));
        }
        for (int i = 0; i < nodes.count(node); i++) {
            bytes += usedBytes(nodes.child(node, i));
        }
        return bytes;
    }

    // -- change -------------------------------------------------------------------------------------------------

    /** Adds a member that is not in the tree. */
    public void insert(double score, long ref) {
        int size = size() + 1;
        root = nodes.rootWithRoom(space, root);
        long right = insert(root, score, ref, true, true);
        if (right != 0) {
            long top = nodes.create(space, false);
            nodes.open(top, 0);
            nodes.setChild(top, 0, root, nodes.members(root));
            nodes.open(top, 1);
            nodes.setChild(top, 1, right, nodes.members(right));
            root = top;
        }
        nodes.setTreeSize(root, size);
    }

    /** Removes the member with this score whose element is {@code ref}. */
    public void remove(double score, long ref) {
        if (root == 0) {
            throw new IllegalStateException("The tree is empty");
        }
        int size = size() - 1;
        root = space.writable(root);
        remove(root, score, ref);
        while (!nodes.isLeaf(root) && nodes.count(root) == 1) {
            long only = writableChild(root, 0);
            space.free(root);
            root = only;
        }
        nodes.setTreeSize(root, size);
        if (size == 0) {
            space.free(root);
            root = 0;
        }
    }

    /** Gives the member of element {@code old} a new score and the element {@code ref}, which has the same name. */
    public void replace(double oldScore, long old, double score, long ref) {
        root = space.writable(root);
        if (!replaced(root, oldScore, old, score, ref)) {
            remove(oldScore, old);
            insert(score, ref);
        }
    }

    /** Inserts below a writable node; returns the new right sibling if the node was split, otherwise 0. */
    private long insert(long node, double score, long ref, boolean first, boolean last) {
        int at = nodes.notAfter(node, score, ref);
        if (nodes.isLeaf(node)) {
            return add(node, at, score, ref, first, last);
        }
        int i = Math.max(at - 1, 0);
        long child = writableChild(node, i);
        long right = insert(child, score, ref, first && i == 0, last && i == nodes.count(node) - 1);
        int moved = right == 0 ? 0 : nodes.members(right);
        nodes.setChild(node, i, child, nodes.size(node, i) + 1 - moved);
        if (right == 0) {
            return 0;
        }
        long half = add(node, i + 1, score, ref, first, last);
        // The new entry is in either half.
        if (half != 0 && nodes.count(node) <= i + 1) {
            nodes.setChild(half, i + 1 - nodes.count(node), right, moved);
        } else {
            nodes.setChild(node, i + 1, right, moved);
        }
        return half;
    }

    /** Adds an entry, first splitting the node if it is full; returns the right half or 0. */
    private long add(long node, int at, double score, long ref, boolean first, boolean last) {
        long right = 0;
        long into = node;
        int place = at;
        int count = nodes.count(node);
        if (count == nodes.max(node)) {
            int keep = last && at == count ? count : first && at == 0 ? 0 : count / 2;
            right = nodes.create(space, nodes.isLeaf(node));
            nodes.append(right, node, keep);
            nodes.setCount(node, keep);
            if (at > keep || keep == count) {
                into = right;
                place = at - keep;
            }
        }
        nodes.open(into, place);
        nodes.setMember(into, place, score, ref);
        return right;
    }

    private void remove(long node, double score, long ref) {
        int at = nodes.notAfter(node, score, ref) - 1;
        if (nodes.isLeaf(node)) {
            if (at < 0 || nodes.ref(node, at) != ref) {
                throw new IllegalStateException("No member has score " + score + " and element " + ref);
            }
            nodes.remove(node, at);
            return;
        }
        int i = Math.max(at, 0);
        long child = writableChild(node, i);
        remove(child, score, ref);
        if (nodes.count(child) == 0) {
            space.free(child);
            nodes.remove(node, i);
            return;
        }
        nodes.setChild(node, i, child, nodes.size(node, i) - 1);
        if (nodes.count(child) < nodes.max(child) / 4 && nodes.count(node) > 1) {
            join(node, i + 1 < nodes.count(node) ? i : i - 1);
        }
    }

    /** Merges the children {@code i} and {@code i + 1} if the result is at most three quarters full. */
    private void join(long node, int i) {
        long right = nodes.child(node, i + 1);
        if (nodes.count(nodes.child(node, i)) + nodes.count(right) <= nodes.max(right) / 4 * 3) {
            long left = writableChild(node, i);
            nodes.append(left, right, 0);
            nodes.setChild(node, i, left, nodes.size(node, i) + nodes.size(node, i + 1));
            nodes.remove(node, i + 1);
            space.free(right);
        }
    }

    /** Updates score and element in place; false if the member has to move. */
    private boolean replaced(long node, double oldScore, long old, double score, long ref) {
        int at = Math.max(nodes.notAfter(node, oldScore, old) - 1, 0);
        if (!nodes.isLeaf(node)) {
            long child = writableChild(node, at);
            if (!replaced(child, oldScore, old, score, ref)) {
                return false;
            }
            nodes.setChild(node, at, child, nodes.size(node, at));
            return true;
        }
        boolean stays = nodes.ref(node, at) == old
                && (score == oldScore
                        || (at > 0
                                && at < nodes.count(node) - 1
                                && nodes.score(node, at - 1) < score
                                && score < nodes.score(node, at + 1)));
        if (stays) {
            nodes.setMember(node, at, score, ref);
        }
        return stays;
    }

    private long writableChild(long node, int i) {
        long old = nodes.child(node, i);
        long child = space.writable(old);
        if (child != old) {
            nodes.relink(node, i, child);
        }
        return child;
    }

    // -- search -------------------------------------------------------------------------------------------------

    /** The number of members before the one with this score and element. */
    public int rank(double score, long ref) {
        return countWhile(node -> nodes.notAfter(node, score, ref)) - 1;
    }

    /** The element of the member with a rank from 0 to size - 1. */
    long select(int rank) {
        Cursor cursor = new Cursor();
        cursor.seek(this, rank);
        return cursor.ref();
    }

    /** The number of members with a score below {@code score}, or also equal to it if {@code orEqual}. */
    public int countBelow(double score, boolean orEqual) {
        return root == 0 ? 0 : countWhile(node -> nodes.below(node, score, orEqual));
    }

    /** As {@link #countBelow(double, boolean)} by name, for sets whose members all have the same score. */
    public int countBelow(byte[] name, int offset, int length, boolean orEqual) {
        return root == 0
                ? 0
                : countWhile(node ->
                        bisect(nodes.count(node), i -> isBelow(nodes.ref(node, i), name, offset, length, orEqual)));
    }

    /**
     * As {@link #countBelow(byte[], int, int, boolean)}, by a binary search over the ranks. The result depends only on
     * the members, even if different scores leave their names unordered. O(log² n).
     */
    public int bisectRanks(byte[] name, int offset, int length, boolean orEqual) {
        return bisect(size(), rank -> isBelow(select(rank), name, offset, length, orEqual));
    }

    private boolean isBelow(long ref, byte[] name, int offset, int length, boolean orEqual) {
        int order = elements.compareName(ValueSpace.offset(ref), name, offset, length);
        return order < 0 || (orEqual && order == 0);
    }

    private static int bisect(int count, IntPredicate isBelow) {
        int low = 0;
        int high = count;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (isBelow.test(middle)) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** Counts the leading members of the tree, given a function that counts the leading entries of a node. */
    private int countWhile(LongToIntFunction leading) {
        int before = 0;
        long node = root;
        while (!nodes.isLeaf(node)) {
            int i = Math.max(leading.applyAsInt(node) - 1, 0);
            before += nodes.membersBefore(node, i);
            node = nodes.child(node, i);
        }
        return before + leading.applyAsInt(node);
    }

    /** A position in a tree, which must not change while the cursor is in use. Reused; owned by one thread. */
    public static final class Cursor {
        private @Nullable CountedTree tree;
        private TreeNodes nodes = TreeNodes.NONE;
        private long leaf;
        private int count;
        private int at;
        private int rank;

        /** Moves to the member with the given rank (0 to size - 1) of a tree. */
        public void seek(CountedTree in, int toRank) {
            tree = in;
            nodes = in.nodes;
            rank = Objects.checkIndex(toRank, in.size());
            int left = toRank;
            long node = in.root;
            while (!nodes.isLeaf(node)) {
                int i = 0;
                for (int size = nodes.size(node, 0); left >= size; size = nodes.size(node, ++i)) {
                    left -= size;
                }
                node = nodes.child(node, i);
            }
            leaf = node;
            count = nodes.count(node);
            at = left;
        }

        public double score() {
            return nodes.score(leaf, at);
        }

        public long ref() {
            return nodes.ref(leaf, at);
        }

        /** Moves to the next member; false if there is none. */
        public boolean next() {
            return step(1);
        }

        /** Moves to the previous member; false if there is none. */
        public boolean previous() {
            return step(-1);
        }

        private boolean step(int by) {
            if (at + by >= 0 && at + by < count) {
                rank += by;
                at += by;
            } else if (tree != null && rank + by >= 0 && rank + by < tree.size()) {
                seek(tree, rank + by);
            } else {
                return false;
            }
            return true;
        }
    }

    // -- incremental work ---------------------------------------------------------------------------------------

    /** As {@link LargeValue#free}, for the nodes, until the root is 0. */
    public int free(int limit) {
        int work = 0;
        for (int size = size(); work < limit && root != 0; work++) {
            freedMembers += freeLeaf(root, freedMembers, size);
            root = freedMembers == size ? 0 : root;
        }
        return work;
    }

    /** Frees the leaf that begins at a rank, and the nodes that end with it; returns its number of members. */
    private int freeLeaf(long node, int rank, int members) {
        int freed = members;
        if (!nodes.isLeaf(node)) {
            int i = nodes.childWith(node, rank);
            freed = freeLeaf(nodes.child(node, i), rank - nodes.membersBefore(node, i), nodes.size(node, i));
        }
        if (rank + freed == members) {
            space.free(node);
        }
        return freed;
    }

    /** Relocates the nodes on the path to a rank; returns the first rank after its leaf. */
    int compact(int rank, Relocator relocator) {
        root = relocator.move(root);
        long node = root;
        int before = 0;
        while (!nodes.isLeaf(node)) {
            int i = nodes.childWith(node, rank - before);
            before += nodes.membersBefore(node, i);
            nodes.relink(node, i, relocator.move(nodes.child(node, i)));
            node = nodes.child(node, i);
        }
        return before + nodes.count(node);
    }
}
