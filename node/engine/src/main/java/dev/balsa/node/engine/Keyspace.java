package dev.balsa.node.engine;

import dev.balsa.node.engine.memory.Slabs;
import dev.balsa.node.engine.tier.Records;
import dev.balsa.node.engine.value.EncodingLimits;
import dev.balsa.node.engine.value.LargeValue;
import dev.balsa.node.engine.value.ValueSpace;
import java.util.Arrays;
import java.util.BitSet;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/*
 * Structure:
 *
 *     Database 0..n-1 --- SlotTable     slot, hash -> reference       all off the heap, in
 *            |      \---- ExpiryIndex   expiry time -> reference      one AddressSpace for all databases
 *            |
 *     Keyspace ---------- Blobs         header, key, value
 *                         Slabs         size classes, pages
 *
 * Two methods decide how an open snapshot affects writes: `shared` (must this slot's table be copied first?) and
 * `changeable` (may this blob be overwritten or freed immediately?). Frees that must wait are queued; `reclaim`
 * processes them incrementally, together with the tables that FLUSHDB and FLUSHALL have only detached.
 */

/**
 * All data of one slot group: several databases in one arena. Owned by the group's engine thread.
 *
 * <p>The caller sets the time, once per entry or batch of reads ({@link #time}). A key whose expiry time is not after
 * the <em>log time</em> has expired, and all replicas agree on that. Its removal from memory is local housekeeping
 * ({@link #removeDue}) and changes no reply.
 */
public final class Keyspace implements AutoCloseable {
    /** The result of looking up a key that does not exist. References are never 0. */
    public static final long MISSING = 0;

    /** Above the size of an ordinary log entry. */
    private static final int KEPT_BUFFER_BYTES = 2 << 20;

    private static final int RESERVE_SHARE = 8;

    private final Slabs slabs;
    private final Blobs blobs;
    private final Stubs stubs;
    private final Records records;
    private final Tier tier;
    private final ValueSpace space;
    private final LargeValues large;
    private final FieldExpiry fields;
    private EncodingLimits limits = EncodingLimits.DEFAULT;
    private final FunctionLibraries libraries = new FunctionLibraries();
    private byte[] indexDefinitions = {};
    private boolean hasLargeBuffer;
    private KeyObserver observer = KeyObserver.NONE;
    private SlotFilter slots = SlotFilter.NONE;
    private BooleanSupplier expirySuspended = () -> false;
    private final AccessClock accessClock = new AccessClock();
    private final Database[] databases;
    private KeyspaceListener listener = KeyspaceListener.NONE;
    private @Nullable KeyChanges changes;
    private long changeCount;
    private MemoryAccount account = MemoryAccount.unlimited();

    private long logMillis;
    private long nowMillis;
    private long expiredUpToMillis; // keys whose expiry time is not after this have expired
    private boolean sawDue;
    private boolean sawExpired;
    private final HeldStrings strings;
    private @Nullable SnapshotView view;
    private final LeavingBlobs leaving;
    private final DroppedQueue dropped;
    private final Compaction compaction;
    private final UpcomingKeys upcoming;
    private final Savepoint savepoint;

    /**
     * @param databases the number of databases; Redis' default is 16
     * @param arenaMaxBytes address space to reserve for keys and values, at most 4 TiB; memory is committed on use
     */
    public Keyspace(int databases, long arenaMaxBytes) {
        this(databases, arenaMaxBytes, false);
    }

    /** @param checked whether each reference is verified to be allocated (slow; for tests) */
    public Keyspace(int databases, long arenaMaxBytes, boolean checked) {
        slabs = new Slabs(arenaMaxBytes, checked);
        blobs = new Blobs(slabs.memory());
        leaving = new LeavingBlobs(slabs);
        stubs = new Stubs(blobs);
        records = new Records(slabs);
        space = new ValueSpace(slabs, leaving, records);
        strings = new HeldStrings(slabs, leaving);
        large = new LargeValues(blobs, space);
        dropped = new DroppedQueue(slabs, space);
        savepoint = new Savepoint(this);
        compaction = new Compaction(this);
        upcoming = new UpcomingKeys(slabs, blobs, large);
        fields = new FieldExpiry(blobs);
        tier = new Tier(this, records);
        this.databases = new Database[databases];
        for (int i = 0; i < databases; i++) {
            this.databases[i] = new Database(this, i);
        }
    }

    public int databases() {
        return databases.length;
    }

    public Database database(int index) {
        return databases[index];
    }

    /** SWAPDB. */
    public void swap(int a, int b) {
        observer.swapping(a, b);
        noteEmptied();
        savepoint.swapping(databases);
        exchange(a, b);
    }

    /** Undoes swaps. */
    void reorder(Database[] order) {
        for (int i = 0; i < order.length; i++) {
            exchange(i, order[i].index);
        }
    }

    private void exchange(int a, int b) {
        Database first = databases[a];
        databases[a] = databases[b];
        databases[b] = first;
        databases[a].index(a);
        databases[b].index(b);
        AccessPolicy ofFirst = first.accessPolicy();
        first.accessPolicy(databases[a].accessPolicy());
        databases[a].accessPolicy(ofFirst);
    }

    /**
     * Connects the state that a replica keeps beside the keys.
     *
     * @param expirySuspended whether keys outlive their TTL, because a replication source deletes them
     */
    public void attach(KeyObserver observer, SlotFilter slots, BooleanSupplier expirySuspended) {
        this.observer = observer;
        this.slots = slots;
        this.expirySuspended = expirySuspended;
    }

    KeyObserver observer() {
        return observer;
    }

    /** Called before the database is emptied. */
    void emptied(int database) {
        noteEmptied();
        observer.flushing(database);
    }

    private void noteEmptied() {
        if (changes != null) {
            changes.emptied();
        }
    }

    SlotFilter slots() {
        return slots;
    }

    /** Removes at most {@code limit} keys of a slot that the group does not own; returns the number removed. */
    public int removeKeys(int slot, int limit) {
        return Database.removeKeys(databases, slot, limit);
    }

    /** Returns the stored form of the definitions of the search indexes, which must not be modified. */
    public byte[] indexDefinitions() {
        return indexDefinitions;
    }

    public void indexDefinitions(byte[] stored) {
        indexDefinitions = stored;
    }

    public FunctionLibraries libraries() {
        return libraries;
    }

    /** Returns the time at which the key or one of its fields expires next; 0 if none does. */
    public long nextExpiryMillis(int database, byte[] key, int offset, int length) {
        long ref = databases[database].findKey(key, offset, length);
        return ref == MISSING ? 0 : fields.nextChange(Slabs.offset(ref), large::get, logMillis);
    }

    // -- time ---------------------------------------------------------------------------------------------------

    /**
     * Sets the time for the calls that follow.
     *
     * @param logMillis determines which keys have expired
     * @param nowMillis at least logMillis, and equal to it when the log is applied. For reads on the leader it is the
     *     leader's clock: a key whose expiry time is in (logMillis, nowMillis] is reported as missing and
     *     {@link #sawDue} becomes true, so that the caller can advance the log time and repeat the read
     */
    public void time(long logMillis, long nowMillis) {
        this.logMillis = expirySuspended.getAsBoolean() ? 0 : logMillis;
        this.nowMillis = nowMillis;
        expiredUpToMillis = nowMillis;
        sawDue = false;
    }

    /** Sets the log time back. The keys and fields that have expired are removed first, so that none reappears. */
    public void rewind(long millis) {
        while (nextExpiryMillis() <= logMillis) {
            removeDue(Integer.MAX_VALUE);
        }
        for (Database database : databases) {
            database.rewind(millis);
        }
        time(millis, millis);
    }

    /** Sets the time for replaying an append-only file. No key expires, because the file contains the deletions. */
    public void timeOfLoading(long millis) {
        time(0, millis);
        expiredUpToMillis = 0;
    }

    /** Runs work that must see the keys as they are at the log time, also in the middle of a read. */
    public void atLogTime(Runnable work) {
        var _ = atTime(logMillis, () -> {
            work.run();
            return true;
        });
    }

    /** Runs a read that records no misses, and for which the keys that expire by {@code millis} are missing. */
    public <T extends @Nullable Object> T atTime(long millis, Supplier<T> read) {
        long upTo = expiredUpToMillis;
        KeyChanges noted = changes;
        expiredUpToMillis = millis;
        changes = null;
        try {
            return read.get();
        } finally {
            expiredUpToMillis = upTo;
            changes = noted;
        }
    }

    /** Records that a read depends on a key with this expiry time, as if it had looked the key up. */
    public void dependsOnExpiry(long deadlineMillis) {
        boolean _ = isExpired(deadlineMillis);
    }

    public long logMillis() {
        return logMillis;
    }

    public long nowMillis() {
        return nowMillis;
    }

    /** Keys and fields whose expiry time is not after this count as missing. */
    long expiredUpToMillis() {
        return expiredUpToMillis;
    }

    /** True if an expiry time that is being set is already in the past. */
    public boolean isPast(long deadlineMillis) {
        return deadlineMillis <= expiredUpToMillis;
    }

    /**
     * True if a lookup since {@link #time} found a key that has expired by {@code nowMillis} but not by
     * {@code logMillis}.
     */
    public boolean sawDue() {
        return sawDue;
    }

    /** True if a lookup since the last call found an expired key. */
    public boolean sawExpired() {
        boolean met = sawExpired;
        sawExpired = false;
        return met;
    }

    /** True if a key with this expiry time currently counts as missing. */
    boolean isExpired(long deadlineMillis) {
        if (deadlineMillis == 0 || deadlineMillis > expiredUpToMillis) {
            return false;
        }
        sawDue |= deadlineMillis > logMillis;
        sawExpired = true;
        return true;
    }

    /** True if the key of a blob currently counts as missing. */
    boolean isExpiredKey(long at) {
        long due = blobs.expireAt(at);
        if (due == 0 || due > expiredUpToMillis) {
            return false;
        }
        if (!blobs.hasFieldExpiry(at)) {
            return isExpired(due);
        }
        if (!fields.isExpired(at, large::get, expiredUpToMillis)) {
            return false;
        }
        sawDue |= !fields.isExpired(at, large::get, logMillis);
        sawExpired = true;
        return true;
    }

    FieldExpiry fields() {
        return fields;
    }

    /**
     * Removes at most {@code limit} keys or fields that have expired by log time. Returns the number removed, which is
     * also 0 if the limit was spent on sorting expiry times. None remain once {@link #nextExpiryMillis} is after the
     * log time.
     */
    public int removeDue(int limit) {
        int removed = 0;
        for (int i = 0; i < databases.length && removed < limit; i++) {
            removed += databases[i].removeDue(limit - removed);
        }
        return removed;
    }

    /** The earliest expiry time of a key in milliseconds (it may be slightly early), or Long.MAX_VALUE. */
    public long nextExpiryMillis() {
        long next = Long.MAX_VALUE;
        for (Database database : databases) {
            next = Math.min(next, database.nextExpiryMillis());
        }
        return next;
    }

    /** The record of key changes, for events; null if changes are not recorded. */
    public @Nullable KeyChanges changes() {
        return changes;
    }

    /** Starts recording key changes, or stops if {@code notes} is null. */
    public void changes(@Nullable KeyChanges notes) {
        changes = notes;
    }

    /** Sets the listener that is notified when expired keys are removed. */
    public void listener(KeyspaceListener listener) {
        this.listener = listener;
    }

    /** The listener for expirations, evictions and internal errors. */
    public KeyspaceListener listener() {
        return listener;
    }

    /** Removes a live key because memory is full; false if there is none. */
    public boolean evict(int database, byte[] key, int offset, int length) {
        if (slots.hides(KeyHash.slot(key, offset, length)) || !databases[database].remove(key, offset, length)) {
            return false;
        }
        listener.evicted(database, Arrays.copyOfRange(key, offset, offset + length));
        return true;
    }

    /** Counts the keys changed or opened for writing. Replicas agree only on whether the count has increased. */
    public long changeCount() {
        return changeCount;
    }

    void countChange() {
        changeCount++;
    }

    /** Resets the housekeeping flags after a command has failed, possibly in the middle of housekeeping. */
    public void endHousekeeping() {
        for (Database database : databases) {
            database.housekeeping = false;
        }
    }

    // -- memory -------------------------------------------------------------------------------------------------

    /** Removes everything from all databases, in bounded time; {@link #reclaim} frees the memory later. */
    public void clear() {
        for (Database database : databases) {
            database.clear();
        }
    }

    /** Queues the former content of a database to be freed. */
    void drop(KeyPlaces.Storage storage) {
        SlotTable table = storage.table();
        if (table != null) {
            large.measure();
            dropped.add(
                    new DroppedTable(this, table, storage.expiry(), storage.count()),
                    storage.usedBytes() - storage.count().coldBytes);
        }
    }

    DroppedQueue dropped() {
        return dropped;
    }

    /** Queues the large value of a blob to be freed, because its key is being removed or overwritten. */
    void dropLarge(long at, ByteCount owner) {
        LargeValue value = large.detach(at, owner);
        savepoint.dropQueue().add(value, value.memoryBytes() - value.coldBytes());
    }

    /** Frees the blob of a key whose table was dropped. */
    void freeDropped(long ref, ByteCount owner) {
        long at = Slabs.offset(ref);
        if (Blobs.isLarge(blobs.flags(at))) {
            dropped.add(large.detach(at, owner), 0); // The estimate for the table includes it.
        } else if (Blobs.isCold(blobs.flags(at))) {
            tier.drop(at, owner);
        }
        if (!strings.left(ref)) {
            slabs.free(ref);
        }
    }

    /**
     * Incrementally frees the memory left by clear, FLUSHDB and closed snapshots. Returns true if work remains.
     *
     * @param limit the number of blobs to free in this call
     */
    public boolean reclaim(int limit) {
        releaseClosedView();
        int left = leaving.free(limit - slots.sweep(limit, this::removeKeys));
        // Dropped structures wait until the view closes: queueing each of their blobs would waste memory.
        if (view == null && !dropped.isEmpty()) {
            dropped.free(left);
        }
        records.reclaim(limit);
        return slabs.trim(limit) || hasGarbage();
    }

    /** True if {@link #reclaim} would do something. */
    public boolean hasGarbage() {
        return !snapshotOpen() && !dropped.isEmpty()
                || !leaving.isEmpty()
                || records.hasGarbage()
                || !slots.left().isEmpty()
                || slabs.trim(0);
    }

    /** The account of the running command. */
    public MemoryAccount account() {
        return account;
    }

    public void account(MemoryAccount charged) {
        // This runs for each command, and the collector's barrier makes a store cost more than the comparison.
        if (!account.equals(charged)) {
            account = charged;
        }
    }

    /** Runs commands that another server has accepted, and that therefore must not be refused for their size. */
    public void withoutBudget(Runnable commands) {
        MemoryAccount limited = account;
        account = MemoryAccount.unlimited();
        try {
            commands.run();
        } finally {
            account = limited;
        }
    }

    public Compaction compaction() {
        return compaction;
    }

    public Tier tier() {
        return tier;
    }

    /** The memory that the values in the disk tier would take. */
    public long coldBytes() {
        long bytes = 0;
        for (int i = 0; i < databases.length && !tier.isEmpty(); i++) {
            bytes += databases[i].coldBytes();
        }
        return bytes;
    }

    public UpcomingKeys upcoming() {
        return upcoming;
    }

    /** The exact size of keys, values and tables in bytes. */
    public long usedBytes() {
        long bytes = slabs.usedBytes() + space.heapBytes() + large.heapBytes() + libraries.bytes();
        for (Database database : databases) {
            bytes += database.heapBytes();
        }
        return bytes + dropped.heapBytes();
    }

    /**
     * Estimates the part of {@link #usedBytes} that is waiting to be freed: incrementally, when the open snapshot
     * closes, or when the last reader of a value finishes. Eviction must not count these bytes twice.
     */
    public long leavingBytes() {
        return Math.min(usedBytes(), leaving.bytes() + dropped.estimatedBytes() + space.deferredBytes());
    }

    /** The memory that the reader of an open snapshot takes in addition to {@link #usedBytes}. */
    public long snapshotListBytes() {
        return view == null ? 0 : view.listBytes();
    }

    /** Bytes of address space in pages that hold blobs: the size of the blobs plus fragmentation. */
    public long heldBytes() {
        return slabs.heldBytes();
    }

    /** The part of {@link #heldBytes} that no blob uses. */
    public long fragmentationBytes() {
        return slabs.heldBytes() - slabs.usedBytes();
    }

    /** Bytes of address space outside all pages. */
    public long freeBytes() {
        return slabs.freeBytes();
    }

    /** The address space that is kept free for writes in flight and for the copies that a snapshot causes. */
    public long reserveBytes() {
        return slabs.reservedBytes() / RESERVE_SHARE;
    }

    /** The bytes by which the data would reach into the reserve even after all pending frees and a compaction. */
    public long overArenaBytes() {
        long over = reserveBytes() - freeBytes();
        return over <= 0 ? over : over - compaction.releasableBytes() - leavingBytes();
    }

    public ValueSpace space() {
        return space;
    }

    /** The size limits of the packed encodings; identical on all replicas. */
    public EncodingLimits limits() {
        return limits;
    }

    public void limits(EncodingLimits limits) {
        this.limits = limits;
    }

    /** Selects the access statistics that all databases keep. */
    public void accessPolicy(AccessPolicy policy) {
        for (Database database : databases) {
            database.accessPolicy(policy);
        }
    }

    /**
     * Tunes the frequency counters.
     *
     * @param logFactor the larger it is, the more accesses are needed to increment a counter
     * @param decayMinutes the period after which a counter is decremented; 0 = never
     */
    public void frequencies(int logFactor, int decayMinutes) {
        accessClock.frequencies(logFactor, decayMinutes);
    }

    /** Called at the start of a command; {@code noTrace} is true for a client with NO-TOUCH. */
    public void beginCommand(boolean noTrace) {
        accessClock.begin(noTrace);
    }

    // -- buffers ------------------------------------------------------------------------------------------------

    /**
     * Records that the current command has used an array of this size, and returns whether it is too large to keep.
     * The objects that access values are reused, and refer to their last key and to copies of elements.
     */
    public boolean noteBuffer(long bytes) {
        hasLargeBuffer |= bytes > KEPT_BUFFER_BYTES;
        return bytes > KEPT_BUFFER_BYTES;
    }

    /** Returns the successor of a reused array that is shorter than {@code neededBytes}. Only small ones double. */
    byte[] largerBuffer(byte[] old, int neededBytes) {
        int bytes = Math.max(neededBytes, Math.min(2 * old.length, 1 << 20));
        var _ = noteBuffer(bytes);
        return new byte[bytes];
    }

    /** Called after a command. Returns true if the caller must also drop its {@link Lists} and {@link SortedSets}. */
    public boolean releaseLargeBuffers() {
        if (!hasLargeBuffer) {
            return false;
        }
        hasLargeBuffer = false;
        for (Database database : databases) {
            database.releaseBuffers();
        }
        return true;
    }

    // -- snapshots ----------------------------------------------------------------------------------------------

    /** Returns an immutable view of the current data, in O(tables) and without copying. Only one may be open. */
    public Snapshot snapshot() {
        releaseClosedView();
        if (view != null) {
            throw new IllegalStateException("A snapshot is open");
        }
        tier.settle(0);
        for (int i = 0; i < databases.length; i++) {
            databases[i].viewIndex(i);
        }
        slabs.seal();
        view = new SnapshotView(
                blobs,
                large.view(),
                tier.coldEntries(),
                limits,
                logMillis,
                databases,
                libraries.byName(),
                indexDefinitions,
                (BitSet) slots.left().clone());
        space.viewOpened();
        leaving.viewOpened();
        tier.viewOpened();
        return view;
    }

    public Savepoint savepoint() {
        return savepoint;
    }

    public boolean snapshotOpen() {
        releaseClosedView();
        return view != null;
    }

    private void releaseClosedView() {
        if (view != null && view.isClosed()) {
            view = null;
            slabs.unseal();
            space.viewClosed();
            leaving.viewClosed();
            records.viewClosed();
        }
    }

    /** True if a view may be using the nodes of this slot's table. */
    boolean shared(int viewIndex, int slot) {
        return view != null && view.needsTables(viewIndex, slot);
    }

    /** True if a blob of this slot may be changed in place. */
    boolean changeable(long ref, int viewIndex, int slot) {
        return !strings.isHeld(ref) && (view == null || slabs.isFresh(ref) || !view.needs(viewIndex, slot));
    }

    /** Frees a blob of this slot, immediately or once no view needs it. */
    void release(long ref, int viewIndex, int slot) {
        if (strings.left(ref)) {
            return;
        }
        if (changeable(ref, viewIndex, slot)) {
            slabs.free(ref);
        } else {
            leaving.later(ref);
        }
    }

    /** Long strings that are being read. */
    public HeldStrings strings() {
        return strings;
    }

    public Slabs slabs() {
        return slabs;
    }

    LeavingBlobs leaving() {
        return leaving;
    }

    Blobs blobs() {
        return blobs;
    }

    Stubs stubs() {
        return stubs;
    }

    LargeValues large() {
        return large;
    }

    AccessClock accessClock() {
        return accessClock;
    }

    /** Releases all memory. The reader of an open snapshot fails with an IllegalStateException. */
    @Override
    public void close() {
        if (view != null) {
            view.abandon();
        }
        slabs.close();
        records.close();
    }
}
