package dev.balsa.node.engine;

import dev.balsa.node.engine.memory.Slabs;
import dev.balsa.node.engine.value.Decimal;
import dev.balsa.node.engine.value.LargeValue;
import dev.balsa.node.engine.value.Prefetch;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * One database of a keyspace. Keys are given as a slice of a byte array. A lookup answers with a reference (an int,
 * never 0) that is valid until the next change of any database of the keyspace. Owned by the engine thread.
 */
public final class Database extends KeyPlaces {
    /** Longest string that Redis keeps in one piece with its object (OBJECT ENCODING embstr). */
    private static final int EMBSTR_MAX_BYTES = 44;

    /** Up to here a growing string doubles, above it grows by a quarter. */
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
     * Reference of a live key, or {@link Keyspace#MISSING}. Changes nothing (for the access statistics see {@link
     * #touch}).
     */
    public int find(byte[] key, int offset, int length) {
        int ref = locate(key, offset, length);
        return ref == 0 || keyspace.isExpiredKey(Slabs.offset(ref)) ? missed(key, offset, length) : ref;
    }

    /** Number of keys, as DBSIZE. */
    public long size() {
        return table == null ? 0 : table.size() - hiddenKeys(table);
    }

    /** A key will soon be looked up. */
    public void prefetch(Prefetch with, byte[] key, int offset, int length) {
        if (table != null) {
            with.add(table, KeyHash.slot(key, offset, length), KeyHash.hash(key, offset, length), blobs.memory());
        }
    }

    /** Number of keys with a deadline of their own. */
    public long sizeWithExpiry() {
        return expiry == null ? 0 : expiry.size() - expiry.ofFieldsOnly();
    }

    /** Number of hashes of which a field has a deadline. */
    public long sizeWithFieldExpiry() {
        return expiry == null ? 0 : expiry.ofFields();
    }

    /** Number of keys in a slot. */
    public int sizeOfSlot(int slot) {
        return table == null ? 0 : table.size(slot);
    }

    // -- change -------------------------------------------------------------------------------------------------

    /**
     * Sets a string, replacing whatever was there. Text of an integer that prints back the same (Redis' rule, at
     * most 20 characters) is kept as a number.
     *
     * @param deadlineMillis 0 = none
     */
    public void setString(
            byte[] key, int offset, int length, byte[] value, int valueOffset, int valueLength, long deadlineMillis) {
        if (Decimal.isCanonical(value, valueOffset, valueLength)) {
            setInteger(key, offset, length, Decimal.parse(value, valueOffset, valueLength), deadlineMillis);
            return;
        }
        int form = valueLength <= EMBSTR_MAX_BYTES ? Blobs.EMBSTR : Blobs.RAW;
        int kind = Blobs.kind(ValueType.STRING, form);
        int ref = put(locateForWrite(key, offset, length), kind, valueLength, deadlineMillis);
        long to = blobs.valueOffset(Slabs.offset(ref));
        MemorySegment.copy(value, valueOffset, blobs.memory(), ValueLayout.JAVA_BYTE, to, valueLength);
    }

    /** Sets a number; the deadline as given. */
    public void setInteger(byte[] key, int offset, int length, long value, long deadlineMillis) {
        int ref = put(locateForWrite(key, offset, length), NUMBER, 0, deadlineMillis);
        blobs.writeInteger(Slabs.offset(ref), value);
    }

    /**
     * Overwrites {@code value} at byte {@code at} of a string, growing it (zero bytes between) if needed; creates it if
     * it is missing. Keeps the deadline; the encoding becomes raw. Appending again and again is cheap (the room grows
     * geometrically). Returns the new length.
     */
    public int setRange(byte[] key, int offset, int length, int at, byte[] value, int valueOffset, int valueLength) {
        int old = locateForWrite(key, offset, length);
        long oldAt = Slabs.offset(old);
        int oldLength = old == 0 ? 0 : stringLength(old);
        int newLength = Math.max(oldLength, Math.addExact(at, valueLength));
        long to;
        if (old != 0 && fitsInPlace(old, newLength)) {
            changed(key, keyOffset, keyLength);
            int flags = Blobs.asRaw(blobs.flags(oldAt));
            blobs.writeFlags(oldAt, flags);
            blobs.writeValueLength(oldAt, flags, newLength);
            touchWritten(oldAt);
            to = blobs.valueOffset(oldAt);
        } else {
            int ref = grown(old, oldLength, newLength);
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

    // -- packed and large values --------------------------------------------------------------------------------

    /**
     * Replaces whatever the key holds by a packed value of {@code bytes} bytes, which the caller writes to {@link
     * #valueOffset} of the reference returned.
     *
     * @param intset whether a set's bytes are an intset; otherwise a listpack or PackedFields
     * @param deadlineMillis 0 = none
     */
    public int putPacked(
            byte[] key, int offset, int length, ValueType type, boolean intset, int bytes, long deadlineMillis) {
        int kind = Blobs.kind(type, intset ? Blobs.INTSET : Blobs.LISTPACK);
        return put(locateForWrite(key, offset, length), kind, bytes, deadlineMillis);
    }

    /**
     * Gives the packed value of a live key room for {@code bytes} bytes and has it ready to be changed in place: its
     * first bytes are what they were, as far as they fit. Keeps the deadline. Call it before every change, also
     * when the length stays. Returns the reference.
     */
    public int resizePacked(byte[] key, int offset, int length, int bytes) {
        return resizeLocated(locateForWrite(key, offset, length), bytes);
    }

    /** Replaces whatever the key holds by a large value, which is the keyspace's from now on; returns the reference. */
    public int putLarge(byte[] key, int offset, int length, ValueType type, LargeValue value, long deadlineMillis) {
        int kind = Blobs.kind(type, Blobs.LARGE);
        int ref = put(locateForWrite(key, offset, length), kind, Blobs.LARGE_BYTES, deadlineMillis);
        blobs.writeLargeId(Slabs.offset(ref), keyspace.large().add(value));
        return ref;
    }

    /** Removes a live key; false if there is none. */
    public boolean remove(byte[] key, int offset, int length) {
        return remove(key, offset, length, _ -> {});
    }

    /** As {@link #remove(byte[], int, int)}; {@code look} gets the reference before, and looks up no other key. */
    public boolean remove(byte[] key, int offset, int length, IntConsumer look) {
        int ref = table == null ? 0 : locateForWrite(key, offset, length);
        if (ref == 0) {
            return false;
        }
        look.accept(ref);
        removeLocated(ref, true);
        return true;
    }

    /** Sets or (0) removes the deadline of a live key; false if there is no such key. */
    public boolean setExpiry(byte[] key, int offset, int length, long deadlineMillis) {
        int ref = table == null ? 0 : locateForWrite(key, offset, length);
        if (ref == 0) {
            return false;
        }
        if (hasFieldExpiry(ref)) {
            int timed = resizeLocated(ref, blobs.valueLength(at(ref)));
            blobs.writeOwnExpiry(at(timed), deadlineMillis);
            redateFields(timed);
        } else {
            redate(ref, deadlineMillis);
        }
        return true;
    }

    // -- deadlines of fields (FieldExpiry) -------------------------------------------------------------------

    /** The live hash of a key, without the fields that are dead; returns the reference. */
    int purgeExpiredFields(byte[] key, int offset, int length) {
        return locateForWrite(key, offset, length);
    }

    /** The deadlines of the fields of a live hash have changed; returns the reference. */
    int redateFields(byte[] key, int offset, int length) {
        return redateFields(locate(key, offset, length));
    }

    /** As {@link #putPacked}, for a hash whose fields have deadlines; {@code bytes} are those of its fields. */
    int putTimed(byte[] key, int offset, int length, int bytes, long ownDeadlineMillis) {
        int kind = Blobs.kind(ValueType.HASH, Blobs.TIMED);
        int old = locateForWrite(key, offset, length);
        int ref = put(old, kind, Blobs.OWN_DEADLINE_BYTES + bytes, ownDeadlineMillis);
        blobs.writeOwnExpiry(at(ref), ownDeadlineMillis);
        return ref;
    }

    /** Makes room for the own deadline of a large hash whose fields get deadlines; returns the reference. */
    int timeLarge(byte[] key, int offset, int length) {
        int ref = locateForWrite(key, offset, length);
        long own = blobs.expireAt(at(ref));
        int timed = resizeLocated(ref, Blobs.LARGE_BYTES + Blobs.OWN_DEADLINE_BYTES);
        blobs.writeOwnExpiry(at(timed), own);
        return timed;
    }

    /**
     * Copies the value behind {@code ref} (any type) with its deadline to a key of {@code target}, replacing what is
     * there.
     */
    public void copy(int ref, Database target, byte[] key, int offset, int length) {
        place(ref, target, key, offset, length, true);
    }

    /** As {@link #copy}, and the key behind {@code ref} is removed; O(1) for large values. It must be another key. */
    public void move(int ref, Database target, byte[] key, int offset, int length) {
        byte[] own = blobs.key(at(ref));
        place(ref, target, key, offset, length, false);
        removeLocated(locate(own, 0, own.length), false);
    }

    private void place(int ref, Database target, byte[] key, int offset, int length, boolean copies) {
        long from = at(ref);
        int replaced = target.locateForWrite(key, offset, length);
        if (replaced == ref) {
            return;
        }
        int flags = blobs.flags(from);
        int valueLength = Blobs.isInteger(flags) ? 0 : blobs.valueLength(from);
        LargeValue twin = copies && Blobs.isLarge(flags) ? large(ref).copy() : null;
        int written = target.put(replaced, Blobs.kind(flags), valueLength, blobs.expireAt(from));
        copyValue(from, Slabs.offset(written));
        if (twin != null) {
            blobs.writeLargeId(Slabs.offset(written), keyspace.large().add(twin));
        }
        if (blobs.hasFieldExpiry(at(written))) {
            target.redateFields(written);
        }
    }

    /** FLUSHDB, in bounded time; memory is given back by {@link Keyspace#reclaim}. */
    public void clear() {
        keyspace.emptied(index);
        if (table != null) {
            keyspace.drop(table);
            table = null;
            expiry = null;
        }
    }

    // -- order --------------------------------------------------------------------------------------------------

    /** A live key picked by {@code seed}, or MISSING when there is none. */
    public int random(long seed) {
        return table == null || table.size() == 0 ? Keyspace.MISSING : new KeyOrder(keyspace, table).random(seed);
    }

    /** A key with a deadline, dead or not, picked by {@code seed}, or MISSING when none was met. */
    public int randomWithExpiry(long seed) {
        return expiry == null ? Keyspace.MISSING : expiry.random(seed);
    }

    /**
     * Visits live keys from {@code cursor} on until at least {@code count} were visited or passed as dead (all keys of
     * the same position are visited together). Every key present during a whole scan from 0 to 0 is visited at least
     * once, whatever is written in between.
     *
     * @return the cursor to go on with, 0 = the end. Bits 46 to 33 of a cursor are the slot where it goes on, so
     * cursors of all groups share one order
     */
    public long scan(long cursor, int count, KeyVisitor visitor) {
        return table == null ? 0 : new KeyOrder(keyspace, table).scan(cursor, count, visitor);
    }

    /** As {@link #scan}, within one slot, from its start, at most {@code count} keys. */
    public void scanSlot(int slot, int count, KeyVisitor visitor) {
        if (count > 0 && table != null) {
            new KeyOrder(keyspace, table).scanSlot(slot, count, visitor);
        }
    }

    /**
     * Visits about {@code count} live keys of a slot, from a place on.
     *
     * @param from 0 at first, then what was returned
     * @return where to go on, -1 = the end
     */
    public long readSlot(int slot, long from, int count, KeyVisitor visitor) {
        return table == null ? -1 : new KeyOrder(keyspace, table).readSlot(slot, from, count, visitor);
    }

    /** Receives references during a scan; must not change the keyspace. */
    public interface KeyVisitor {
        void visit(int ref);
    }

    // -- strings that grow --------------------------------------------------------------------------------------

    /** A new blob with the old value (0 = none) at its start and room to grow; linked. */
    private int grown(int old, int oldLength, int newLength) {
        long oldAt = Slabs.offset(old);
        long deadline = old == 0 ? 0 : blobs.expireAt(oldAt);
        int more = newLength <= DOUBLING_MAX_BYTES ? newLength : newLength / 4;
        int spare = oldLength == 0 || newLength == oldLength ? 0 : more;
        int room = (int) Math.min(Integer.MAX_VALUE, (long) newLength + spare);
        int ref = write(Blobs.kind(ValueType.STRING, Blobs.RAW), newLength, room, deadline);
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
