package dev.balsa.node.engine;

import dev.balsa.node.engine.memory.Relocator;
import dev.balsa.node.engine.memory.Slabs;
import dev.balsa.node.engine.value.ExtendibleTable;
import dev.balsa.node.engine.value.LargeValue;
import java.util.ArrayDeque;

/*
 * The problem: a page returns to the operating system only when its last blob is freed. After most values of one size
 * were deleted, the remaining ones keep all their pages resident.
 *
 * A blob does not record what refers to it. A pass therefore visits all keys and values, as Redis' active
 * defragmentation does, and moves each blob of a sparse page to the page that its size class is filling. A blob moves
 * at most once in a pass, and a move never needs a new page.
 *
 *     for each database:   slot 0 ... slot 16,383, then the TTL index
 *                            \__ a value that exceeds the step's budget is finished before the next key
 *
 * Addresses are not observable, so each replica compacts at its own pace. Positions are hashes, ranks and names, so the
 * data may change between steps; a blob that is missed waits for the next pass.
 */

/** Returns fragmented memory to the operating system, in small steps. Owned by the engine thread. */
public final class Compaction {
    /** A pass starts when it could release this many bytes, and a tenth of the data. */
    private static final long WORTHWHILE_BYTES = 2 << 20;

    private static final int WORTHWHILE_SHARE = 10;

    private final Keyspace keyspace;
    private final Slabs slabs;
    private final ArrayDeque<UnfinishedValue> unfinished = new ArrayDeque<>();
    private boolean automatic = true;
    private boolean running;
    private int database;
    private int slot;
    private long position;
    private long movedBlobs;
    private long releasedBytes; // by the current pass
    /** The fragmentation that a pass could not remove, because of blobs that cannot move. */
    private long pinnedBytes;

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record UnfinishedValue(Database database, byte[] key, long position) {}

    Compaction(Keyspace keyspace) {
        this.keyspace = keyspace;
        slabs = keyspace.slabs();
    }

    public boolean isRunning() {
        return running;
    }

    public long movedBlobs() {
        return movedBlobs;
    }

    /** Starts a pass regardless of the fragmentation, unless one is running. */
    public void start() {
        if (!running) {
            running = true;
            database = 0;
            releasedBytes = 0;
        }
    }

    /** Sets whether passes start by themselves. They always do when the address space is nearly used up. */
    public void automatic(boolean enabled) {
        if (automatic && !enabled) {
            // As in Redis, turning it off also ends the current pass.
            running = false;
            slot = 0;
            position = 0;
            unfinished.clear();
        }
        automatic = enabled;
    }

    /** The bytes that a pass is expected to release. */
    long releasableBytes() {
        pinnedBytes = Math.min(pinnedBytes, slabs.reclaimableBytes());
        return slabs.reclaimableBytes() - pinnedBytes;
    }

    /** True if {@link #step} would do something. A pass pauses while a snapshot is open. */
    public boolean hasWork() {
        return (running || isWorthwhile()) && !keyspace.snapshotOpen();
    }

    /** Returns whether half of the memory could be released, or the address space is nearly used up. */
    public boolean isUrgent() {
        return releasableBytes() >= slabs.usedBytes() || keyspace.freeBytes() < keyspace.reserveBytes();
    }

    private boolean isWorthwhile() {
        long bytes = releasableBytes();
        return bytes >= WORTHWHILE_BYTES
                && (keyspace.freeBytes() < keyspace.reserveBytes()
                        || (automatic && bytes >= slabs.usedBytes() / WORTHWHILE_SHARE));
    }

    /** Visits about {@code limit} blobs. This invalidates references, like any change to the keyspace. */
    public void step(int limit) {
        if (!hasWork()) {
            return;
        }
        start();
        Relocator relocator = new Relocator(slabs, limit);
        long heldBytes = slabs.heldBytes();
        while (running && relocator.hasBudget()) {
            if (!unfinished.isEmpty()) {
                UnfinishedValue value = unfinished.removeFirst();
                long ref = value.database.locate(value.key, 0, value.key.length);
                if (ref != Keyspace.MISSING) {
                    compactValue(value.database, ref, value.position, relocator);
                }
            } else if (database < keyspace.databases()) {
                advance(keyspace.database(database), relocator);
            } else {
                running = false;
            }
        }
        movedBlobs += relocator.moved();
        releasedBytes += heldBytes - slabs.heldBytes();
        if (!running) {
            // After a pass that was effective, the rest may come from concurrent deletions.
            pinnedBytes = releasedBytes < WORTHWHILE_BYTES / 2 ? slabs.reclaimableBytes() : 0;
        }
    }

    private void advance(Database keys, Relocator relocator) {
        if (keys.table != null && slot < KeyHash.SLOTS) {
            position = keys.table.compact(slot, position, relocator, ref -> compactKey(keys, ref, relocator));
            if (position == ExtendibleTable.END) {
                position = 0;
                slot++;
            }
            return;
        }
        position = keys.expiry == null ? LargeValue.COMPACTED : keys.expiry.compact(position, relocator);
        if (position == LargeValue.COMPACTED) {
            position = 0;
            slot = 0;
            database++;
        }
    }

    private long compactKey(Database keys, long old, Relocator relocator) {
        long ref = keyspace.strings().isHeld(old) ? old : relocator.move(old);
        if (ref != old) {
            keys.relinkExpiry(ref);
        }
        compactValue(keys, ref, 0, relocator);
        return ref;
    }

    private void compactValue(Database keys, long ref, long from, Relocator relocator) {
        long next = keys.isLarge(ref) ? keyspace.large().compact(keys.at(ref), from, relocator) : LargeValue.COMPACTED;
        if (next != LargeValue.COMPACTED) {
            unfinished.add(new UnfinishedValue(keys, keys.blobs.key(keys.at(ref)), next));
        }
    }
}
