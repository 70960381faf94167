package dev.balsa.node.engine;

import dev.balsa.node.engine.memory.Slabs;
import dev.balsa.node.engine.value.EncodingLimits;
import dev.balsa.node.engine.value.LargeValue;
import dev.balsa.node.engine.value.SlotTable;
import dev.balsa.node.engine.value.ValueSpace;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.BitSet;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/*
 * How the parts fit:
 *
 *     Database 0..n-1 --- SlotTable     slot, hash -> reference       arrays on the heap, few and large
 *            |      \---- ExpiryIndex   deadline -> reference         arrays on the heap, only with deadlines
 *            |
 *     Keyspace ---------- Blobs         header, key, value            off the heap, in
 *                         Slabs         size classes, pages           one AddressSpace for all databases
 *
 * What a snapshot does to writing is decided in two methods here: `shared` (must this slot's arrays be copied
 * first?) and `changeable` (may this blob be overwritten or freed at once?). Frees that must wait are queued; `reclaim`
 * works them off in slices, together with the tables that FLUSHDB and FLUSHALL only detached.
 */

/**
 * All data of one slot group: some databases over one arena. Owned by the group's engine thread.
 *
 * <p>Time is given from outside, once for each entry or batch of reads ({@link #time}). A key whose deadline is not
 * after the <em>log time</em> is dead: every replica agrees on that. Its removal from memory is housekeeping of each
 * replica ({@link #removeDue}) and changes no reply.
 */
public final class Keyspace implements AutoCloseable {
    /** What lookups return for a key that is not there. References are never 0. */
    public static final int MISSING = 0;

    private final Slabs slabs;
    private final Blobs blobs;
    private final ValueSpace space;
    private final LargeValues large;
    private final FieldExpiry fields;
    private EncodingLimits limits = EncodingLimits.DEFAULT;
    private final FunctionLibraries libraries = new FunctionLibraries();
    private KeyObserver observer = KeyObserver.NONE;
    private SlotFilter slots = SlotFilter.NONE;
    private BooleanSupplier expirySuspended = () -> false;
    private final AccessClock accessClock = new AccessClock();
    private final Database[] databases;
    private KeyspaceListener listener = KeyspaceListener.NONE;
    private @Nullable KeyChanges changes;
    private long changeCount;

    private long logMillis;
    private long nowMillis;
    private long expiredUpToMillis; // keys whose deadline is not after this are dead
    private boolean sawDue;
    private boolean sawExpired;
    private final HeldStrings strings;
    private int epoch = 1;
    private @Nullable SnapshotView view;
    private final LeavingBlobs leaving;
    private final ArrayDeque<Dropped> dropped = new ArrayDeque<>();
    private long droppedBytes; // of what was dropped, about

    /**
     * @param databases how many, Redis' default 16
     * @param arenaMaxBytes address space to reserve for keys and values, at most 32 GiB; memory is taken as used
     */
    public Keyspace(int databases, long arenaMaxBytes) {
        this(databases, arenaMaxBytes, false);
    }

    /** @param checked whether each reference is checked to be alive (slow; for tests) */
    public Keyspace(int databases, long arenaMaxBytes, boolean checked) {
        slabs = new Slabs(arenaMaxBytes, checked);
        blobs = new Blobs(slabs.memory());
        leaving = new LeavingBlobs(slabs);
        space = new ValueSpace(slabs, leaving);
        strings = new HeldStrings(slabs, leaving);
        large = new LargeValues(space);
        fields = new FieldExpiry(blobs);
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
        Database first = databases[a];
        databases[a] = databases[b];
        databases[b] = first;
        databases[a].index(a);
        databases[b].index(b);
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

    /** The database is about to be emptied. */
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

    /** Removes at most {@code limit} keys of a slot that is not the group's; returns how many. */
    public int removeKeys(int slot, int limit) {
        return Database.removeKeys(databases, slot, limit);
    }

    public FunctionLibraries libraries() {
        return libraries;
    }

    /** Returns the time at which the key or one of its fields expires next; 0 if none does. */
    public long nextExpiryMillis(int database, byte[] key, int offset, int length) {
        int ref = databases[database].find(key, offset, length);
        return ref == MISSING ? 0 : fields.nextChange(Slabs.offset(ref), large::get, logMillis);
    }

    // -- time ---------------------------------------------------------------------------------------------------

    /**
     * Sets the time for the calls that follow.
     *
     * @param logMillis decides which keys are dead
     * @param nowMillis at least logMillis; when applying the log the same. On the leader's reads its clock: a key
     *     whose deadline lies in (logMillis, nowMillis] is reported as missing and {@link #sawDue} becomes true, so
     *     that the caller can have the log's time moved on and run the read again
     */
    public void time(long logMillis, long nowMillis) {
        this.logMillis = expirySuspended.getAsBoolean() ? 0 : logMillis;
        this.nowMillis = nowMillis;
        expiredUpToMillis = nowMillis;
        sawDue = false;
    }

    /** Sets the time for commands of an appendonly file, which deletes what died: no key dies of its deadline. */
    public void timeOfLoading(long millis) {
        time(0, millis);
        expiredUpToMillis = 0;
    }

    public long logMillis() {
        return logMillis;
    }

    public long nowMillis() {
        return nowMillis;
    }

    /** Whether a deadline that is given now has passed already. */
    public boolean isPast(long deadlineMillis) {
        return deadlineMillis <= expiredUpToMillis;
    }

    /** Whether a lookup since {@link #time} met a key that is due by {@code nowMillis} but not by {@code logMillis}. */
    public boolean sawDue() {
        return sawDue;
    }

    /** Whether a lookup since the last call met a key that is dead. */
    public boolean sawExpired() {
        boolean met = sawExpired;
        sawExpired = false;
        return met;
    }

    /** Whether a key with this deadline counts as missing now. */
    boolean isExpired(long deadlineMillis) {
        if (deadlineMillis == 0 || deadlineMillis > expiredUpToMillis) {
            return false;
        }
        sawDue |= deadlineMillis > logMillis;
        sawExpired = true;
        return true;
    }

    /** Whether the key of a blob counts as missing now. */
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

    /** How deadlines of fields are read. */
    FieldExpiry fields() {
        return fields;
    }

    /**
     * Removes at most {@code limit} keys, or fields, that are dead by log time; returns how many: 0 also when the limit
     * went into sorting deadlines. All are removed when {@link #nextExpiryMillis} is after the log time.
     */
    public int removeDue(int limit) {
        int removed = 0;
        for (int i = 0; i < databases.length && removed < limit; i++) {
            removed += databases[i].removeDue(limit - removed);
        }
        return removed;
    }

    /** Deadline of the key that dies next (in milliseconds; a little early is allowed), or Long.MAX_VALUE. */
    public long nextExpiryMillis() {
        long next = Long.MAX_VALUE;
        for (Database database : databases) {
            next = Math.min(next, database.nextExpiryMillis());
        }
        return next;
    }

    /** Where changes of keys are noted, for events; null: nobody wants to know. */
    public @Nullable KeyChanges changes() {
        return changes;
    }

    /** Has changes noted from now on, or (null) no more. */
    public void changes(@Nullable KeyChanges notes) {
        changes = notes;
    }

    /** Told of keys that died of their deadline, as they are removed. */
    public void listener(KeyspaceListener listener) {
        this.listener = listener;
    }

    /** Who hears what no client's command says. */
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

    /** How often a key was changed, or obtained for change; only whether it has grown is the same on every replica. */
    public long changeCount() {
        return changeCount;
    }

    void countChange() {
        changeCount++;
    }

    /** A command has failed, perhaps in the middle of it. */
    public void endHousekeeping() {
        for (Database database : databases) {
            database.housekeeping = false;
        }
    }

    // -- memory -------------------------------------------------------------------------------------------------

    /** Removes everything from all databases, in bounded time; memory is given back by {@link #reclaim}. */
    public void clear() {
        for (Database database : databases) {
            database.clear();
        }
    }

    /** Takes over a table that its database has let go. */
    void drop(SlotTable table) {
        long keys = table.size();
        for (Database database : databases) {
            keys += database.table() == table ? 0 : database.size();
        }
        droppedBytes += keys == 0 ? 0 : (long) ((double) slabs.usedBytes() / keys * table.size());
        dropped.add(new DroppedTable(this, table));
    }

    /** Takes over a large value whose key is gone. */
    void dropLarge(int id) {
        LargeValue value = large.remove(id);
        droppedBytes += value.memoryBytes();
        dropped.add(new DroppedValue(value));
    }

    /** Frees the blob of a key whose table was dropped. */
    void freeDropped(int ref) {
        long at = Slabs.offset(ref);
        if (Blobs.isLarge(blobs.flags(at))) {
            dropLarge(blobs.largeId(at));
        }
        if (!strings.left(ref)) {
            slabs.free(ref);
        }
    }

    /**
     * Housekeeping in slices: frees what clear, FLUSHDB and closed snapshots left behind; true: there is more.
     *
     * @param limit blobs to free in this call
     */
    public boolean reclaim(int limit) {
        releaseClosedView();
        int left = leaving.free(limit - slots.sweep(limit, this::removeKeys));
        // What was dropped waits for the view to close: queueing each of its blobs would take memory for nothing.
        while (left > 0 && view == null && !dropped.isEmpty()) {
            left -= dropped.getFirst().free(left);
            if (dropped.getFirst().isEmpty()) {
                dropped.removeFirst();
            }
        }
        droppedBytes = dropped.isEmpty() ? 0 : droppedBytes;
        return slabs.trim(limit) || !slots.left().isEmpty() || !leaving.isEmpty() || view == null && !dropped.isEmpty();
    }

    /** Exact bytes of keys, values and tables. */
    public long usedBytes() {
        long bytes = slabs.usedBytes() + space.heapBytes() + large.usedBytes() + libraries.bytes();
        for (Database database : databases) {
            bytes += database.tableBytes();
        }
        for (Dropped one : dropped) {
            bytes += one.bytes();
        }
        return bytes;
    }

    /**
     * Bytes, about, of {@link #usedBytes} that nobody needs any more: they are given back in slices, some when the
     * open snapshot closes or the last reader of a value ends. What is to be evicted must not be counted twice.
     */
    public long leavingBytes() {
        return Math.min(usedBytes(), leaving.bytes() + droppedBytes + space.deferredBytes());
    }

    /** Bytes of address space in pages that hold blobs; more than the blobs' own bytes by what is fragmented. */
    public long heldBytes() {
        return slabs.heldBytes();
    }

    /** Bytes of address space that no page uses: writes are refused before this falls below what an entry may add. */
    public long freeBytes() {
        return slabs.freeBytes();
    }

    /** Where large values keep their bytes. */
    public ValueSpace space() {
        return space;
    }

    /** Up to which size values stay packed; the same on every replica. */
    public EncodingLimits limits() {
        return limits;
    }

    public void limits(EncodingLimits limits) {
        this.limits = limits;
    }

    /** Which access statistics are kept, with Redis' defaults. */
    public void accessPolicy(AccessPolicy policy) {
        accessPolicy(policy, AccessClock.LOG_FACTOR, AccessClock.DECAY_MINUTES);
    }

    /**
     * Which access statistics are kept.
     *
     * @param logFactor the larger, the more accesses a frequency counter needs to rise
     * @param decayMinutes after so long it falls by one, 0 = never
     */
    public void accessPolicy(AccessPolicy policy, int logFactor, int decayMinutes) {
        accessClock.policy(policy, logFactor, decayMinutes);
    }

    /** A command begins; {@code noTrace}: it is of a client with NO-TOUCH. */
    public void beginCommand(boolean noTrace) {
        accessClock.begin(noTrace);
    }

    public AccessPolicy accessPolicy() {
        return accessClock.policy();
    }

    // -- snapshots ----------------------------------------------------------------------------------------------

    /** An immutable view of everything as it is now, taken in O(tables) without copying; one at a time. */
    public Snapshot snapshot() {
        releaseClosedView();
        if (view != null) {
            throw new IllegalStateException("A snapshot is open");
        }
        for (int i = 0; i < databases.length; i++) {
            databases[i].viewIndex(i);
        }
        epoch++;
        slabs.seal();
        view = new SnapshotView(blobs, large.view(), limits, logMillis, databases, libraries.byName(),
                (BitSet) slots.left().clone());
        space.viewOpened();
        leaving.viewOpened();
        return view;
    }

    /** Whether a snapshot is open. */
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
        }
    }

    int epoch() {
        return epoch;
    }

    /** Whether arrays of this slot that are older than the epoch may be in use by a view. */
    boolean shared(int viewIndex, int slot) {
        return view != null && view.needsTables(viewIndex, slot);
    }

    /** Whether a blob of this slot may be changed in place. */
    boolean changeable(int ref, int viewIndex, int slot) {
        return !strings.isHeld(ref) && (view == null || slabs.isFresh(ref) || !view.needs(viewIndex, slot));
    }

    /** Frees a blob of this slot, now or when no view needs it. */
    void release(int ref, int viewIndex, int slot) {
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

    Blobs blobs() {
        return blobs;
    }

    LargeValues large() {
        return large;
    }

    AccessClock accessClock() {
        return accessClock;
    }

    /** Gives all memory back. A snapshot that is being read ends with an IllegalStateException in its reader. */
    @Override
    public void close() {
        if (view != null) {
            view.abandon();
        }
        slabs.close();
    }
}
