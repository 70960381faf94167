package dev.balsa.node.engine;

import dev.balsa.node.engine.memory.Slabs;
import dev.balsa.node.engine.value.LargeValue;
import dev.balsa.node.engine.value.Prefetch;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;
import java.util.Objects;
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
    private static final int HEAD_BYTES = 96;
    /** The processor's own prefetcher continues a sequential read of a longer value. */
    private static final int STRING_MAX_BYTES = 512;

    private static final int PACKED_MAX_BYTES = 4096;

    private final Slabs slabs;
    private final Blobs blobs;
    private final LargeValues large;
    private final MemorySegment memory;
    private final Prefetch prefetch;
    private final long[] ranges = new long[PLACES];
    private final long[] positions = new long[PLACES];
    private final long[] refs = new long[Prefetch.KEYS_MAX];
    private final @Nullable LargeValue[] objects = new LargeValue[Prefetch.KEYS_MAX];

    /** Receives the results of the reads, so that the compiler cannot eliminate them. */
    private final int[] touched = new int[Prefetch.KEYS_MAX];

    private byte @Nullable [] array;
    /** The positions of the keys that wait for {@link #prefetch}, and their table. */
    private final long[] waiting = new long[Prefetch.KEYS_MAX];

    private @Nullable SlotTable waitingIn;
    private int size;
    private boolean looksForCold;
    private boolean sawCold;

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
        boolean hasMore = false;
        for (int i = 0; i < count; i++) {
            touched[i] = touchHead(Slabs.offset(refs[i]));
            hasMore |= slabs.capacity(refs[i]) > HEAD_BYTES;
        }
        for (int i = 0; i < count && looksForCold; i++) {
            sawCold |= Blobs.isCold(blobs.flags(Slabs.offset(refs[i])));
        }
        for (int i = 0; i < count && hasMore; i++) {
            touched[i] += touchValue(Slabs.offset(refs[i]));
        }
        if (large.hasObjects()) {
            touchObjects(count);
        }
    }

    /** As {@link #prefetch}; returns whether one of the keys is likely to have its value in the disk tier. */
    public boolean findsColdValue() {
        looksForCold = true;
        sawCold = false;
        prefetch();
        looksForCold = false;
        return sawCold;
    }

    private void touchObjects(int keys) {
        int count = 0;
        for (int i = 0; i < keys; i++) {
            objects[count] = large.objectOrNull(Slabs.offset(refs[i]));
            count += objects[count] == null ? 0 : 1;
        }
        for (int depth = 0; depth <= LargeValue.TOUCH_DEPTH; depth++) {
            for (int i = 0; i < count; i++) {
                touched[i] += Objects.requireNonNull(objects[i]).touch(depth);
            }
        }
        Arrays.fill(objects, 0, count, null);
    }

    /** Reads each cache line of a small blob. Its length is unknown yet, and the next page may not be resident. */
    private int touchHead(long at) {
        long pageEnd = at | PAGE_BYTES - 1;
        return memory.get(ValueLayout.JAVA_BYTE, at)
                + memory.get(ValueLayout.JAVA_BYTE, Math.min(at + HEAD_BYTES / 2, pageEnd))
                + memory.get(ValueLayout.JAVA_BYTE, Math.min(at + HEAD_BYTES - 1, pageEnd));
    }

    /** A packed collection is searched or moved as a whole, but many commands need only the start of a string. */
    private int touchValue(long at) {
        int flags = blobs.flags(at);
        if (Blobs.isLarge(flags) || Blobs.isInteger(flags) || Blobs.isCold(flags)) {
            return 0;
        }
        int most = ValueType.ofCode(Blobs.type(flags)) == ValueType.STRING ? STRING_MAX_BYTES : PACKED_MAX_BYTES;
        long end = Math.min(blobs.valueOffset(at) + blobs.valueLength(at), at + most);
        int sum = memory.get(ValueLayout.JAVA_BYTE, end - 1);
        for (long line = at + HEAD_BYTES; line < end; line += LINE_BYTES) {
            sum += memory.get(ValueLayout.JAVA_BYTE, line);
        }
        return sum;
    }

    /** Returns whether keys in this array have been added since the last {@link #clear}. */
    public boolean isReading(byte[] commands) {
        return array == commands;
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
