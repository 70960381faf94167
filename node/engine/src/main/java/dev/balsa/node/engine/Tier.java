package dev.balsa.node.engine;

import dev.balsa.node.engine.memory.RefStack;
import dev.balsa.node.engine.memory.Slabs;
import dev.balsa.node.engine.module.ModuleTypes;
import dev.balsa.node.engine.module.ModuleValue;
import dev.balsa.node.engine.tier.RecordId;
import dev.balsa.node.engine.tier.RecordStore;
import dev.balsa.node.engine.tier.Records;
import dev.balsa.node.engine.value.LargeValue;
import dev.balsa.node.engine.value.Parted;
import dev.balsa.node.engine.value.TableValue;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/*
 * The problem: hold more values than memory, without any command being able to tell where a value is.
 *
 *                     spill                      load (Database.find)
 *     resident  ───────────────►   cold   ───────────────────────────►   loaded
 *        ▲                          ▲                                     │    │
 *        │                          └───── only read, and not hot ────────┘    │   settle, after the command
 *        └──────────────────────────────── changed, or hot ────────────────────┘
 *
 * A value that has just been loaded is an ordinary resident value whose stub and record still exist. Returning it costs no write, so
 * reading cold values does not wear the disk. Spilling and loading are no changes: observers are not called.
 *
 * A packed value is stored byte for byte, and a large one through the ValueCodec. A record belongs to its key like a
 * large value does. It is deleted when the key is overwritten or removed, or after the view that may still read it.
 */
/** Moves the values of a keyspace between memory and a {@link RecordStore}. Owned by the engine thread. */
public final class Tier {
    /** A large value is rebuilt element by element when it is loaded, which takes a few milliseconds at this size. */
    static final int LARGE_MAX_BYTES = 1 << 20;

    /** Further values that one command loads stay in memory. */
    private static final int UNSETTLED_MAX = 16_384;

    private static final int RELIEF_BYTES = 256 << 10;
    private static final byte[] NAME = {};

    private final Keyspace keyspace;
    private final Slabs slabs;
    private final Blobs blobs;
    private final Stubs stubs;
    private final Records records;
    private final TierSweep sweep;
    private final List<Load> unsettled = new ArrayList<>();
    private final RecentReads recentReads = new RecentReads();
    private @Nullable Attachment attachment;

    /** Receives large values while they are decoded, so that the key's own database is not disturbed. */
    private @Nullable Database workbench;

    private long coldKeys;
    private long relievedAtBytes;

    /** The last record when the open view was taken. */
    private long viewSerial;

    // The records that were written and deleted under the open savepoint. Its end deletes one of the two kinds.
    private final RefStack written;
    private final RefStack deleted;

    private record Attachment(ValueCodec codec, TierPolicy policy) {}

    /** @param brief whether the next brief load settles this one */
    private record Load(KeyPlaces database, long stub, long ref, long changeCount, boolean brief) {}

    Tier(Keyspace keyspace, Records records) {
        this.keyspace = keyspace;
        this.records = records;
        slabs = keyspace.slabs();
        blobs = keyspace.blobs();
        stubs = keyspace.stubs();
        sweep = new TierSweep(keyspace, this);
        written = new RefStack(slabs);
        deleted = new RefStack(slabs);
    }

    /** Enables the methods that move values. The keyspace closes the store. */
    public void attach(RecordStore store, ValueCodec codec, TierPolicy policy) {
        records.attach(store);
        attachment = new Attachment(codec, policy);
    }

    private Attachment attachment() {
        return Objects.requireNonNull(attachment, "the keyspace has no disk tier");
    }

    public TierSweep sweep() {
        return sweep;
    }

    /** The number of keys whose whole value is on disk. */
    public long coldKeys() {
        return coldKeys;
    }

    /** The number of parts of lists and streams on disk. */
    public long coldParts() {
        return keyspace.space().coldParts().count();
    }

    public boolean isEmpty() {
        return records.count() == 0;
    }

    /** Returns the record of a cold value. */
    public RecordId record(Database database, long ref) {
        return stubs.id(database.at(ref));
    }

    /** See {@link RecordStore#fetch}. */
    public void fetch(RecordId id, Runnable done) {
        records.fetch(id, done);
    }

    /** See {@link RecordStore#readAhead}. */
    public void readAhead(RecordId id) {
        records.readAhead(id);
    }

    /** Announces that a value is likely to be needed soon. */
    public void readAhead(Database database, long ref) {
        if (database.isCold(ref)) {
            readAhead(record(database, ref));
        }
    }

    // -- moving to disk -----------------------------------------------------------------------------------------

    /** Returns whether a resident value can move as a whole. */
    boolean isMovable(Database database, long ref) {
        if (database.isInteger(ref) || database.hasFieldExpiry(ref)) {
            return false;
        }
        if (!database.isLarge(ref)) {
            return database.valueLength(ref) <= Records.CONTENT_MAX_BYTES
                    && !keyspace.strings().isHeld(ref);
        }
        LargeValue value = database.large(ref);
        return !value.isHeld()
                && value.coldBytes() == 0
                && value.memoryBytes() <= LARGE_MAX_BYTES
                && !(value instanceof ModuleValue module && !module.tags().isEmpty());
    }

    /** Returns whether moving a value would free its memory before the open view closes. */
    boolean freesMemory(Database database, int slot, long ref) {
        if (!database.isLarge(ref)) {
            return database.isChangeable(ref, slot);
        }
        LargeValue value = database.large(ref);
        return value instanceof TableValue
                ? keyspace.space().isUnshared(ref) && !keyspace.savepoint().needs(ref)
                : !isViewed(value);
    }

    private boolean isViewed(LargeValue value) {
        return keyspace.space().isViewed(value.birthEpoch())
                || keyspace.savepoint().needs(value);
    }

    /** Moves a {@linkplain #isMovable movable} value to disk; false if its record would be too long. */
    boolean spill(Database database, long ref) {
        long at = database.at(ref);
        byte[] key = blobs.key(at);
        MemorySegment content = content(database, ref);
        if (content == null) {
            return false;
        }
        long bytes = slabs.capacity(ref)
                + (database.isLarge(ref) ? database.large(ref).memoryBytes() : 0);
        int moduleType = database.type(ref) == ValueType.MODULE
                ? ModuleTypes.number(database.entry(ref).module().type())
                : 0;
        long _ = database.locate(key, 0, key.length);
        long stub = database.write(Stubs.KIND, Stubs.BYTES, Stubs.BYTES, blobs.expireAt(at));
        RecordId id = records.write(Stubs.position(database.index, key), content, 0, (int) content.byteSize());
        if (keyspace.space().undo().isRecording()) {
            Records.push(id, written);
        }
        int coldBytes = (int) (bytes - slabs.capacity(stub));
        stubs.write(Slabs.offset(stub), id, Blobs.kind(blobs.flags(at)), moduleType, coldBytes);
        replaceWithStub(database, ref, stub);
        return true;
    }

    private @Nullable MemorySegment content(Database database, long ref) {
        if (!database.isLarge(ref)) {
            return blobs.memory().asSlice(database.valueOffset(ref), database.valueLength(ref));
        }
        byte[] encoded = attachment().codec.encode(database, ref, Records.CONTENT_MAX_BYTES);
        return encoded == null ? null : MemorySegment.ofArray(encoded);
    }

    /** Replaces the value of the located key, and frees it. */
    private void replaceWithStub(KeyPlaces database, long ref, long stub) {
        database.exchange(ref, stub);
        count(database.count, Slabs.offset(stub), 1);
        if (database.isLarge(ref)) {
            LargeValue value = database.large(ref);
            // Freeing a table value only reads its nodes, so it is safe under a view.
            if (value instanceof TableValue || !isViewed(value)) {
                keyspace.large().detach(database.at(ref), database.count).discard();
            } else {
                keyspace.dropLarge(database.at(ref), database.count);
            }
        }
        database.release(ref, database.slot);
    }

    void count(ByteCount owner, long stubAt, int sign) {
        long bytes = (long) sign * stubs.coldBytes(stubAt);
        owner.bytes += bytes;
        owner.coldBytes += bytes;
        coldKeys += sign;
    }

    /** Called when a cold value is overwritten or removed. */
    void drop(long stubAt, ByteCount owner) {
        count(owner, stubAt, -1);
        delete(stubs.id(stubAt));
    }

    private void delete(RecordId id) {
        if (keyspace.space().undo().isRecording()) {
            Records.push(id, deleted);
        } else {
            records.delete(id, keyspace.space().isViewOpen() && id.serial() <= viewSerial);
        }
    }

    void endSavepoint(boolean rolledBack) {
        RefStack unused = rolledBack ? written : deleted;
        RefStack used = rolledBack ? deleted : written;
        while (!unused.isEmpty()) {
            delete(Records.pop(unused));
        }
        while (!used.isEmpty()) {
            long _ = used.pop();
        }
    }

    /**
     * Applies {@link TierPolicy#relieve} if the memory has grown. No reference may be in use.
     *
     * @param unfinished a value that is being built and has no key yet
     */
    public void relieve(@Nullable Parted unfinished) {
        relievedAtBytes = Math.min(relievedAtBytes, slabs.usedBytes());
        if (slabs.usedBytes() - relievedAtBytes >= RELIEF_BYTES && attachment != null) {
            sweep.alsoSpill(unfinished);
            attachment.policy.relieve();
            sweep.alsoSpill(null);
            relievedAtBytes = slabs.usedBytes();
        }
    }

    // -- loading ------------------------------------------------------------------------------------------------

    /** Loads the value of the located key provisionally, and returns its reference. */
    long load(KeyPlaces database, long stub, boolean brief) {
        long at = Slabs.offset(stub);
        RecordId id = stubs.id(at);
        byte[] record = records.read(id);
        long ref = Blobs.isLarge(stubs.kind(at))
                ? decode(database, at, id, record)
                : unpack(database, stubs.kind(at), id, record, blobs.expireAt(at));
        database.exchange(stub, ref);
        count(database.count, at, -1);
        Load load = new Load(database, stub, ref, keyspace.changeCount(), brief);
        if (unsettled.size() < UNSETTLED_MAX) {
            unsettled.add(load);
        } else {
            keep(load);
        }
        return ref;
    }

    private long unpack(KeyPlaces database, int kind, RecordId id, byte[] record, long deadlineMillis) {
        int length = Records.contentLength(id);
        long ref = database.write(kind, length, length, deadlineMillis);
        MemorySegment.copy(record, 0, blobs.memory(), ValueLayout.JAVA_BYTE, database.valueOffset(ref), length);
        return ref;
    }

    private long decode(KeyPlaces database, long stubAt, RecordId id, byte[] record) {
        Database bench = workbench();
        // The cost of a load must not count against a budget, which would differ between the replicas.
        keyspace.withoutBudget(() -> decode(id, record, bench, NAME, 0));
        long decoded = bench.locate(NAME, 0, 0);
        int length = bench.valueLength(decoded);
        long ref = database.write(Blobs.kind(blobs.flags(bench.at(decoded))), length, length, blobs.expireAt(stubAt));
        database.copyValue(bench.at(decoded), Slabs.offset(ref));
        if (bench.isLarge(decoded)) {
            keyspace.large().transfer(Slabs.offset(ref), bench.count, database.count);
        }
        bench.removeLocated(decoded, false);
        return ref;
    }

    /** Decodes a large value into a database of any keyspace, on that keyspace's thread. */
    void decode(RecordId id, byte[] record, Database into, byte[] key, long deadlineMillis) {
        ValueCodec codec = attachment().codec;
        try {
            if (!into.keyspace.atTime(
                    0, () -> codec.decode(record, Records.contentLength(id), into, key, deadlineMillis))) {
                throw records.failure(id, new IOException("its content is malformed"));
            }
        } catch (RuntimeException e) {
            throw records.failure(id, e);
        }
    }

    private Database workbench() {
        if (workbench == null) {
            workbench = new Database(keyspace, -1);
            workbench.housekeeping = true;
        }
        return workbench;
    }

    // -- settling loads -----------------------------------------------------------------------------------------

    /** Returns the mark for a later {@link #settle}. */
    public int mark() {
        return unsettled.size();
    }

    /** Keeps or returns each value that was loaded since a mark. This invalidates the references to them. */
    public void settle(int mark) {
        if (unsettled.size() > mark) {
            TierPolicy.Retention retention = attachment().policy.retention();
            while (unsettled.size() > mark) {
                settle(unsettled.removeLast(), retention);
            }
        }
        if (keyspace.space().coldParts().needsTrim()) {
            keyspace.space().coldParts().trim();
        }
    }

    /** Settles the last load if it is a brief one. Such loads come from scans, which say nothing about heat. */
    void settleBriefLoad() {
        if (!unsettled.isEmpty() && unsettled.getLast().brief) {
            settle(unsettled.removeLast(), TierPolicy.Retention.NONE);
        }
    }

    private void settle(Load load, TierPolicy.Retention retention) {
        KeyPlaces database = load.database;
        byte[] key = database.key(load.stub);
        boolean unchanged =
                load.changeCount == keyspace.changeCount() && database.locate(key, 0, key.length) == load.ref;
        boolean stays = !unchanged
                || (database.isLarge(load.ref)
                        ? database.large(load.ref).isHeld()
                        : keyspace.strings().isHeld(load.ref))
                || retention == TierPolicy.Retention.ALL && !load.brief
                || retention == TierPolicy.Retention.REPEATED && !load.brief && recentReads.isRepeated(key, coldKeys);
        if (stays) {
            keep(load);
        } else {
            replaceWithStub(database, load.ref, load.stub);
        }
    }

    private void keep(Load load) {
        RecordId id = stubs.id(Slabs.offset(load.stub));
        delete(id);
        load.database.release(load.stub, Stubs.slot(id));
    }

    /** Moves the value of a key to memory for good. */
    public void recall(Database database, byte[] key) {
        int mark = mark();
        long _ = database.resident(database.locate(key, 0, key.length));
        while (unsettled.size() > mark) {
            keep(unsettled.removeLast());
        }
    }

    // -- views --------------------------------------------------------------------------------------------------

    void viewOpened() {
        viewSerial = records.lastSerial();
    }

    /** Returns a reader of cold values for the thread of a view. */
    ColdEntries coldEntries() {
        return new ColdEntries(this, blobs, stubs, records, keyspace.limits());
    }
}
