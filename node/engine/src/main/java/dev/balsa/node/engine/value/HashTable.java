package dev.balsa.node.engine.value;

import java.util.function.IntPredicate;

/**
 * The elements of a large set, hash or sorted set by name: a single-slot {@link SlotTable} over {@link Elements}. Their
 * order (hash, then name) and every random pick depend only on the elements, not on the history of changes. The table
 * owns its arrays; the caller allocates and frees the blobs, except in {@link #freeAll}. Owned by the engine thread; a
 * forked table may be read by a snapshot thread.
 */
public final class HashTable {
    /** The number of bucket positions from which {@link #random} draws; few buckets have more elements. */
    private static final int BUCKET_PLACES = 24;
    private static final int SAMPLE = 16;

    private final ValueSpace space;
    private final Elements elements;
    private final SlotTable table;

    public HashTable(ValueSpace space) {
        this(space, new SlotTable(new Elements(space.memory()), 1), new Elements(space.memory()));
        space.heapChanged(table.usedBytes());
    }

    private HashTable(ValueSpace space, SlotTable table, Elements elements) {
        this.space = space;
        this.table = table;
        this.elements = elements;
    }

    /** Returns a table with the same elements that receives all further changes; a view keeps this one. O(1). */
    public HashTable fork(ValueSpace to) {
        return new HashTable(to, table.fork(), elements);
    }

    public Elements elements() {
        return elements;
    }

    public long size() {
        return table.size();
    }

    // -- find and change ----------------------------------------------------------------------------------------

    /** Returns the element with this name, or 0, and records the position for a subsequent change. */
    public int find(byte[] name, int offset, int length) {
        return table.locate(0, ByteHash.of(name, offset, length), name, offset, length);
    }

    /** Adds an element where {@link #find} found none. */
    public void insert(int ref) {
        long before = table.usedBytes();
        table.insert(ref, space.epoch(), space.isViewOpen());
        space.heapChanged(table.usedBytes() - before);
    }

    /** Replaces the element found with another blob of the same name. The caller frees the old blob. */
    public void replace(int ref) {
        table.replace(ref, space.epoch(), space.isViewOpen());
    }

    /** Removes the element found. The caller frees its blob. */
    public void remove() {
        long before = table.usedBytes();
        table.remove(space.epoch(), space.isViewOpen());
        space.heapChanged(table.usedBytes() - before);
    }

    // -- order --------------------------------------------------------------------------------------------------

    /** Visits all elements in order; the table must not change meanwhile. */
    public void forEach(LeafWalk.Visitor visitor) {
        new LeafWalk(table).next(Integer.MAX_VALUE, visitor);
    }

    /**
     * Visits elements starting at {@code cursor} until at least {@code count} were visited; elements with the same hash
     * are visited together. Every element that exists throughout a full scan from 0 to 0 is visited at least once,
     * regardless of concurrent writes.
     *
     * @return the next cursor, or 0 at the end
     */
    public long scan(long cursor, int count, LeafWalk.Visitor visitor) {
        long hash = cursor & 0xffff_ffffL;
        int visited = 0;
        while (hash < 1L << 32) {
            long[] leaf = table.leaf(0, (int) hash);
            if (leaf == null) {
                return 0;
            }
            long last = -1;
            for (int i = SlotTable.lowerBound(leaf, hash); i < SlotTable.end(leaf); i = SlotTable.following(leaf, i)) {
                long there = SlotTable.hashAt(leaf, i);
                if (visited >= count && there != last) {
                    return there;
                }
                visitor.visit(SlotTable.refAt(leaf, i));
                visited++;
                last = there;
            }
            hash = SlotTable.leafEnd(leaf, (int) hash);
            if (visited >= count && hash < 1L << 32) {
                return hash;
            }
        }
        return 0;
    }

    /** Returns a cursor that is equivalent to a nonzero result of {@link #scan}, and independent of the layout. */
    public long canonicalCursor(long cursor) {
        return Math.max(0, table.nextHash(0, cursor));
    }

    /** An element picked uniformly by {@code seed}; the table must not be empty. */
    public int random(long seed) {
        return random(seed, table.size(), _ -> true);
    }

    /**
     * As {@link #random(long)}, among the {@code size} (at least one) elements that {@code taken} accepts. The pick
     * depends only on the seed and the elements, not on the leaf layout, so a restored replica picks the same element.
     * It uses rejection sampling: the hash range is divided into buckets of 4 to 8 elements on average, and a bucket
     * and a position in it are drawn until the position holds an element.
     */
    public int random(long seed, long size, IntPredicate taken) {
        SplitMix64 random = new SplitMix64(seed);
        if (size <= BUCKET_PLACES) {
            return inBucket(0, 1L << 32, (int) random.below(size), taken);
        }
        int bits = 61 - Long.numberOfLeadingZeros(size);
        while (true) {
            long drawn = random.next();
            long width = 1L << (32 - bits);
            long from = (drawn >>> (64 - bits)) * width;
            int place = (int) (((drawn & 0xffff_ffffL) * BUCKET_PLACES) >>> 32);
            int found = inBucket(from, from + width, place, taken);
            if (found != 0) {
                return found;
            }
        }
    }

    /**
     * The element at a position of a bucket, or 0. If a bucket has more elements than positions (hash collisions can be
     * forced), the positions are spread evenly over its elements.
     */
    private int inBucket(long from, long to, int place, IntPredicate taken) {
        long walked = walkBucket(from, to, place, taken);
        int count = (int) walked;
        if (count > BUCKET_PLACES) {
            walked = walkBucket(from, to, (int) ((long) place * count / BUCKET_PLACES), taken);
        }
        return (int) (walked >>> 32);
    }

    /** Returns the bucket's element count in the low 32 bits, and element {@code wanted} (or 0) in the high 32 bits. */
    private long walkBucket(long from, long to, int wanted, IntPredicate taken) {
        int count = 0;
        int found = 0;
        long hash = from;
        while (hash < to) {
            long[] leaf = table.leaf(0, (int) hash);
            if (leaf == null) {
                break;
            }
            int end = SlotTable.end(leaf);
            int i = SlotTable.lowerBound(leaf, hash);
            for (; i < end && SlotTable.hashAt(leaf, i) < to; i = SlotTable.following(leaf, i)) {
                if (taken.test(SlotTable.refAt(leaf, i)) && count++ == wanted) {
                    found = SlotTable.refAt(leaf, i);
                }
            }
            hash = SlotTable.leafEnd(leaf, (int) hash);
        }
        return (long) found << 32 | count;
    }

    // -- freeing ------------------------------------------------------------------------------------------------

    /**
     * Frees all blobs and the table incrementally; call it with the same {@code walk} until that is done. Returns the
     * amount of work done.
     */
    public int freeAll(LeafWalk walk, int limit) {
        boolean wasDone = walk.isDone();
        int work = walk.next(limit, space::free);
        if (walk.isDone() && !wasDone) {
            space.heapChanged(-table.usedBytes());
        }
        return work;
    }

    /** A walk over this table, for {@link #freeAll} or for visiting it in slices while it does not change. */
    public LeafWalk walk() {
        return new LeafWalk(table);
    }

    /** Estimates the size of all elements from a sample, as Redis does. */
    public long elementBytes() {
        long[] sampled = new long[2];
        long _ = scan(0, SAMPLE, element -> {
            sampled[0]++;
            sampled[1] += space.capacity(element);
        });
        return sampled[0] == 0 ? 0 : sampled[1] * size() / sampled[0];
    }

    /** The size of the table's arrays, excluding the blobs. */
    public long usedBytes() {
        return table.usedBytes();
    }
}
