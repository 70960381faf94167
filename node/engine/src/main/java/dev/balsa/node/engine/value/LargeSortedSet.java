package dev.balsa.node.engine.value;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/*
 *     HashTable     member -> element        ZSCORE, ZADD: membership and score
 *     CountedTree   (score, member) order    ranks and ranges
 *          \   /
 *        element    | name length | name | score: 8 bytes |        one blob, shared by both
 *
 * A member of 16 bytes takes 32 bytes for its element, 14 to 20 in the tree and 12 to 15 in the table.
 */

/** A sorted set that outgrew the listpack encoding. */
public final class LargeSortedSet extends TableValue {
    private static final int SCORE_BYTES = 8;
    private static final ValueLayout.OfDouble DOUBLE = ValueLayout.JAVA_DOUBLE_UNALIGNED;

    private final Elements elements;
    private final MemorySegment memory;

    public LargeSortedSet(ValueSpace space) {
        this(space, 0, 0);
    }

    public LargeSortedSet(ValueSpace space, long tableRoot, long treeRoot) {
        super(space, tableRoot, treeRoot);
        elements = table.elements();
        memory = elements.memory();
    }

    public Elements elements() {
        return elements;
    }

    /** Returns the element of a member, or 0, and records the position for a subsequent change. */
    public long find(byte[] name, int offset, int length) {
        return table.find(name, offset, length);
    }

    @Override
    public double score(long ref) {
        return memory.get(DOUBLE, elements.restOffset(ref));
    }

    /** Adds a member that {@link #find} did not find. */
    public void insert(byte[] name, int offset, int length, double score) {
        long ref = elements.create(blobs, name, offset, length, SCORE_BYTES);
        memory.set(DOUBLE, elements.restOffset(ref), score);
        table.insert(ref);
        tree.insert(score, ref);
    }

    /** Changes the score of the member found. */
    public void setScore(long ref, double score) {
        double before = score(ref);
        long to = ref;
        if (!space.changeable(ref)) {
            to = elements.create(blobs, elements.nameOffset(ref), elements.nameLength(ref), SCORE_BYTES);
            table.replace(to);
        }
        memory.set(DOUBLE, elements.restOffset(to), score);
        tree.replace(before, ref, score, to);
        if (to != ref) {
            blobs.free(ref);
        }
    }

    /** Removes the member found. */
    public void remove(long ref) {
        tree.remove(score(ref), ref);
        table.remove();
        blobs.free(ref);
    }

    /** The rank of a member; the lowest score has rank 0. */
    public int rank(long ref) {
        return tree.rank(score(ref), ref);
    }

    @Override
    protected LargeSortedSet fork(ValueSpace to) {
        return new LargeSortedSet(to, table.root(), tree.root());
    }

    @Override
    public LargeSortedSet copy() {
        LargeSortedSet copy = new LargeSortedSet(space.whole());
        byte[] name = new byte[64];
        CountedTree.Cursor cursor = new CountedTree.Cursor();
        for (int rank = 0; rank < tree.size(); rank++) {
            step(cursor, rank);
            int length = elements.nameLength(cursor.ref());
            if (name.length < length) {
                name = new byte[length];
            }
            MemorySegment.copy(memory, ValueLayout.JAVA_BYTE, elements.nameOffset(cursor.ref()), name, 0, length);
            copy.find(name, 0, length);
            copy.insert(name, 0, length, cursor.score());
        }
        return copy;
    }

    /** Moves the cursor to {@code rank}; unless that is 0, the cursor must be at the previous rank. */
    private void step(CountedTree.Cursor cursor, int rank) {
        if (rank == 0) {
            cursor.seek(tree, 0);
        } else {
            cursor.next();
        }
    }

    @Override
    public void content(Content content) {
        CountedTree.Cursor cursor = new CountedTree.Cursor();
        for (int rank = 0; rank < tree.size(); rank++) {
            step(cursor, rank);
            content.bytes(memory, elements.nameOffset(cursor.ref()), elements.nameLength(cursor.ref()));
            content.number(Double.doubleToRawLongBits(cursor.score()));
        }
    }
}
