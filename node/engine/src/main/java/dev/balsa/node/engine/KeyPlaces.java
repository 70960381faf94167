package dev.balsa.node.engine;

import dev.balsa.node.engine.memory.Slabs;
import dev.balsa.node.engine.module.ModuleValue;
import dev.balsa.node.engine.value.LargeHash;
import dev.balsa.node.engine.value.TableCursor;
import dev.balsa.node.engine.value.TableValue;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The storage of a database's keys: adds a key and its value to memory, the table and the expiry index, and removes
 * them. Each call operates on one key, which {@link #locate} records. Owned by the engine thread.
 */
abstract sealed class KeyPlaces extends References permits Database {
    /** The maximum number of expired fields of a large hash that a write removes as a side effect. */
    private static final int DEAD_FIELDS_MAX = 64;

    static final byte[] NO_KEY = {};

    private int viewIndex;

    @Nullable
    SlotTable table;

    @Nullable
    ExpiryIndex expiry;

    /** The blobs of the keys, and the large values. */
    ByteCount count = new ByteCount();

    TagIndex tags;

    /** The number by which an open {@link Savepoint} knows this database; -1 if it does not. */
    int savepointNumber = -1;

    // The key of the current call, set by locate().
    byte[] key = NO_KEY;
    int keyOffset;
    int keyLength;
    int slot;

    KeyPlaces(Keyspace keyspace, int index) {
        super(keyspace, index);
        this.viewIndex = index;
        tags = new TagIndex(keyspace.space());
    }

    /** The content of a database. */
    record Storage(@Nullable SlotTable table, @Nullable ExpiryIndex expiry, ByteCount count, TagIndex tags) {
        long usedBytes() {
            return count.bytes
                    + (table == null ? 0 : table.size() * Long.BYTES)
                    + (expiry == null ? 0 : (long) expiry.size() * ExpiryIndex.ENTRY_BYTES);
        }
    }

    Storage storage() {
        return new Storage(table, expiry, count, tags);
    }

    void storage(Storage other) {
        table = other.table;
        expiry = other.expiry;
        count = other.count;
        tags = other.tags;
    }

    /** Returns the reference of a key, expired or not, or 0. The table and the fields above record the position. */
    @SuppressWarnings("ReferenceEquality")
    long locate(byte[] key, int offset, int length) {
        if (this.key != key) {
            // Most keys share their array with the previous one, and the collector's write barrier is not free.
            this.key = key;
        }
        keyOffset = offset;
        keyLength = length;
        long position = keyspace.upcoming().position(key, offset, length);
        slot = KeyHash.slotOf(position);
        return table == null ? 0 : table.locate(slot, KeyHash.hashOf(position), key, offset, length);
    }

    /** As {@link #locate}, but first removes the key if it has expired, or else its expired fields. */
    long locateForWrite(byte[] key, int offset, int length) {
        if (table == null) {
            table = new SlotTable(slabs, blobs, keyspace.leaving(), of -> keyspace.shared(viewIndex, of));
        }
        long ref = observed(locate(key, offset, length));
        long due = ref == 0 ? 0 : blobs.expireAt(at(ref));
        if (due == 0 || !keyspace.isPast(due)) {
            return ref;
        }
        if (keyspace.isExpiredKey(at(ref))) {
            removeExpired(ref);
            return locate(key, offset, length);
        }
        removeExpiredFields(ref, DEAD_FIELDS_MAX);
        return locate(key, offset, length);
    }

    /** Loads the value of the located key if the observer would read it in the middle of a change. */
    private long observed(long ref) {
        return ref != 0 && isCold(ref) && keyspace.observer().readsOldValues(index) ? resident(ref) : ref;
    }

    /** Loads the value of the located key if it is cold, and returns the reference. */
    long resident(long ref) {
        return ref != 0 && isCold(ref) ? keyspace.tier().load(this, ref, false) : ref;
    }

    /** Allocates and links a value for the located key; the caller writes its bytes. Returns the reference. */
    long put(long old, int kind, int valueLength, long deadlineMillis) {
        long bytes = bytes(kind, valueLength, deadlineMillis);
        boolean inPlace = old != 0 && slabs.capacity(old) == Slabs.capacityFor(bytes) && isChangeable(old, slot);
        if (!inPlace) {
            long ref = write(kind, valueLength, valueLength, deadlineMillis);
            changed(key, keyOffset, keyLength, old == 0, old);
            dropValue(old);
            relink(old, ref, deadlineMillis);
            return ref;
        }
        reserveExpiry(deadlineMillis);
        changed(key, keyOffset, keyLength, false, old);
        dropValue(old);
        long at = Slabs.offset(old);
        int entry = Blobs.hasExpiry(blobs.flags(at)) ? blobs.expiryEntry(at) : 0;
        int flags = Blobs.flags(kind, keyLength, valueLength, deadlineMillis != 0);
        blobs.writeHead(at, flags, key, keyOffset, keyLength, valueLength);
        writeExpiry(old, entry, deadlineMillis);
        touchWritten(at);
        return old;
    }

    private void dropValue(long ref) {
        if (ref != 0 && isLarge(ref)) {
            untag(ref);
            keyspace.dropLarge(at(ref), count);
        } else if (ref != 0 && isCold(ref)) {
            keyspace.tier().drop(at(ref), count);
        }
    }

    /** Adds a key to the index of tags. */
    void tag(long ref) {
        List<String> own = tagsOf(ref);
        if (!own.isEmpty()) {
            tags.add(key(ref), own);
        }
    }

    void untag(long ref) {
        List<String> own = tagsOf(ref);
        if (!own.isEmpty()) {
            tags.remove(key(ref), own);
        }
    }

    private List<String> tagsOf(long ref) {
        return isLarge(ref) && type(ref) == ValueType.MODULE ? ((ModuleValue) large(ref)).tags() : List.of();
    }

    private void reserveExpiry(long deadlineMillis) {
        if (deadlineMillis != 0) {
            expiry().reserve();
        }
    }

    private long bytes(int kind, int valueLength, long deadlineMillis) {
        return Blobs.bytes(Blobs.flags(kind, keyLength, valueLength, deadlineMillis != 0), keyLength, valueLength);
    }

    /** Allocates a blob and writes all but its value and expiry entry. If this throws, nothing else has changed. */
    long write(int kind, int valueLength, int valueRoom, long deadlineMillis) {
        reserveExpiry(deadlineMillis);
        int flags = Blobs.flags(kind, keyLength, valueRoom, deadlineMillis != 0);
        long ref = slabs.allocate(Blobs.bytes(flags, keyLength, valueRoom));
        keyspace.savepoint().allocated(this, ref);
        long at = Slabs.offset(ref);
        blobs.writeHead(at, flags, key, keyOffset, keyLength, valueLength);
        blobs.writeClock(at, keyspace.accessClock().first(accessPolicy(), keyspace.nowMillis()));
        return ref;
    }

    /** Replaces {@code old} (0 = none) with {@code ref} and releases the old blob. */
    void link(long old, long ref, long deadlineMillis) {
        changed(key, keyOffset, keyLength, old == 0, old);
        relink(old, ref, deadlineMillis);
    }

    private void relink(long old, long ref, long deadlineMillis) {
        SlotTable keys = keys();
        long oldAt = Slabs.offset(old);
        int entry = 0;
        if (old == 0) {
            keys.insert(ref);
            count.bytes += slabs.capacity(ref);
        } else {
            entry = Blobs.hasExpiry(blobs.flags(oldAt)) ? blobs.expiryEntry(oldAt) : 0;
            blobs.writeClock(Slabs.offset(ref), blobs.clock(oldAt));
            touchWritten(Slabs.offset(ref));
            keys.replace(ref);
            count.bytes += slabs.capacity(ref) - slabs.capacity(old);
            release(old, slot);
        }
        writeExpiry(ref, entry, deadlineMillis);
    }

    /** Replaces the blob of the located key with an equivalent one, which is no change. The caller owns the old blob. */
    void exchange(long old, long ref) {
        blobs.writeClock(at(ref), blobs.clock(at(old)));
        if (Blobs.hasExpiry(blobs.flags(at(old)))) {
            blobs.writeExpiry(at(ref), blobs.expireAt(at(old)));
            blobs.writeExpiryEntry(at(ref), blobs.expiryEntry(at(old)));
        }
        keys().replace(ref);
        relinkExpiry(ref);
        count.bytes += slabs.capacity(ref) - slabs.capacity(old);
    }

    /** Frees the blob of a key in a slot, immediately or once no view or savepoint needs it. */
    void release(long ref, int of) {
        if (!keyspace.savepoint().tryRetire(this, ref)) {
            keyspace.release(ref, viewIndex, of);
        }
    }

    /** As {@link #release(long, int)}, for a key whose slot is not at hand. Only a view makes the slot matter. */
    void release(long ref) {
        byte[] name = keyspace.space().isViewOpen() ? key(ref) : NO_KEY;
        release(ref, KeyHash.slot(name, 0, name.length));
    }

    boolean isChangeable(long ref, int of) {
        return keyspace.changeable(ref, viewIndex, of) && !keyspace.savepoint().needs(ref);
    }

    @Override
    void editing(long ref) {
        keyspace.savepoint().editing(this, ref);
    }

    /** Stores the roots of a key's value after a change. Returns the reference, which is new if a view has the old. */
    long storeRoots(long old, TableValue value) {
        long ref = old;
        if (keyspace.savepoint().needs(old)
                || !keyspace.space().isUnshared(old) && !keyspace.large().isCurrent(at(old), value)) {
            byte[] name = blobs.key(at(old));
            if (locate(name, 0, name.length) != old) {
                throw new IllegalStateException("A value was changed through a stale reference");
            }
            ref = slabs.copy(old);
            keyspace.savepoint().allocated(this, ref);
            keys().replace(ref);
            relinkExpiry(ref);
            release(old, slot);
        }
        keyspace.large().recount(at(ref), value, count);
        if (!keyspace.large().isCurrent(at(ref), value)) {
            keyspace.large().update(at(ref), value);
        }
        return ref;
    }

    /** Makes the TTL index refer to the copy of a key's blob. */
    void relinkExpiry(long copy) {
        if (Blobs.hasExpiry(blobs.flags(at(copy)))) {
            expiry().relink(blobs.expiryEntry(at(copy)), copy);
        }
    }

    private void writeExpiry(long ref, int entry, long deadlineMillis) {
        long at = Slabs.offset(ref);
        if (deadlineMillis != 0) {
            blobs.writeExpiry(at, deadlineMillis);
            if (entry == 0) {
                blobs.writeExpiryEntry(at, expiry().add(ref, deadlineMillis));
            } else {
                expiry().move(entry, ref, deadlineMillis);
                blobs.writeExpiryEntry(at, entry);
            }
        } else if (entry != 0) {
            expiry().remove(entry);
        }
    }

    long resizeLocated(long old, int bytes) {
        changed(key, keyOffset, keyLength);
        long oldAt = at(old);
        int flags = blobs.flags(oldAt);
        if (fitsInPlace(old, bytes)
                && slabs.capacity(old) == capacityFor(flags, bytes)
                && !keyspace.savepoint().needs(old)) {
            blobs.writeValueLength(oldAt, flags, bytes);
            touchWritten(oldAt);
            return old;
        }
        long deadline = blobs.expireAt(oldAt);
        long ref = write(Blobs.kind(flags), bytes, bytes, deadline);
        int kept = Math.min(bytes, blobs.valueLength(oldAt));
        long to = blobs.valueOffset(Slabs.offset(ref));
        MemorySegment.copy(blobs.memory(), blobs.valueOffset(oldAt), blobs.memory(), to, kept);
        link(old, ref, deadline);
        return ref;
    }

    private long capacityFor(int flags, int valueLength) {
        return Slabs.capacityFor(Blobs.bytes(flags, keyLength, valueLength));
    }

    boolean fitsInPlace(long ref, int newLength) {
        long at = Slabs.offset(ref);
        int flags = blobs.flags(at);
        return !Blobs.isInteger(flags)
                && (newLength <= 0xff || Blobs.isWideValue(flags))
                && blobs.valueOffset(at) - at + newLength <= slabs.capacity(ref)
                && keyspace.changeable(ref, viewIndex, slot);
    }

    /** Sets the expiry slot of the located key; returns the reference. */
    long redate(long ref, long deadlineMillis) {
        long at = Slabs.offset(ref);
        int flags = blobs.flags(at);
        if (!Blobs.hasExpiry(flags) && deadlineMillis == 0) {
            return ref;
        }
        changed(key, keyOffset, keyLength);
        if (Blobs.hasExpiry(flags)
                && deadlineMillis != 0
                && keyspace.changeable(ref, viewIndex, slot)
                && keyspace.savepoint().tryEdit(this, ref, 0, 0)) {
            blobs.writeExpiry(at, deadlineMillis);
            expiry().move(blobs.expiryEntry(at), ref, deadlineMillis);
            return ref;
        }
        int valueLength = Blobs.isInteger(flags) ? 0 : blobs.valueLength(at);
        long written = write(Blobs.kind(flags), valueLength, valueLength, deadlineMillis);
        copyValue(at, Slabs.offset(written));
        link(ref, written, deadlineMillis);
        return written;
    }

    long redateFields(long ref) {
        long next = keyspace.fields().next(at(ref), keyspace.large()::get);
        long own = blobs.ownExpiry(at(ref));
        long dated = redate(ref, FieldExpiry.earlier(own, next));
        if (next != Long.MAX_VALUE) {
            expiry().mark(blobs.expiryEntry(at(dated)), own == 0);
        }
        return dated;
    }

    /** Removes expired fields of the located hash (about {@code limit} if it is large); returns the work done. */
    private int removeExpiredFields(long ref, int limit) {
        overwriting(key, keyOffset, keyLength);
        housekeeping = true;
        long live = ref;
        int work = 1;
        List<byte[]> names = new ArrayList<>();
        if (isLarge(ref)) {
            LargeHash hash = (LargeHash) largeUnmarked(ref);
            try {
                work += hash.removeDue(keyspace.logMillis(), limit, names::add);
            } finally {
                live = storeRoots(ref, hash);
            }
        } else {
            int dead = keyspace.fields().expiredBytes(at(ref), keyspace.logMillis());
            if (dead > 0) {
                names.addAll(keyspace.fields().firstNames(at(ref), dead));
                live = resizeLocated(ref, valueLength(ref));
                keyspace.fields().removeFirst(at(live), dead);
                live = resizeLocated(live, valueLength(live) - dead);
            }
        }
        live = redateFields(live);
        housekeeping = false;
        if (!names.isEmpty() && !keyspace.slots().hides(slot)) {
            keyspace.listener().fieldsExpired(index, blobs.key(at(live)), names);
        }
        return work;
    }

    private void removeExpired(long ref) {
        overwriting(key, keyOffset, keyLength);
        if (!keyspace.slots().hides(slot)) {
            long own = blobs.hasFieldExpiry(at(ref)) ? blobs.ownExpiry(at(ref)) : blobs.expireAt(at(ref));
            if (own == 0 || own > keyspace.logMillis()) {
                keyspace.listener()
                        .lastFieldsExpired(
                                index,
                                blobs.key(at(ref)),
                                keyspace.fields().count(at(ref), keyspace.large()::get),
                                () -> keyspace.fields().names(at(ref), keyspace.large()::get));
            } else {
                keyspace.listener().expired(index, blobs.key(at(ref)));
            }
        }
        housekeeping = true;
        removeLocated(ref, true);
        housekeeping = false;
    }

    void removeLocated(long ref, boolean dropLarge) {
        changed(key, keyOffset, keyLength, false, ref);
        long at = at(ref);
        if (dropLarge) {
            dropValue(ref);
        } else {
            untag(ref);
        }
        if (Blobs.hasExpiry(blobs.flags(at))) {
            expiry().remove(blobs.expiryEntry(at));
        }
        keys().remove();
        count.bytes -= slabs.capacity(ref);
        release(ref, slot);
    }

    /** Takes a key out of the database for a rollback. Nothing is freed or reported. */
    void unlink(long ref) {
        byte[] name = key(ref);
        if (locate(name, 0, name.length) != ref) {
            return; // A command has failed before it linked its blob.
        }
        long at = at(ref);
        if (isLarge(ref)) {
            untag(ref);
            keyspace.large().unlink(at, count);
        } else if (isCold(ref)) {
            keyspace.tier().count(count, at, -1);
        }
        if (Blobs.hasExpiry(blobs.flags(at))) {
            expiry().remove(blobs.expiryEntry(at));
        }
        keys().remove();
        count.bytes -= slabs.capacity(ref);
    }

    /** Returns a key that was unlinked, replaced or removed to the database. */
    void restore(long ref) {
        byte[] name = key(ref);
        long at = at(ref);
        long _ = locate(name, 0, name.length);
        keys().insert(ref);
        count.bytes += slabs.capacity(ref);
        if (isLarge(ref)) {
            keyspace.large().restore(at, count);
            tag(ref);
        } else if (isCold(ref)) {
            keyspace.tier().count(count, at, 1);
        }
        if (Blobs.hasExpiry(blobs.flags(at))) {
            blobs.writeExpiryEntry(at, expiry().add(ref, blobs.expireAt(at)));
        }
        if (blobs.hasFieldExpiry(at) && keyspace.fields().next(at, keyspace.large()::get) != Long.MAX_VALUE) {
            expiry().mark(blobs.expiryEntry(at), blobs.ownExpiry(at) == 0);
        }
    }

    private SlotTable keys() {
        if (table == null) {
            throw new IllegalStateException("No table: nothing was located");
        }
        return table;
    }

    ExpiryIndex expiry() {
        if (expiry == null) {
            expiry = new ExpiryIndex(slabs, blobs);
        }
        return expiry;
    }

    // -- slots that the group does not own ----------------------------------------------------------------------

    /** The number of keys hidden from clients because their slots are being imported or have been migrated away. */
    long hiddenKeys(SlotTable keys) {
        long hidden = 0;
        if (keyspace.slots().mayHide()) {
            for (int at = 0; at < KeyHash.SLOTS; at++) {
                hidden += keys.size(at) > 0 && keyspace.slots().hides(at) ? keys.size(at) : 0;
            }
        }
        return hidden;
    }

    /** Removes at most {@code limit} keys of a slot that the group does not own, without notifications. */
    static int removeKeys(KeyPlaces[] databases, int of, int limit) {
        int removed = 0;
        for (KeyPlaces database : databases) {
            removed += database.removeKeys(of, limit - removed);
        }
        return removed;
    }

    /** Removes all keys and fields that have expired by the log time, ahead of housekeeping. */
    public void purgeExpired() {
        int _ = removeDue(Integer.MAX_VALUE);
    }

    /** Removes the keys and fields of a slot that have expired by the current time, ahead of housekeeping. */
    public void purgeExpired(int of) {
        if (table == null) {
            return;
        }
        List<byte[]> due = new ArrayList<>();
        for (TableCursor keys = table.cursor(of, 0); keys.next(); ) {
            long at = at(keys.ref());
            if (blobs.expireAt(at) != 0 && keyspace.isPast(blobs.expireAt(at))) {
                due.add(blobs.key(at));
            }
        }
        due.forEach(name -> locateForWrite(name, 0, name.length));
    }

    private int removeKeys(int of, int limit) {
        int removed = 0;
        long hash = 0;
        while (table != null && removed < limit) {
            TableCursor first = table.cursor(of, hash);
            if (!first.next()) {
                break;
            }
            hash = first.hash();
            byte[] name = blobs.key(at(first.ref()));
            housekeeping = true;
            removeLocated(locate(name, 0, name.length), true);
            housekeeping = false;
            removed++;
        }
        return removed;
    }

    // -- called by the keyspace ---------------------------------------------------------------------------------

    /** Sets the database's index in the snapshot view that is being taken. */
    void viewIndex(int viewIndex) {
        this.viewIndex = viewIndex;
    }

    @Nullable
    SlotTable table() {
        return table;
    }

    long heapBytes() {
        return (table == null ? 0 : SlotTable.ROOTS_BYTES) + (expiry == null ? 0 : expiry.heapBytes());
    }

    long nextExpiryMillis() {
        return expiry == null ? Long.MAX_VALUE : expiry.nextMillis();
    }

    void rewind(long millis) {
        if (expiry != null) {
            expiry.rewind(millis);
        }
    }

    int removeDue(int limit) {
        int removed = 0;
        while (expiry != null && removed < limit) {
            long ref = expiry.due(keyspace.logMillis(), limit);
            if (ref == 0) {
                break;
            }
            byte[] dead = blobs.key(at(ref));
            long located = observed(locate(dead, 0, dead.length));
            if (keyspace.fields().isExpired(at(located), keyspace.large()::get, keyspace.logMillis())) {
                removeExpired(located);
                removed++;
            } else {
                removed += removeExpiredFields(located, limit - removed);
            }
        }
        return removed;
    }
}
