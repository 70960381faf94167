package dev.balsa.node.engine;

import dev.balsa.node.engine.memory.Relocator;
import dev.balsa.node.engine.memory.Slabs;

/*
 * The problem: set, change and remove millions of expiry times at the speed of SET, find the earliest one at any time,
 * and process the due ones in bounded batches.
 *
 * The index is a hierarchical timing wheel (Varghese and Lauck, SOSP 1987) with eight levels of 256 buckets. An expiry
 * time whose highest byte that differs from the wheel's time is byte k (counted from the lowest) is stored on level k,
 * in the bucket given by its own byte k:
 *
 *     wheel's time  0x 00 00 01 8f 3a 20 11 07
 *     expiry time   0x 00 00 01 8f 3a 21 00 00     ->  level 2, bucket 0x21
 *
 * When the wheel's time reaches a bucket of level k > 0, its entries cascade to lower levels. A bucket of level 0
 * covers a single millisecond, so its whole list becomes due together. Entries form doubly linked lists; a
 * key's blob and its entry refer to each other. The last entry takes the place of a removed one, so the entries are
 * dense: a random position is a uniform sample, and the memory follows the number of TTLs.
 *
 *     add, remove, move     O(1), no search: unlinking does not need the list's head
 *     advance               skips empty buckets with a bitmap; moves at most `limit` entries per call, so a million
 *                           equal expiry times cause no stall
 *     memory                14 bytes per entry, plus 12 in the blob
 *
 * The expiry times themselves are stored in the blobs. For the statistics, the entry of a hash with field TTLs records
 * whether the key also has its own TTL.
 */

/** An index of key references by expiry time. Owned by the engine thread. */
final class ExpiryIndex {
    /** The size that MEMORY USAGE reports for an entry. Scripts can store it, so it must not follow the layout. */
    static final int ENTRY_BYTES = 12;

    private static final int LEVELS = 8;
    private static final int BUCKETS = 256;
    private static final int DUE = LEVELS * BUCKETS; // the list of due entries
    private static final int SENTINELS = DUE + 1;

    private static final int SAMPLES = 32;
    private static final byte FIELDS = 1;
    private static final byte ONLY_FIELDS = 2;

    private final Blobs blobs;
    private final ExpiryEntries entries;
    private final long[] occupied = new long[DUE / 64];
    private int ofFields;
    private int ofFieldsOnly;
    private int sinking; // the bucket of level > 0 that is being cascaded; 0 = none
    private long wheelMillis;

    ExpiryIndex(Slabs slabs, Blobs blobs) {
        entries = new ExpiryEntries(slabs);
        this.blobs = blobs;
        for (int i = 0; i < SENTINELS; i++) {
            entries.addLast();
            entries.join(i, i);
        }
    }

    int size() {
        return entries.size() - SENTINELS;
    }

    /** Number of hashes with at least one field TTL. */
    int ofFields() {
        return ofFields;
    }

    /** Number of such hashes whose key has no TTL of its own. */
    int ofFieldsOnly() {
        return ofFieldsOnly;
    }

    /** Marks the entry as that of a hash with field TTLs, until it is moved or removed. */
    void mark(int entry, boolean onlyFields) {
        unmark(entry);
        entries.mark(entry, onlyFields ? ONLY_FIELDS : FIELDS);
        ofFields++;
        ofFieldsOnly += onlyFields ? 1 : 0;
    }

    private void unmark(int entry) {
        if (ofFields > 0 && entries.mark(entry) != 0) {
            ofFields--;
            ofFieldsOnly -= entries.mark(entry) == ONLY_FIELDS ? 1 : 0;
            entries.mark(entry, (byte) 0);
        }
    }

    /** A reference with a TTL, picked by {@code seed}; 0 if there is none. */
    long random(long seed) {
        return size() == 0 ? 0 : entries.ref(SENTINELS + (int) Long.remainderUnsigned(seed, size()));
    }

    /**
     * Estimates the mean expiry time of the keys that have their own, from evenly spread samples. If the samples find
     * none of them, the result is the lower bound {@link #nextMillis}.
     */
    long meanMillis() {
        double sum = 0;
        int found = 0;
        for (int i = 0; i < SAMPLES; i++) {
            // Multiples of the golden ratio do not resonate with periodic patterns of TTLs.
            long ref = random(Math.unsignedMultiplyHigh(i * 0x9E3779B97F4A7C15L, size()));
            if (ref != 0) {
                long at = Slabs.offset(ref);
                long own = blobs.hasFieldExpiry(at) ? blobs.ownExpiry(at) : blobs.expireAt(at);
                sum += (double) own;
                found += own == 0 ? 0 : 1;
            }
        }
        return found == 0 ? nextMillis() : Math.round(sum / found);
    }

    long heapBytes() {
        return entries.heapBytes();
    }

    int free(int limit) {
        return entries.free(limit);
    }

    long compact(long position, Relocator relocator) {
        return entries.compact(position, relocator);
    }

    /** Ensures that the next {@link #add} needs no memory. */
    void reserve() {
        entries.reserve();
    }

    /** Updates an entry whose blob was copied. */
    void relink(int entry, long ref) {
        entries.ref(entry, ref);
    }

    /** Adds a blob with a positive expiry time; returns the entry, which must be stored in the blob. */
    int add(long ref, long deadlineMillis) {
        int entry = entries.addLast();
        entries.ref(entry, ref);
        link(bucket(deadlineMillis), entry);
        return entry;
    }

    /** Updates an entry whose key has a new blob or a new expiry time. */
    void move(int entry, long ref, long deadlineMillis) {
        unmark(entry);
        entries.ref(entry, ref);
        unlink(entry);
        link(bucket(deadlineMillis), entry);
    }

    /** Removes an entry. The entry of another key may change, and is updated in its blob. */
    void remove(int entry) {
        unmark(entry);
        unlink(entry);
        int last = entries.size() - 1;
        if (entry != last) {
            entries.ref(entry, entries.ref(last));
            entries.mark(entry, entries.mark(last));
            entries.join(entries.previous(last), entry);
            entries.join(entry, entries.next(last));
            blobs.writeExpiryEntry(Slabs.offset(entries.ref(entry)), entry);
        }
        entries.removeLast();
    }

    /**
     * Returns a key whose expiry time is at most {@code millis}. Returns 0 if there is none, or after {@code limit}
     * entries were moved (in which case {@link #nextMillis} is due).
     */
    long due(long millis, int limit) {
        int left = limit;
        while (entries.next(DUE) == DUE) {
            if (sinking != 0) {
                left = sink(left);
                if (left == 0) {
                    return 0;
                }
                continue;
            }
            int bucket = firstOccupied();
            long start = bucket < 0 ? Long.MAX_VALUE : start(bucket);
            if (start > millis) {
                wheelMillis = Math.max(wheelMillis, millis);
                return 0;
            }
            wheelMillis = Math.max(wheelMillis, start);
            if (bucket < BUCKETS) {
                splice(bucket, DUE);
            } else {
                sinking = bucket;
            }
        }
        return entries.ref(entries.next(DUE));
    }

    /** A lower bound of all expiry times, accurate to the width of its bucket; Long.MAX_VALUE if there are none. */
    long nextMillis() {
        if (entries.next(DUE) != DUE || sinking != 0) {
            return Math.max(wheelMillis, 1);
        }
        int bucket = firstOccupied();
        return bucket < 0 ? Long.MAX_VALUE : Math.max(start(bucket), 1);
    }

    /**
     * Sets the wheel's time back. Only the entries below the highest byte that changes get another bucket, and they
     * all get the same one, so their lists move as a whole.
     */
    void rewind(long millis) {
        if (millis >= wheelMillis) {
            return;
        }
        if (sinking != 0) {
            int _ = sink(Integer.MAX_VALUE);
        }
        long before = wheelMillis;
        wheelMillis = millis;
        int target = bucket(before);
        for (int bucket = 0; bucket < target / BUCKETS * BUCKETS; bucket++) {
            splice(bucket, target);
        }
        for (int entry = entries.next(DUE), next; entry != DUE; entry = next) {
            next = entries.next(entry);
            int bucket = bucket(blobs.expireAt(Slabs.offset(entries.ref(entry))));
            if (bucket != DUE) {
                unlink(entry);
                link(bucket, entry);
            }
        }
    }

    // -- wheel --------------------------------------------------------------------------------------------------

    private int bucket(long deadlineMillis) {
        if (deadlineMillis <= wheelMillis) {
            return DUE;
        }
        int level = (63 - Long.numberOfLeadingZeros(deadlineMillis ^ wheelMillis)) >> 3;
        return level * BUCKETS + (int) ((deadlineMillis >>> (level * 8)) & 0xff);
    }

    /** The first millisecond of a bucket: the wheel's time above its level, its index at its level, zeros below. */
    private long start(int bucket) {
        int level = bucket / BUCKETS;
        long above = level == LEVELS - 1 ? 0 : wheelMillis & (-1L << ((level + 1) * 8));
        return above | ((long) (bucket % BUCKETS) << (level * 8));
    }

    /**
     * All buckets of a lower level come before those of a higher one, so the first bit of the bitmap is the earliest
     * bucket.
     */
    private int firstOccupied() {
        for (int word = 0; word < occupied.length; word++) {
            while (occupied[word] != 0) {
                int bucket = word * 64 + Long.numberOfTrailingZeros(occupied[word]);
                if (entries.next(bucket) != bucket) {
                    return bucket;
                }
                occupied[word] &= occupied[word] - 1; // emptied by remove, which does not know its bucket
            }
        }
        return -1;
    }

    /** Appends all entries of a bucket to another list. */
    private void splice(int bucket, int list) {
        if (entries.next(bucket) != bucket) {
            entries.join(entries.previous(list), entries.next(bucket));
            entries.join(entries.previous(bucket), list);
            entries.join(bucket, bucket);
            markOccupied(list);
        }
    }

    private int sink(int limit) {
        int bucket = sinking;
        int left = limit;
        for (int entry = entries.next(bucket); entry != bucket && left > 0; entry = entries.next(bucket), left--) {
            unlink(entry);
            link(bucket(blobs.expireAt(Slabs.offset(entries.ref(entry)))), entry);
        }
        if (entries.next(bucket) == bucket) {
            sinking = 0;
        }
        return left;
    }

    private void link(int list, int entry) {
        entries.join(entries.previous(list), entry);
        entries.join(entry, list);
        markOccupied(list);
    }

    private void markOccupied(int list) {
        if (list != DUE) {
            occupied[list >> 6] |= 1L << list;
        }
    }

    private void unlink(int entry) {
        entries.join(entries.previous(entry), entries.next(entry));
    }
}
