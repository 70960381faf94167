package dev.balsa.node.engine;

import dev.balsa.node.engine.memory.Slabs;
import dev.balsa.node.engine.value.EncodingLimits;
import java.lang.foreign.Arena;
import java.util.Arrays;
import java.util.BitSet;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/*
 * Two threads can share this memory without a lock, for the following reasons.
 *
 * Let E be the engine thread, R the thread that reads the view, and V the instant at which the view was taken.
 *  1. Everything E wrote before V happens before anything R does, because the view is passed to R through a
 *     synchronizing action (an executor's queue, Thread.start).
 *  2. After V, E writes to nothing that R may still read:
 *       - the view has its own copies of the root arrays;
 *       - a leaf or directory older than V is copied before the first write, as long as its slot's position is
 *         not below `listed`;
 *       - a blob older than V is neither changed nor freed, as long as its slot's position is not below `passed`.
 *         New blobs occupy only memory that was free at V or was released since (Slabs.seal). The exceptions are a
 *         blob's access clock and expiry entry, which R never reads;
 *       - the root, nodes and blobs of a large value are replaced instead of changed (ValueSpace) until the view is
 *         closed; the old roots are in the key's blob or in LargeValues.View;
 *       - the records of the disk tier are immutable, and those older than V stay until the view is closed.
 *  3. R writes `listed` (volatile) after its last read of a slot's tables, and `passed` after its last read of the
 *     slot's blobs. When E reads a larger value, R's reads happen before E's subsequent actions, so E may reuse that
 *     memory. Closing sets both to the end, and the same argument then applies to all slots.
 *  4. Unmapping the memory while R reads it throws IllegalStateException in R (the segment's lifetime is a shared
 *     java.lang.foreign.Arena).
 */

/**
 * The only implementation of {@link Snapshot}. Created by the engine thread; {@link #forEach} and {@link #close} are
 * called by one other thread.
 */
final class SnapshotView implements Snapshot {
    /** The number of keys whose blobs are prefetched together. */
    private static final int PREFETCHED = 32;

    private final Blobs blobs;
    private final LargeValues.View large;
    private final ColdEntries cold;
    private final EncodingLimits limits;
    private final FieldExpiry fields;
    private final long logMillis;
    private final long[] @Nullable [] roots;
    private final long[] sizes;
    private final long[] sizesWithExpiry;
    private final SortedMap<String, byte[]> libraries;
    private final byte[] indexDefinitions;
    private final BitSet leftOut;
    private volatile int listed;
    private volatile int passed;
    private volatile boolean closed;
    private volatile boolean abandoned;
    private boolean used;

    SnapshotView(
            Blobs blobs,
            LargeValues.View large,
            ColdEntries cold,
            EncodingLimits limits,
            long logMillis,
            Database[] databases,
            SortedMap<String, byte[]> libraries,
            byte[] indexDefinitions,
            BitSet leftOut) {
        this.libraries = libraries;
        this.indexDefinitions = indexDefinitions;
        this.leftOut = leftOut;
        this.limits = limits;
        this.blobs = blobs;
        this.large = large;
        this.cold = cold;
        this.logMillis = logMillis;
        fields = new FieldExpiry(blobs);
        int count = databases.length;
        roots = new long[count][];
        sizes = new long[count];
        sizesWithExpiry = new long[count];
        for (int i = 0; i < count; i++) {
            SlotTable table = databases[i].table();
            sizes[i] = databases[i].size();
            sizesWithExpiry[i] = databases[i].sizeWithExpiry();
            if (table != null && table.size() > 0) {
                roots[i] = table.copyRoots();
            }
        }
    }

    /** True if the view may still read this slot; {@code database} is the index at the time the view was taken. */
    boolean needs(int database, int slot) {
        return passed <= database * KeyHash.SLOTS + slot;
    }

    /** As {@link #needs}, for the slot's tables, which are read first. */
    boolean needsTables(int database, int slot) {
        return listed <= database * KeyHash.SLOTS + slot;
    }

    /** The size of the {@link ListedKeys} that reading the view takes. */
    long listBytes() {
        long bytes = 0;
        for (long keys : sizes) {
            bytes += keys == 0 ? 0 : ListedKeys.bytes(keys);
        }
        return closed ? 0 : bytes;
    }

    boolean isClosed() {
        return closed;
    }

    @Override
    public long logMillis() {
        return logMillis;
    }

    @Override
    public EncodingLimits limits() {
        return limits;
    }

    @Override
    public byte[] indexDefinitions() {
        return indexDefinitions;
    }

    @Override
    public SortedMap<String, byte[]> libraries() {
        return libraries;
    }

    @Override
    public int databases() {
        return sizes.length;
    }

    @Override
    public long size(int database) {
        return sizes[database];
    }

    @Override
    public long sizeWithExpiry(int database) {
        return sizesWithExpiry[database];
    }

    @Override
    public void forEach(Visitor visitor) {
        if (used) {
            throw new IllegalStateException("A snapshot can be read once; take another one");
        }
        used = true;
        try (Arena arena = Arena.ofConfined();
                cold) {
            @Nullable ListedKeys[] keys = new ListedKeys[roots.length];
            for (int database = 0; database < roots.length; database++) {
                keys[database] = list(database, arena);
            }
            BlobView entry = new BlobView(blobs, large);
            for (int database = 0; database < roots.length; database++) {
                ListedKeys all = keys[database];
                for (int slot = 0; all != null && slot < KeyHash.SLOTS; slot++) {
                    if (!leftOut.get(slot)) {
                        visitSlot(database, all, slot, entry, visitor);
                    }
                    pass(database * KeyHash.SLOTS + slot + 1);
                }
                pass((database + 1) * KeyHash.SLOTS);
            }
        }
    }

    /** Returns null if the database has no keys. */
    private @Nullable ListedKeys list(int database, Arena arena) {
        long[] tables = roots[database];
        int first = database * KeyHash.SLOTS;
        ListedKeys keys = tables == null
                ? null
                : new ListedKeys(blobs.memory(), tables, arena, slot -> listed = first + slot + 1);
        listed = first + KeyHash.SLOTS;
        return keys;
    }

    @Override
    public void close() {
        used = true;
        Arrays.fill(roots, null);
        listed = Integer.MAX_VALUE;
        passed = Integer.MAX_VALUE;
        closed = true;
    }

    /** Makes the reader stop at the next slot, because the memory is about to be unmapped. */
    void abandon() {
        abandoned = true;
    }

    private void pass(int position) {
        if (closed || abandoned) {
            throw new IllegalStateException("The snapshot was closed while it was read");
        }
        passed = position;
    }

    private void visitSlot(int database, ListedKeys keys, int slot, BlobView entry, Visitor visitor) {
        for (long place = keys.start(slot); place < keys.start(slot + 1); place++) {
            if ((place - keys.start(slot)) % PREFETCHED == 0) {
                keys.prefetch(place, Math.min(place + PREFETCHED, keys.start(slot + 1)));
            }
            long at = Slabs.offset(keys.ref(place));
            if (fields.isExpired(at, large, logMillis)) {
                continue;
            }
            if (Blobs.isCold(blobs.flags(at))) {
                cold.visit(at, loaded -> visitor.visit(database, loaded));
            } else {
                visitor.visit(database, entry.moveTo(at));
            }
        }
    }
}
