package dev.balsa.node.engine;

import dev.balsa.node.engine.memory.Slabs;
import dev.balsa.node.engine.value.Decimal;
import dev.balsa.node.engine.value.LargeValue;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.NavigableSet;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * One database of a keyspace. Keys are passed as slices of byte arrays. A lookup returns a reference (a nonzero long)
 * that is valid until the next change to any database of the keyspace. Owned by the engine thread.
 */
public final class Database extends KeyPlaces {
    /** The longest string that Redis embeds in its object (OBJECT ENCODING embstr). */
    static final int EMBSTR_MAX_BYTES = 44;

    /** A growing string doubles its capacity up to this size, and grows by a quarter above it. */
    private static final int DOUBLING_MAX_BYTES = 1 << 20;

    private static final int NUMBER = Blobs.kind(ValueType.STRING, Blobs.INT);

    private @Nullable Hashes hashes;
    private @Nullable Sets sets;
    private final byte[] digits = new byte[Decimal.LENGTH_MAX];

    Database(Keyspace keyspace, int index) {
        super(keyspace, index);
    }

    // -- lookup -------------------------------------------------------------------------------------------------

    /**
     * Returns the reference of a live key, or {@link Keyspace#MISSING}. A cold value is loaded from the {@link Tier}.
     * This has no visible effect (for the access statistics see {@link #touch}).
     */
    public long find(byte[] key, int offset, int length) {
        return resident(findKey(key, offset, length));
    }

    /** As {@link #find}, but the value may be {@linkplain #isCold cold}. */
    public long findKey(byte[] key, int offset, int length) {
        long ref = locate(key, offset, length);
        return ref == 0 || keyspace.isExpiredKey(Slabs.offset(ref)) ? missed(key, offset, length) : ref;
    }

    /** As {@link #find}, for one of very many keys. The reference is valid only until the next call. */
    public long findBriefly(byte[] key) {
        keyspace.tier().settleBriefLoad();
        long ref = findKey(key, 0, key.length);
        return ref != Keyspace.MISSING && isCold(ref) ? keyspace.tier().load(this, ref, true) : ref;
    }

    /** Returns the reference of a key, expired or not, without recording a miss. The value may be cold. */
    public long findStored(byte[] key, int offset, int length) {
        return locate(key, offset, length);
    }

    /** As {@link #find}, for a key that no command has named: it is also missing if its slot is hidden. */
    public long findVisible(byte[] key) {
        long ref = locate(key, 0, key.length);
        return ref == 0 || keyspace.slots().hides(slot) || keyspace.isExpiredKey(at(ref))
                ? Keyspace.MISSING
                : resident(ref);
    }

    /**
     * Returns the keys whose values have a tag, with one char for each byte. They must be looked up with {@link
     * #findVisible}, because replicas remove expired and hidden keys at their own pace.
     */
    public NavigableSet<String> tagged(String tag) {
        return tags.keys(tag);
    }

    /** Number of keys, as DBSIZE. */
    public long size() {
        return table == null ? 0 : table.size() - hiddenKeys(table);
    }

    /** Number of keys that have their own TTL. */
    public long sizeWithExpiry() {
        return expiry == null ? 0 : expiry.size() - expiry.ofFieldsOnly();
    }

    /** An estimate of the mean expiry time of the keys that have their own TTL; 0 if there are none. */
    public long meanExpiryMillis() {
        return expiry == null || sizeWithExpiry() == 0 ? 0 : expiry.meanMillis();
    }

    /** Number of hashes with at least one field TTL. */
    public long sizeWithFieldExpiry() {
        return expiry == null ? 0 : expiry.ofFields();
    }

    /** The sum of {@link #memoryBytes} over all keys. Memory that is waiting to be freed belongs to no database. */
    public long usedBytes() {
        keyspace.large().measure();
        return storage().usedBytes();
    }

    /** The part of {@link #usedBytes} that is in the disk tier. */
    public long coldBytes() {
        keyspace.large().measure();
        return count.coldBytes;
    }

    public int sizeOfSlot(int slot) {
        return table == null ? 0 : table.size(slot);
    }

    // -- change -------------------------------------------------------------------------------------------------

    /**
     * Sets a string, replacing any existing value. A canonical integer (Redis' rule: it prints back the same and has at
     * most 20 characters) is stored as a number.
     *
     * @param deadlineMillis the expiry time; 0 = none
     */
    public void setString(
            byte[] key, int offset, int length, byte[] value, int valueOffset, int valueLength, long deadlineMillis) {
        if (Decimal.isCanonical(value, valueOffset, valueLength)) {
            setInteger(key, offset, length, Decimal.parse(value, valueOffset, valueLength), deadlineMillis);
            return;
        }
        int form = valueLength <= EMBSTR_MAX_BYTES ? Blobs.EMBSTR : Blobs.RAW;
        int kind = Blobs.kind(ValueType.STRING, form);
        fill(
                put(locateForWrite(key, offset, length), kind, valueLength, deadlineMillis),
                value,
                valueOffset,
                valueLength);
    }

    /** As {@link #setString}, but the encoding is raw for any value. */
    public void setRaw(
            byte[] key, int offset, int length, byte[] value, int valueOffset, int valueLength, long deadlineMillis) {
        int kind = Blobs.kind(ValueType.STRING, Blobs.RAW);
        fill(
                put(locateForWrite(key, offset, length), kind, valueLength, deadlineMillis),
                value,
                valueOffset,
                valueLength);
    }

    /** Sets a raw string, and returns its memory for the caller to fill. */
    public MemorySegment putString(byte[] key, int length, long deadlineMillis) {
        long ref = put(
                locateForWrite(key, 0, key.length), Blobs.kind(ValueType.STRING, Blobs.RAW), length, deadlineMillis);
        return segment().asSlice(valueOffset(ref), length);
    }

    private void fill(long ref, byte[] value, int valueOffset, int valueLength) {
        long to = blobs.valueOffset(Slabs.offset(ref));
        MemorySegment.copy(value, valueOffset, blobs.memory(), ValueLayout.JAVA_BYTE, to, valueLength);
    }

    /** Sets an integer value with the given expiry time. */
    public void setInteger(byte[] key, int offset, int length, long value, long deadlineMillis) {
        putInteger(locateForWrite(key, offset, length), value, deadlineMillis);
    }

    /** Replaces the string that the last call of {@link #find} has returned with an integer, and keeps its TTL. */
    public void replaceFound(long ref, long value) {
        putInteger(ref, value, expireAtMillis(ref));
    }

    private void putInteger(long old, long value, long deadlineMillis) {
        blobs.writeInteger(Slabs.offset(put(old, NUMBER, 0, deadlineMillis)), value);
    }

    /**
     * Writes {@code value} at byte {@code at} of a string, zero-padding the string if needed and creating it if it is
     * missing. Keeps the TTL; the encoding becomes raw. Repeated appends are cheap, because the capacity grows
     * geometrically. Returns the new length.
     */
    public int setRange(byte[] key, int offset, int length, int at, byte[] value, int valueOffset, int valueLength) {
        long old = resident(locateForWrite(key, offset, length));
        long oldAt = Slabs.offset(old);
        int oldLength = old == 0 ? 0 : stringLength(old);
        int newLength = Math.max(oldLength, Math.addExact(at, valueLength));
        long to;
        // Bytes beyond the old length need not be restored.
        int from = Math.min(at, oldLength);
        if (old != 0
                && fitsInPlace(old, newLength)
                && keyspace.savepoint().tryEdit(this, old, from, Math.min(valueLength, oldLength - from))) {
            changed(key, keyOffset, keyLength);
            int flags = Blobs.asRaw(blobs.flags(oldAt));
            blobs.writeFlags(oldAt, flags);
            blobs.writeValueLength(oldAt, flags, newLength);
            touchWritten(oldAt);
            to = blobs.valueOffset(oldAt);
        } else {
            long ref = grown(old, oldLength, newLength);
            to = blobs.valueOffset(Slabs.offset(ref));
        }
        if (at > oldLength) {
            blobs.memory().asSlice(to + oldLength, at - oldLength).fill((byte) 0);
        }
        MemorySegment.copy(value, valueOffset, blobs.memory(), ValueLayout.JAVA_BYTE, to + at, valueLength);
        return newLength;
    }

    // -- by type ------------------------------------------------------------------------------------------------

    public Hashes hashes() {
        if (hashes == null) {
            hashes = new Hashes(this);
        }
        return hashes;
    }

    public Sets sets() {
        if (sets == null) {
            sets = new Sets(this);
        }
        return sets;
    }

    void releaseBuffers() {
        key = NO_KEY;
        hashes = null;
        sets = null;
    }

    // -- packed and large values --------------------------------------------------------------------------------

    /**
     * Replaces the key's value with a packed value of {@code bytes} bytes, which the caller writes at
     * {@link #valueOffset} of the returned reference.
     *
     * @param intset whether a set's bytes are an intset; otherwise a listpack or PackedFields
     * @param deadlineMillis the expiry time; 0 = none
     */
    public long putPacked(
            byte[] key, int offset, int length, ValueType type, boolean intset, int bytes, long deadlineMillis) {
        int kind = Blobs.kind(type, intset ? Blobs.INTSET : Blobs.LISTPACK);
        return put(locateForWrite(key, offset, length), kind, bytes, deadlineMillis);
    }

    /**
     * Resizes the packed value of a live key to {@code bytes} bytes and makes it writable in place. Keeps the TTL and
     * as many of the leading bytes as fit. Must be called before every change, even if the length stays the same.
     * Returns the reference.
     */
    public long resizePacked(byte[] key, int offset, int length, int bytes) {
        return resizeLocated(locateForWrite(key, offset, length), bytes);
    }

    /** Replaces the key's value with a large value, which the keyspace then owns; returns the reference. */
    public long putLarge(byte[] key, int offset, int length, ValueType type, LargeValue value, long deadlineMillis) {
        int kind = Blobs.kind(type, Blobs.LARGE);
        long ref = put(locateForWrite(key, offset, length), kind, Blobs.LARGE_BYTES, deadlineMillis);
        keyspace.large().attach(Slabs.offset(ref), value, count);
        tag(ref);
        return ref;
    }

    /** Removes a live key; false if there is none. */
    public boolean remove(byte[] key, int offset, int length) {
        return remove(key, offset, length, _ -> {});
    }

    /**
     * As {@link #remove(byte[], int, int)}; {@code look} receives the reference before the removal and must not look up
     * another key.
     */
    public boolean remove(byte[] key, int offset, int length, LongConsumer look) {
        long ref = table == null ? 0 : locateForWrite(key, offset, length);
        if (ref == 0) {
            return false;
        }
        look.accept(ref);
        removeLocated(ref, true);
        return true;
    }

    /** Sets the expiry time of a live key, or removes it if 0; false if there is no such key. */
    public boolean setExpiry(byte[] key, int offset, int length, long deadlineMillis) {
        long ref = table == null ? 0 : locateForWrite(key, offset, length);
        if (ref == 0) {
            return false;
        }
        if (hasFieldExpiry(ref)) {
            long timed = resizeLocated(ref, blobs.valueLength(at(ref)));
            blobs.writeOwnExpiry(at(timed), deadlineMillis);
            redateFields(timed);
        } else {
            redate(ref, deadlineMillis);
        }
        return true;
    }

    // -- field TTLs (FieldExpiry) ----------------------------------------------------------------------------

    /** Removes expired fields from the live hash of a key; returns the reference. */
    long purgeExpiredFields(byte[] key, int offset, int length) {
        return locateForWrite(key, offset, length);
    }

    /** Called after the field TTLs of a live hash have changed; returns the reference. */
    long redateFields(byte[] key, int offset, int length) {
        return redateFields(locate(key, offset, length));
    }

    /** As {@link #putPacked}, for a hash with field TTLs; {@code bytes} is the size of its fields. */
    long putTimed(byte[] key, int offset, int length, int bytes, long ownDeadlineMillis) {
        int kind = Blobs.kind(ValueType.HASH, Blobs.TIMED);
        long old = locateForWrite(key, offset, length);
        long ref = put(old, kind, Blobs.OWN_DEADLINE_BYTES + bytes, ownDeadlineMillis);
        blobs.writeOwnExpiry(at(ref), ownDeadlineMillis);
        return ref;
    }

    /** Adds space for the key's own expiry time to a large hash that gets field TTLs; returns the reference. */
    long timeLarge(byte[] key, int offset, int length) {
        // A copy from another group may have expired on its way, and must not vanish while it is being stored.
        long ref = locate(key, offset, length);
        long own = blobs.expireAt(at(ref));
        long timed = resizeLocated(ref, Blobs.LARGE_BYTES + Blobs.OWN_DEADLINE_BYTES);
        blobs.writeOwnExpiry(at(timed), own);
        return timed;
    }

    /** Copies the value of {@code ref} (any type) and its TTL to a key of {@code target}, replacing its value. */
    public void copy(long ref, Database target, byte[] key, int offset, int length) {
        place(ref, target, key, offset, length, true);
    }

    /** As {@link #copy}, and removes the key of {@code ref}; O(1) for large values. The two keys must differ. */
    public void move(long ref, Database target, byte[] key, int offset, int length) {
        byte[] own = blobs.key(at(ref));
        place(ref, target, key, offset, length, false);
        removeLocated(locate(own, 0, own.length), false);
    }

    private void place(long ref, Database target, byte[] key, int offset, int length, boolean copies) {
        long from = at(ref);
        long replaced = target.locateForWrite(key, offset, length);
        if (replaced == ref) {
            return;
        }
        int flags = blobs.flags(from);
        int valueLength = Blobs.isInteger(flags) ? 0 : blobs.valueLength(from);
        LargeValue twin = copies && Blobs.isLarge(flags) ? large(ref).copy() : null;
        long written = target.put(replaced, Blobs.kind(flags), valueLength, blobs.expireAt(from));
        copyValue(from, Slabs.offset(written));
        if (twin != null) {
            keyspace.large().attach(Slabs.offset(written), twin, target.count);
        } else if (Blobs.isLarge(flags)) {
            keyspace.large().transfer(Slabs.offset(written), count, target.count);
        }
        target.tag(written);
        if (blobs.hasFieldExpiry(at(written))) {
            target.redateFields(written);
        }
    }

    /** FLUSHDB, in bounded time; {@link Keyspace#reclaim} frees the memory later. */
    public void clear() {
        keyspace.emptied(index);
        if (table != null) {
            if (keyspace.savepoint().isOpen()) {
                // The stub of a loaded value must be retired with the storage that it belongs to.
                keyspace.tier().settle(0);
            }
            Storage flushed = storage();
            tags.dropped();
            storage(new Storage(null, null, new ByteCount(), new TagIndex(keyspace.space())));
            if (keyspace.savepoint().isOpen()) {
                keyspace.savepoint().flushed(this, flushed);
            } else {
                keyspace.drop(flushed);
            }
        }
    }

    // -- order --------------------------------------------------------------------------------------------------

    /** A live key picked by {@code seed}, or MISSING when there is none. */
    public long random(long seed) {
        return table == null || table.size() == 0 ? Keyspace.MISSING : new KeyOrder(keyspace, table).random(seed);
    }

    /** A key with a TTL, expired or not, picked by {@code seed}; MISSING if there is none. */
    public long randomWithExpiry(long seed) {
        return expiry == null ? Keyspace.MISSING : expiry.random(seed);
    }

    /**
     * Visits live keys starting at {@code cursor} until at least {@code count} keys were visited or skipped as expired
     * (all keys at the same position are visited together). Every key that exists throughout a full scan from 0 to 0 is
     * visited at least once, regardless of concurrent writes.
     *
     * @return the next cursor, or 0 at the end. Bits 46 to 33 of a cursor hold the slot at which the scan resumes, so
     *     the cursors of all groups share one order
     */
    public long scan(long cursor, int count, KeyVisitor visitor) {
        return table == null
                ? KeyOrder.afterOwnSlots(keyspace.slots(), cursor)
                : new KeyOrder(keyspace, table).scan(cursor, count, visitor);
    }

    /** As {@link #scan}, but visits at most {@code count} keys from the start of one slot. */
    public void scanSlot(int slot, int count, KeyVisitor visitor) {
        if (count > 0 && table != null) {
            new KeyOrder(keyspace, table).scanSlot(slot, count, visitor);
        }
    }

    /**
     * Visits about {@code count} live keys of a slot, starting at a position.
     *
     * @param from 0 for the first call, then the previous result
     * @return the next position, or -1 at the end
     */
    public long readSlot(int slot, long from, int count, KeyVisitor visitor) {
        return table == null ? -1 : new KeyOrder(keyspace, table).readSlot(slot, from, count, visitor);
    }

    /** As {@link #readSlot}, but also if the slot is hidden, as it is while its keys arrive. */
    public long readStoredSlot(int slot, long from, int count, KeyVisitor visitor) {
        return table == null ? -1 : new KeyOrder(keyspace, table, SlotFilter.NONE).readSlot(slot, from, count, visitor);
    }

    /** Receives references during a scan; must not change the keyspace. */
    public interface KeyVisitor {
        void visit(long ref);
    }

    // -- growing strings ----------------------------------------------------------------------------------------

    /** Allocates and links a new blob that starts with the old value (0 = none) and has spare capacity. */
    private long grown(long old, int oldLength, int newLength) {
        long oldAt = Slabs.offset(old);
        long deadline = old == 0 ? 0 : blobs.expireAt(oldAt);
        int more = newLength <= DOUBLING_MAX_BYTES ? newLength : newLength / 4;
        int spare = oldLength == 0 || newLength == oldLength ? 0 : more;
        int room = (int) Math.min(Integer.MAX_VALUE, (long) newLength + spare);
        long ref = write(Blobs.kind(ValueType.STRING, Blobs.RAW), newLength, room, deadline);
        long to = blobs.valueOffset(Slabs.offset(ref));
        if (old != 0 && Blobs.isInteger(blobs.flags(oldAt))) {
            int length = Decimal.write(blobs.integer(oldAt), digits);
            MemorySegment.copy(digits, 0, blobs.memory(), ValueLayout.JAVA_BYTE, to, length);
        } else if (old != 0) {
            MemorySegment.copy(blobs.memory(), blobs.valueOffset(oldAt), blobs.memory(), to, oldLength);
        }
        link(old, ref, deadline);
        return ref;
    }
}
