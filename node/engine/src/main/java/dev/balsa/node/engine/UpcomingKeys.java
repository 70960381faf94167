package dev.balsa.node.engine;

import dev.balsa.node.engine.memory.Slabs;
import dev.balsa.node.engine.value.Prefetch;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The keys of the next commands. Their values are {@linkplain Prefetch prefetched} together, and their slots and hashes
 * are computed once, however often the commands look them up.
 *
 * <p>A key is recognized by its place in the array of its command, so that array must not change until {@link #clear}.
 * Owned by the engine thread.
 */
@SuppressWarnings("ReferenceEquality")
public final class UpcomingKeys {
    /** The table is direct-mapped. Keys that are at least 16 bytes apart do not collide within 4 KiB. */
    private static final int PLACES = 256;

    private static final int SPACING_SHIFT = 4;
    private static final long NO_RANGE = -1;
    private static final int LINE_BYTES = 64;
    private static final int PAGE_BYTES = 4096;
    /** The processor's own prefetcher continues a sequential read of a longer blob. */
    private static final int TOUCHED_MAX_BYTES = 1024;

    private final Slabs slabs;
    private final Blobs blobs;
    private final LargeValues large;
    private final MemorySegment memory;
    private final Prefetch prefetch;
    private final long[] ranges = new long[PLACES];
    private final long[] positions = new long[PLACES];
    private final long[] refs = new long[Prefetch.KEYS_MAX];
    /** Receives the results of the reads, so that the compiler cannot eliminate them. */
    private final int[] touched = new int[Prefetch.KEYS_MAX];

    private byte @Nullable [] array;
    /** The positions of the keys that wait for {@link #prefetch}, and their table. */
    private final long[] waiting = new long[Prefetch.KEYS_MAX];

    private @Nullable SlotTable waitingIn;
    private int size;

    UpcomingKeys(Slabs slabs, Blobs blobs, LargeValues large) {
        this.slabs = slabs;
        this.blobs = blobs;
        this.large = large;
        memory = slabs.memory();
        prefetch = new Prefetch(memory);
    }

    /** Returns the number of keys that wait for {@link #prefetch}. */
    public int size() {
        return size;
    }

    /** Adds a key, unless too many are waiting. */
    public void add(Database database, byte[] key, int offset, int length) {
        SlotTable table = database.table();
        if (table == null || size() == Prefetch.KEYS_MAX) {
            return;
        }
        if (key != array) {
            array = key;
            Arrays.fill(ranges, NO_RANGE);
        }
        long position = KeyHash.position(key, offset, length);
        ranges[place(offset)] = range(offset, length);
        positions[place(offset)] = position;
        if (table != waitingIn) {
            prefetch();
            waitingIn = table;
        }
        waiting[size++] = position;
    }

    /** Brings the values of the keys that were added into the cache. The keyspace must not have changed since. */
    public void prefetch() {
        SlotTable table = waitingIn;
        for (int i = 0; i < size && table != null; i++) {
            long root = table.root(KeyHash.slotOf(waiting[i]));
            if (root != 0) {
                prefetch.add(root, KeyHash.hashOf(waiting[i]));
            }
        }
        size = 0;
        int count = prefetch.finish(refs);
        for (int i = 0; i < count; i++) {
            touched[i] = touch(Slabs.offset(refs[i]), slabs.capacity(refs[i]));
        }
        for (int i = 0; i < count && large.hasObjects(); i++) {
            long at = Slabs.offset(refs[i]);
            touched[i] += Blobs.isLarge(blobs.flags(at)) ? large.touch(at) : 0;
        }
    }

    /** Reads each cache line at the start of a blob. The next page may not be resident. */
    private int touch(long at, long capacity) {
        long last = Math.min(at + Math.min(capacity, TOUCHED_MAX_BYTES) - 1, at | PAGE_BYTES - 1);
        int sum = memory.get(ValueLayout.JAVA_BYTE, at)
                + memory.get(ValueLayout.JAVA_BYTE, Math.min(at + LINE_BYTES, last))
                + memory.get(ValueLayout.JAVA_BYTE, last);
        for (long line = at + 2 * LINE_BYTES; line < last; line += LINE_BYTES) {
            sum += memory.get(ValueLayout.JAVA_BYTE, line);
        }
        return sum;
    }

    /** Forgets all keys. Called when their commands have run. */
    public void clear() {
        array = null;
        waitingIn = null;
    }

    /** Returns the {@link KeyHash#position} of any key. */
    long position(byte[] key, int offset, int length) {
        return key == array && ranges[place(offset)] == range(offset, length)
                ? positions[place(offset)]
                : KeyHash.position(key, offset, length);
    }

    private static int place(int offset) {
        return offset >>> SPACING_SHIFT & PLACES - 1;
    }

    private static long range(int offset, int length) {
        return (long) offset << Integer.SIZE | length;
    }
}
