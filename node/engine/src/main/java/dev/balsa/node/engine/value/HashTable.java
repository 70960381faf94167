package dev.balsa.node.engine.value;

import java.util.function.LongConsumer;
import java.util.function.LongPredicate;

/**
 * The {@link Elements} of a large set, hash or sorted set by name. Their order (hash, then name) and every random pick
 * depend only on the elements, not on the history of changes. The caller allocates and frees the elements, except in
 * {@link #free}. Owned by one thread.
 */
public final class HashTable extends ExtendibleTable {
    /** The number of bucket positions from which {@link #random} draws; few buckets have more elements. */
    private static final int BUCKET_PLACES = 24;

    private final Elements elements;
    private long freedUpTo;

    /** @param root 0 for an empty table */
    public HashTable(ValueSpace space, long root) {
        this(space, space.elements(), root);
    }

    HashTable(BlobSpace space, Elements elements, long root) {
        super(space, elements, root);
        this.elements = elements;
    }

    public Elements elements() {
        return elements;
    }

    /** Returns the element with this name, or 0, and records the position for a subsequent change. */
    public long find(byte[] name, int offset, int length) {
        return locate(ByteHash.of(name, offset, length), name, offset, length);
    }

    // -- order --------------------------------------------------------------------------------------------------

    /** Visits all elements in order; the table must not change meanwhile. */
    public void forEach(LongConsumer visitor) {
        for (TableCursor at = cursor(0, END); at.next(); ) {
            visitor.accept(at.ref());
        }
    }

    /**
     * Visits elements starting at {@code cursor} until at least {@code count} were visited; elements with the same hash
     * are visited together. Every element that exists throughout a full scan from 0 to 0 is visited at least once,
     * regardless of concurrent writes.
     *
     * @return the next cursor, or 0 at the end
     */
    public long scan(long cursor, int count, LongConsumer visitor) {
        int visited = 0;
        long last = -1;
        for (TableCursor at = cursor(cursor & (END - 1), END); at.next(); visited++) {
            if (visited >= count && at.hash() != last) {
                return at.hash();
            }
            last = at.hash();
            visitor.accept(at.ref());
        }
        return 0;
    }

    /** An element picked uniformly by {@code seed}; the table must not be empty. */
    public long random(long seed) {
        return random(seed, size(), _ -> true);
    }

    /**
     * As {@link #random(long)}, among the {@code size} (at least one) elements that {@code taken} accepts. The pick
     * depends only on the seed and the elements, not on the leaf layout, so a restored replica picks the same element.
     * It uses rejection sampling: the hash range is divided into buckets of 4 to 8 elements on average, and a bucket
     * and a position in it are drawn until the position holds an element.
     */
    public long random(long seed, long size, LongPredicate taken) {
        SplitMix64 random = new SplitMix64(seed);
        if (size <= BUCKET_PLACES) {
            return inBucket(0, END, (int) random.below(size), taken);
        }
        int bits = 61 - Long.numberOfLeadingZeros(size);
        while (true) {
            long drawn = random.next();
            long width = 1L << (32 - bits);
            long from = (drawn >>> (64 - bits)) * width;
            int place = (int) (((drawn & 0xffff_ffffL) * BUCKET_PLACES) >>> 32);
            long found = inBucket(from, from + width, place, taken);
            if (found != 0) {
                return found;
            }
        }
    }

    /**
     * The element at a position of a bucket, or 0. If a bucket has more elements than positions (hash collisions can be
     * forced), the positions are spread evenly over its elements.
     */
    private long inBucket(long from, long to, int place, LongPredicate taken) {
        int count = 0;
        long found = 0;
        for (TableCursor at = cursor(from, to); at.next(); ) {
            if (taken.test(at.ref()) && count++ == place) {
                found = at.ref();
            }
        }
        if (count <= BUCKET_PLACES) {
            return found;
        }
        TableCursor at = cursor(from, to);
        for (long left = (long) place * count / BUCKET_PLACES; left >= 0 && at.next(); ) {
            left -= taken.test(at.ref()) ? 1 : 0;
        }
        return at.ref();
    }

    // -- memory -------------------------------------------------------------------------------------------------

    /** As {@link LargeValue#free}, for the nodes and the elements, until the root is 0. */
    public int free(int limit) {
        int[] work = {0};
        for (; work[0] < limit && root() != 0; work[0]++) {
            freedUpTo = freeLeaf(freedUpTo, element -> {
                space.free(element);
                work[0]++;
            });
        }
        return work[0];
    }
}
