package dev.balsa.node.engine.value;

import static dev.balsa.node.engine.value.TableNodes.ENTRY_BYTES;
import static dev.balsa.node.engine.value.TableNodes.addToCount;
import static dev.balsa.node.engine.value.TableNodes.capacity;
import static dev.balsa.node.engine.value.TableNodes.count;
import static dev.balsa.node.engine.value.TableNodes.depth;
import static dev.balsa.node.engine.value.TableNodes.entry;
import static dev.balsa.node.engine.value.TableNodes.hash;
import static dev.balsa.node.engine.value.TableNodes.home;
import static dev.balsa.node.engine.value.TableNodes.isDirectory;
import static dev.balsa.node.engine.value.TableNodes.leaf;
import static dev.balsa.node.engine.value.TableNodes.length;
import static dev.balsa.node.engine.value.TableNodes.place;
import static dev.balsa.node.engine.value.TableNodes.range;
import static dev.balsa.node.engine.value.TableNodes.rangeEnd;
import static dev.balsa.node.engine.value.TableNodes.rangeStart;
import static dev.balsa.node.engine.value.TableNodes.setEntry;
import static dev.balsa.node.engine.value.TableNodes.shape;
import static dev.balsa.node.engine.value.TableNodes.word;

import dev.balsa.node.engine.memory.OutOfSpaceException;
import dev.balsa.node.engine.memory.Refs;
import dev.balsa.node.engine.memory.Relocator;
import dev.balsa.node.engine.memory.Slabs;
import java.lang.foreign.MemorySegment;
import java.util.function.LongConsumer;
import java.util.function.LongUnaryOperator;

/*
 * The problem: find a name among millions with as few cache misses as possible; visit names in an order that depends
 * only on the names, with a cursor that survives growth; grow without a pause; and make a snapshot cost only as much as
 * is written while it is open.
 *
 *     root    0                     an empty table
 *             leaf                  up to about 1,024 entries
 *             directory -> leaves   2^depth places, by the hash's highest bits
 *
 * A leaf is an open-addressing table whose home position increases with the hash, so that linear probing keeps all
 * entries sorted by (hash, name) (ordered hash tables, Amble and Knuth 1974; Celis' Robin Hood order is the same here).
 * Because an entry holds its hash, growing, splitting and shifting never read a name, and names are almost only
 * compared on a hit: one cache miss for the leaf, one for the blob. TableNodes has the layout.
 *
 *     find     ~3 probes in one or two cache lines; stops early at a greater hash
 *     insert   shifts up to the next gap, about ten entries at a load of 0.8
 *     remove   shifts back, no tombstones
 *     grow     from a load of 0.8 to one of 2/3, a sequential copy. A full leaf is split by the next bit of the hash
 *              (extendible hashing, Fagin 1979). No step takes longer than copying a leaf or the directory.
 *     memory   9 bytes / load: 12 to 15 per entry
 *
 * A position is the lowest hash not yet visited, so it has the same meaning in every table with the same names.
 *
 * Snapshots: a node that a view needs is copied before the first write (path copying), so a view keeps only the root.
 */

/**
 * References to blobs, indexed by the hash of their names: the keys of one slot, or the elements of a large value. The
 * table is entirely in its space. An instance is a handle, and its owner must store {@link #root} after each change.
 * Owned by one thread.
 */
public class ExtendibleTable {
    /** The position after all hashes. */
    public static final long END = 1L << Integer.SIZE;

    private static final int LEAF_MAX = 1024;
    /** A leaf of at most this length is not shrunk. */
    private static final int SHORT_LENGTH = 16;

    final BlobSpace space;
    private final MemorySegment memory;
    private final Names names;
    private long root;

    // The position set by locate(), for the subsequent change.
    private long atHash;
    private long atLeaf;
    private int atIndex;

    /** Access to the names by which blobs are looked up. */
    public interface Names {
        /** True if the name of the blob at byte offset {@code at} equals {@code name[offset, offset + length)}. */
        boolean nameEquals(long at, byte[] name, int offset, int length);

        /** Compares the blob's name with a name, byte by byte, unsigned, shorter first. */
        int compareName(long at, byte[] name, int offset, int length);

        /** A copy of the blob's name. */
        byte[] name(long at);
    }

    public ExtendibleTable(BlobSpace space, Names names, long root) {
        this.space = space;
        this.names = names;
        this.root = root;
        memory = space.memory();
    }

    public final long root() {
        return root;
    }

    /** Makes this the handle of another table in the same space. */
    public final void open(long otherRoot) {
        root = otherRoot;
    }

    public final long size() {
        return size(memory, root);
    }

    public static int size(MemorySegment memory, long root) {
        return root == 0 ? 0 : count(memory, root);
    }

    final TableCursor cursor(long from, long to) {
        return new TableCursor(memory, root, from, to);
    }

    // -- find and change ----------------------------------------------------------------------------------------

    /**
     * Returns the reference of a name, or 0, and records the position for {@link #replace}, {@link #insert} and
     * {@link #remove}.
     */
    public final long locate(int hash, byte[] name, int offset, int length) {
        long wanted = Integer.toUnsignedLong(hash);
        atHash = wanted;
        if (root == 0) {
            return 0;
        }
        long leaf = root;
        long shape = shape(memory, leaf);
        if (isDirectory(shape)) {
            leaf = Refs.get(memory, place(root, depth(shape), wanted));
            shape = shape(memory, leaf);
        }
        atLeaf = leaf;
        int i = TableNodes.seek(memory, leaf, shape, wanted);
        for (int end = length(shape); i < end; i++) {
            long word = word(memory, entry(leaf, i));
            if (word == 0 || hash(word) > wanted) {
                break;
            }
            long ref = Refs.get(memory, entry(leaf, i));
            if (names.nameEquals(Slabs.offset(ref), name, offset, length)) {
                atIndex = i;
                return ref;
            }
            if (names.compareName(Slabs.offset(ref), name, offset, length) > 0) {
                break;
            }
        }
        atIndex = i;
        return 0;
    }

    /** Replaces the located blob with one of the same name. The caller frees the old blob. */
    public final void replace(long ref) {
        makeWritable();
        editingEntries(1);
        Refs.set(memory, entry(atLeaf, atIndex), ref);
    }

    /** Adds a blob where {@link #locate} did not find its name. */
    public final void insert(long ref) {
        if (root == 0) {
            root = rebuilt(0, 0, 0);
            atLeaf = root;
            atIndex = 0;
        }
        makeWritable();
        long shape = shape(memory, atLeaf);
        int gap = nextGap(shape);
        if (gap == length(shape) || (capacity(shape) > 0 && (count(memory, atLeaf) + 1) * 5L > capacity(shape) * 4L)) {
            grow(depth(shape));
            byte[] name = names.name(Slabs.offset(ref));
            long _ = locate((int) atHash, name, 0, name.length);
            gap = nextGap(shape(memory, atLeaf));
        }
        editingEntries(gap - atIndex + 1);
        shift(atIndex, atIndex + 1, gap - atIndex);
        setEntry(memory, entry(atLeaf, atIndex), atHash, ref);
        addToCount(space, atLeaf, 1);
        if (atLeaf != root) {
            addToCount(space, root, 1);
        }
    }

    /** Removes the located entry. The caller frees its blob. */
    public final void remove() {
        makeWritable();
        long shape = shape(memory, atLeaf);
        int after = atIndex + 1;
        for (; after < length(shape); after++) {
            long word = word(memory, entry(atLeaf, after));
            if (word == 0 || home(shape, hash(word)) == after) {
                break;
            }
        }
        editingEntries(after - atIndex);
        shift(atIndex + 1, atIndex, after - atIndex - 1);
        setEntry(memory, entry(atLeaf, after - 1), 0, 0);
        int inLeaf = addToCount(space, atLeaf, -1);
        int inTable = atLeaf == root ? inLeaf : addToCount(space, root, -1);
        try {
            if (inTable == 0 || (atLeaf != root && inTable <= LEAF_MAX / 4)) {
                collapse(inTable);
            } else if (length(shape) > SHORT_LENGTH && inLeaf * 4 < length(shape)) {
                resizeLeaf(depth(shape));
            }
        } catch (OutOfSpaceException _) {
            // Shrinking is optional, and the next removal tries again.
        }
    }

    private int nextGap(long shape) {
        int gap = atIndex;
        while (gap < length(shape) && word(memory, entry(atLeaf, gap)) != 0) {
            gap++;
        }
        return gap;
    }

    /** Announces a change of the entries from the located one on. */
    private void editingEntries(int entries) {
        space.editing(atLeaf, entry(atLeaf, atIndex), entries * ENTRY_BYTES);
    }

    private void shift(int from, int to, int entries) {
        if (entries > 0) {
            MemorySegment.copy(memory, entry(atLeaf, from), memory, entry(atLeaf, to), (long) entries * ENTRY_BYTES);
        }
    }

    /** Copies the nodes on the path to the located position that a view needs. */
    private void makeWritable() {
        if (atLeaf != root) {
            root = editable(root);
        }
        setLeaf(editable(atLeaf));
    }

    private long editable(long node) {
        return space.isEditable(node) ? node : space.reallocate(node, space.capacity(node));
    }

    /** Links a leaf in the place of the located one. */
    private void setLeaf(long leaf) {
        if (atLeaf == root) {
            root = leaf;
        } else if (atLeaf != leaf) {
            link(leaf, atHash);
        }
        atLeaf = leaf;
    }

    /** Enters the leaf that covers a hash into all of its places in the directory. */
    private void link(long leaf, long hash) {
        int leafDepth = depth(shape(memory, leaf));
        int depth = depth(shape(memory, root));
        for (long at = rangeStart(leafDepth, hash); at < rangeEnd(leafDepth, hash); at += range(depth)) {
            space.editing(root, place(root, depth, at), Refs.BYTES);
            Refs.set(memory, place(root, depth, at), leaf);
        }
    }

    // -- growing and shrinking ----------------------------------------------------------------------------------

    private void grow(int depth) {
        int count = count(memory, atLeaf);
        boolean deepest = depth == depth(shape(memory, root));
        // The directory has at most one place per sixteenth of a leaf, even if many hashes share a long prefix.
        if (count < LEAF_MAX || (deepest && (LEAF_MAX / 8L) << depth > size())) {
            resizeLeaf(depth);
            return;
        }
        if (deepest) {
            deepen(depth + 1);
        }
        long start = rangeStart(depth, atHash);
        long middle = start + range(depth + 1);
        long low = rebuilt(depth + 1, start, count);
        long high = rebuilt(depth + 1, middle, count);
        link(low, start);
        link(high, middle);
        space.free(atLeaf);
    }

    /** Creates the directory, or doubles it. */
    private void deepen(int depth) {
        long directory = TableNodes.newDirectory(space, depth, count(memory, root));
        for (long hash = 0; hash < END; hash += range(depth)) {
            Refs.set(memory, place(directory, depth, hash), leaf(memory, root, hash));
        }
        if (root != atLeaf) {
            space.free(root);
        }
        root = directory;
    }

    private void resizeLeaf(int depth) {
        long old = atLeaf;
        setLeaf(rebuilt(depth, atHash, count(memory, old)));
        space.free(old);
    }

    /** Replaces all nodes with one leaf, or with none. */
    private void collapse(int count) {
        long leaf = count == 0 ? 0 : rebuilt(0, 0, count);
        long hash = 0;
        while (hash < END) {
            hash = freeLeaf(hash);
        }
        root = leaf;
    }

    /** Builds the leaf of this depth that covers a hash, from at most {@code most} entries of the table. */
    private long rebuilt(int depth, long hash, int most) {
        long[] hashes = new long[most];
        long[] refs = new long[most];
        int count = 0;
        for (TableCursor at = cursor(rangeStart(depth, hash), rangeEnd(depth, hash)); at.next(); count++) {
            hashes[count] = at.hash();
            refs[count] = at.ref();
        }
        return TableNodes.newLeaf(space, depth, hashes, refs, count);
    }

    // -- incremental work ---------------------------------------------------------------------------------------

    /**
     * Frees the leaf at a position, and passes its blobs on. Start at 0, and continue with each result until the root
     * is 0. No other method may be called meanwhile.
     */
    public final long freeLeaf(long position, LongConsumer blobs) {
        for (TableCursor at = cursor(position, endOfLeaf(position)); at.next(); ) {
            blobs.accept(at.ref());
        }
        return freeLeaf(position);
    }

    private long freeLeaf(long position) {
        long end = endOfLeaf(position);
        long leaf = leaf(memory, root, position);
        if (leaf != root) {
            space.free(leaf);
        }
        if (end == END) {
            space.free(root);
            root = 0;
        }
        return end;
    }

    private long endOfLeaf(long hash) {
        return rangeEnd(depth(shape(memory, leaf(memory, root, hash))), hash);
    }

    /**
     * Relocates nodes and blobs from a position on, within the budget. Returns the next position, or {@link #END}.
     *
     * @param blobs relocates a blob, and returns its reference
     */
    public final long compact(long position, Relocator relocator, LongUnaryOperator blobs) {
        if (root == 0) {
            return END;
        }
        if (isDirectory(shape(memory, root))) {
            root = relocator.move(root);
        }
        atHash = position;
        do {
            atLeaf = leaf(memory, root, atHash);
            setLeaf(relocator.move(atLeaf));
            long end = endOfLeaf(atHash);
            for (TableCursor at = cursor(atHash, end); at.next(); atHash = at.hash()) {
                if (at.hash() != atHash && !relocator.hasBudget()) {
                    return at.hash();
                }
                at.replace(blobs.applyAsLong(at.ref()));
            }
            atHash = end;
        } while (atHash < END && relocator.hasBudget());
        return atHash;
    }
}
