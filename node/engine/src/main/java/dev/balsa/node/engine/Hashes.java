package dev.balsa.node.engine;

import dev.balsa.node.engine.value.EncodingLimits;
import dev.balsa.node.engine.value.LargeHash;
import dev.balsa.node.engine.value.PackedFields;
import dev.balsa.node.engine.value.SplitMix64;
import dev.balsa.node.engine.value.StringView;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;

/**
 * Operations on hashes in any encoding: {@link PackedFields} (with TTLs, see {@link FieldExpiry}) or {@link LargeHash}.
 * Reads take a reference and skip expired fields; changes apply to the hash selected by {@link #open}. The views
 * returned by {@link #field} and {@link #value} are valid until the next change. Owned by the engine thread.
 */
public final class Hashes {
    private final Database db;
    private final PackedFields packs;
    private final StringView field;
    private final StringView value;
    private long expireAt;

    // The hash that is being changed.
    private byte[] key = new byte[0];
    private int keyOffset;
    private int keyLength;
    private long ref;

    Hashes(Database db) {
        this.db = db;
        packs = new PackedFields(db.segment());
        field = new StringView(db.segment());
        value = new StringView(db.segment());
    }

    /** Receives fields and their values; must not change the keyspace. */
    @FunctionalInterface
    public interface Visitor {
        void visit(StringView field, StringView value);
    }

    // -- reading ------------------------------------------------------------------------------------------------

    /** Number of fields. O(fields) for a packed hash; O(1) for a large one, or O(log fields) with TTLs. */
    public long size(long ref) {
        if (db.isLarge(ref)) {
            LargeHash large = large(ref);
            int expired = large.expiredBy(db.keyspace.expiredUpToMillis());
            if (expired > 0) {
                db.keyspace.dependsOnExpiry(large.expiryOfRank(expired - 1));
            }
            return large.size() - expired;
        }
        return (long) packs.count(pack(ref), end(ref)) / step(ref) - expiredFields(ref);
    }

    /** The number of expired fields of a packed hash, which are its first ones. */
    private int expiredFields(long ref) {
        int dead = 0;
        if (db.hasFieldExpiry(ref)) {
            long end = end(ref);
            for (long p = pack(ref); p < end && isExpired(p); p = packs.next(p, 3)) {
                dead++;
            }
        }
        return dead;
    }

    /** Looks up a field. If it exists, {@link #value} and {@link #expireAt} return its value and expiry time. */
    public boolean find(long ref, byte[] name, int offset, int length) {
        expireAt = 0;
        if (db.isLarge(ref)) {
            LargeHash large = large(ref);
            long found = large.table().find(name, offset, length);
            if (found == 0 || !isLive(large, found)) {
                return false;
            }
            large.value(found, value);
            expireAt = large.expireAt(found);
            return true;
        }
        int step = step(ref);
        long p = packs.find(pack(ref), end(ref), name, offset, length, step);
        if (p == PackedFields.NONE || (step == 3 && isExpired(p))) {
            return false;
        }
        value.entry(packs.next(p));
        expireAt = step == 3 ? db.keyspace.fields().expireAt(p) : 0;
        return true;
    }

    /** The field that {@link #random} picked. */
    public StringView field() {
        return field;
    }

    /** The value of the field that was found or picked last. */
    public StringView value() {
        return value;
    }

    /** The expiry time of the field that was found last, in Unix milliseconds; 0 = none. */
    public long expireAt() {
        return expireAt;
    }

    /** Visits all fields, in an order that depends only on the log. */
    public void forEach(long ref, Visitor visitor) {
        if (db.isLarge(ref)) {
            LargeHash large = large(ref);
            large.table().forEach(found -> visit(large, found, visitor));
            return;
        }
        int step = step(ref);
        long end = end(ref);
        for (long p = pack(ref); p < end; p = packs.next(p, step)) {
            if (step == 2 || !isExpired(p)) {
                visitor.visit(field.entry(p), value.entry(packs.next(p)));
            }
        }
    }

    /** Returns the names of the fields that have a TTL. O(fields). */
    public List<byte[]> namesWithExpiry(long ref) {
        List<byte[]> names = new ArrayList<>();
        if (db.hasFieldExpiry(ref)) {
            forEach(ref, (name, _) -> names.add(name.copy()));
            names.removeIf(name -> !find(ref, name, 0, name.length) || expireAt == 0);
        }
        return names;
    }

    /** Removes those of the named fields that expire by {@code millis}. For replay, during which nothing expires. */
    public void removeExpired(byte[] hash, List<byte[]> names, long millis) {
        long found = db.find(hash, 0, hash.length);
        if (found == Keyspace.MISSING || !db.hasFieldExpiry(found)) {
            return;
        }
        open(hash, 0, hash.length, found);
        for (byte[] name : names) {
            if (exists() && find(ref, name, 0, name.length) && expireAt != 0 && expireAt <= millis) {
                remove(name, 0, name.length);
            }
        }
    }

    private void visit(LargeHash large, long found, Visitor visitor) {
        if (isLive(large, found)) {
            visitor.visit(large.name(found, field), large.value(found, value));
        }
    }

    /**
     * Picks a field uniformly at random; see {@link #field} and {@link #value}. Returns a nonzero number that
     * identifies the field until the next change.
     */
    public long random(long ref, long seed) {
        if (db.isLarge(ref)) {
            LargeHash large = large(ref);
            LongPredicate live = found -> isLive(large, found);
            long found = large.table().random(seed, size(ref), live);
            large.name(found, field);
            large.value(found, value);
            return found;
        }
        int dead = expiredFields(ref);
        int step = step(ref);
        int all = packs.count(pack(ref), end(ref)) / step;
        int index = dead + (int) Math.unsignedMultiplyHigh(SplitMix64.mixed(seed), all - dead);
        long p = packs.next(pack(ref), step * index);
        field.entry(p);
        value.entry(packs.next(p));
        return index + 1L;
    }

    /**
     * Visits fields starting at {@code cursor} until at least {@code count} were visited or skipped as expired. A
     * packed hash is visited in one call. Returns the next cursor, or 0 at the end.
     */
    public long scan(long ref, long cursor, int count, Visitor visitor) {
        if (!db.isLarge(ref)) {
            forEach(ref, visitor);
            return 0;
        }
        LargeHash large = large(ref);
        return large.table().scan(cursor, count, found -> visit(large, found, visitor));
    }

    private LargeHash large(long ref) {
        return (LargeHash) db.large(ref);
    }

    private boolean isLive(LargeHash large, long found) {
        return large.timed() == 0 || !db.keyspace.isExpired(large.expireAt(found));
    }

    /** True if a field of a packed hash with field TTLs has expired. */
    private boolean isExpired(long p) {
        return db.keyspace.isExpired(db.keyspace.fields().expireAt(p));
    }

    /** The start offset of the fields of a packed hash. */
    private long pack(long ref) {
        return db.valueOffset(ref) + (db.hasFieldExpiry(ref) ? Blobs.OWN_DEADLINE_BYTES : 0);
    }

    /** The end offset of the fields of a packed hash. */
    private long end(long ref) {
        return db.valueOffset(ref) + db.valueLength(ref);
    }

    /** The number of entries per field. */
    private int step(long ref) {
        return db.hasFieldExpiry(ref) ? 3 : 2;
    }

    // -- changing -----------------------------------------------------------------------------------------------

    /** Selects the hash to change. If {@code ref} is MISSING, the first {@link #put} creates it. */
    public void open(byte[] key, int offset, int length, long ref) {
        this.key = key;
        keyOffset = offset;
        keyLength = length;
        boolean timed = ref != Keyspace.MISSING && db.hasFieldExpiry(ref);
        this.ref = timed ? db.purgeExpiredFields(key, offset, length) : ref;
    }

    /** True if the opened hash currently exists. */
    public boolean exists() {
        return ref != Keyspace.MISSING;
    }

    /** The reference of the opened hash, for reading. */
    public long ref() {
        return ref;
    }

    /** Declares how many fields will be put, so that a hash that cannot stay packed is converted in advance. */
    public void expect(int fields) {
        if (fields > limits().hashMaxListpackEntries() && !isLarge()) {
            toLarge();
        }
    }

    /** Sets a field and clears its TTL; true if the field is new. */
    public boolean put(byte[] name, int offset, int length, byte[] to, int toOffset, int toLength) {
        noteField(name, offset, length);
        if (exists() && !isLarge() && !db.hasFieldExpiry(ref) && fitsPacked(length, toLength)) {
            // The common case needs only one search.
            long p = packs.search(pack(ref), end(ref), name, offset, length, 2);
            if (tryWritePacked(p, name, offset, length, to, toOffset, toLength)) {
                return p <= 0;
            }
        }
        boolean there = exists() && find(ref, name, offset, length);
        write(name, offset, length, to, toOffset, toLength, 0);
        return !there;
    }

    /** Sets a field to {@code to[0, toLength)}, keeping its TTL. */
    public void update(byte[] name, int offset, int length, byte[] to, int toLength) {
        noteField(name, offset, length);
        boolean there = exists() && find(ref, name, offset, length);
        write(name, offset, length, to, 0, toLength, there ? expireAt : 0);
    }

    /** Sets the expiry time of an existing field, or removes it if 0. */
    public void setExpiry(byte[] name, int offset, int length, long deadlineMillis) {
        noteField(name, offset, length);
        find(ref, name, offset, length);
        byte[] kept = value.copy();
        write(name, offset, length, kept, 0, kept.length, deadlineMillis);
    }

    private void noteField(byte[] name, int offset, int length) {
        KeyChanges changes = db.keyspace().changes();
        if (changes != null) {
            changes.field(name, offset, length);
        }
    }

    private void write(
            byte[] name, int offset, int length, byte[] to, int toOffset, int toLength, long deadlineMillis) {
        if (!isLarge() && !fitsPacked(length, toLength)) {
            toLarge();
        }
        if (ref == Keyspace.MISSING) {
            ref = db.putPacked(key, keyOffset, keyLength, ValueType.HASH, false, 0, 0);
        }
        if (deadlineMillis != 0) {
            keepExpiry();
        }
        boolean timed = db.hasFieldExpiry(ref);
        if (!isLarge()) {
            if (timed) {
                writeTimed(name, offset, length, to, toOffset, toLength, deadlineMillis);
            } else {
                long p = packs.search(pack(ref), end(ref), name, offset, length, 2);
                if (!tryWritePacked(p, name, offset, length, to, toOffset, toLength)) {
                    toLarge();
                }
            }
        }
        if (isLarge()) {
            LargeHash large = (LargeHash) db.largeForWrite(ref);
            try {
                large.put(name, offset, length, to, toOffset, toLength, deadlineMillis);
            } finally {
                ref = db.storeRoots(ref, large);
            }
        }
        if (timed) {
            ref = db.redateFields(key, keyOffset, keyLength);
        }
    }

    private boolean fitsPacked(int nameLength, int valueLength) {
        return Math.max(nameLength, valueLength) <= limits().hashMaxListpackValueBytes();
    }

    /**
     * Sets a field of a packed hash without field TTLs. Returns false if the field is new and the hash is full.
     *
     * @param p the result of {@link PackedFields#search}
     */
    private boolean tryWritePacked(long p, byte[] name, int offset, int length, byte[] to, int toOffset, int toLength) {
        long from = pack(ref);
        int more = PackedFields.entryBytes(to, toOffset, toLength);
        if (p > 0) {
            long old = packs.next(p);
            var _ = packs.put(resize(old - from, packs.next(old) - old, more), to, toOffset, toLength);
        } else if (-p >= limits().hashMaxListpackEntries()) {
            return false;
        } else {
            int bytes = PackedFields.entryBytes(name, offset, length) + more;
            long at = packs.put(resize(end(ref) - from, 0, bytes), name, offset, length);
            var _ = packs.put(at, to, toOffset, toLength);
        }
        return true;
    }

    /** Sets a field of a packed hash with field TTLs: the field is removed and reinserted in expiry order. */
    private void writeTimed(
            byte[] name, int offset, int length, byte[] to, int toOffset, int toLength, long deadlineMillis) {
        long searched = packs.search(pack(ref), end(ref), name, offset, length, 3);
        long p = Math.max(PackedFields.NONE, searched);
        if (p == PackedFields.NONE && -searched >= limits().hashMaxListpackEntries()) {
            toLarge();
            return;
        }
        long place = p - pack(ref);
        boolean moves = p == PackedFields.NONE || db.keyspace.fields().expireAt(p) != deadlineMillis;
        if (p != PackedFields.NONE) {
            resize(place, packs.next(p, 3) - p, 0);
        }
        if (moves) {
            place = placeOf(deadlineMillis) - pack(ref);
        }
        int bytes = PackedFields.entryBytes(name, offset, length)
                + PackedFields.entryBytes(to, toOffset, toLength)
                + PackedFields.numberBytes(deadlineMillis);
        long at = packs.put(resize(place, 0, bytes), name, offset, length);
        var _ = packs.put(packs.put(at, to, toOffset, toLength), deadlineMillis);
    }

    /** Replaces {@code old} bytes at relative offset {@code place} with a gap of {@code bytes}; returns its offset. */
    private long resize(long place, long old, long bytes) {
        long total = end(ref) - pack(ref);
        long changed = total - old + bytes;
        long at = resize(Math.max(total, changed));
        packs.move(at + place + old, at + place + bytes, total - place - old);
        return (changed < total ? resize(changed) : at) + place;
    }

    /** The insertion point for a field with this expiry time: after all fields that expire no later. */
    private long placeOf(long deadlineMillis) {
        long end = end(ref);
        for (long p = deadlineMillis == 0 ? end : pack(ref); p < end; p = packs.next(p, 3)) {
            long there = db.keyspace.fields().expireAt(p);
            if (there == 0 || there > deadlineMillis) {
                return p;
            }
        }
        return end;
    }

    /** Removes a field, and the hash if it was the last one; false if the field does not exist. */
    public boolean remove(byte[] name, int offset, int length) {
        if (ref == Keyspace.MISSING || !find(ref, name, offset, length)) {
            return false;
        }
        noteField(name, offset, length);
        boolean timed = db.hasFieldExpiry(ref);
        if (size(ref) == 1) {
            db.remove(key, keyOffset, keyLength);
            ref = Keyspace.MISSING;
            return true;
        }
        if (isLarge()) {
            LargeHash large = (LargeHash) db.largeForWrite(ref);
            try {
                large.remove(name, offset, length);
            } finally {
                ref = db.storeRoots(ref, large);
            }
        } else {
            int step = step(ref);
            long p = packs.find(pack(ref), end(ref), name, offset, length, step);
            resize(p - pack(ref), packs.next(p, step) - p, 0);
        }
        if (timed) {
            ref = db.redateFields(key, keyOffset, keyLength);
        }
        return true;
    }

    // -- encodings ----------------------------------------------------------------------------------------------

    private boolean isLarge() {
        return ref != Keyspace.MISSING && db.isLarge(ref);
    }

    /** Adds space for field TTLs, unless the hash has it. */
    void keepExpiry() {
        if (db.hasFieldExpiry(ref)) {
            return;
        }
        if (isLarge()) {
            ref = db.timeLarge(key, keyOffset, keyLength);
            return;
        }
        byte[] old = db.segment().asSlice(pack(ref), db.valueLength(ref)).toArray(ValueLayout.JAVA_BYTE);
        PackedFields source = new PackedFields(MemorySegment.ofArray(old));
        int bytes = old.length + source.count(0, old.length) / 2 * PackedFields.numberBytes(0);
        ref = db.putTimed(key, keyOffset, keyLength, bytes, db.expireAtMillis(ref));
        long at = pack(ref);
        for (long p = 0; p < old.length; ) {
            long next = source.next(p, 2);
            MemorySegment.copy(source.memory(), p, packs.memory(), at, next - p);
            at = packs.put(at + next - p, 0);
            p = next;
        }
    }

    private void toLarge() {
        LargeHash large = new LargeHash(db.keyspace.space());
        long own = 0;
        boolean timed = false;
        if (ref != Keyspace.MISSING) {
            own = db.expireAtMillis(ref);
            timed = db.hasFieldExpiry(ref);
            int step = step(ref);
            long end = end(ref);
            for (long p = pack(ref); p < end; p = packs.next(p, step)) {
                byte[] name = field.entry(p).copy();
                byte[] to = value.entry(packs.next(p)).copy();
                long dies = timed ? db.keyspace.fields().expireAt(p) : 0;
                large.put(name, 0, name.length, to, 0, to.length, dies);
            }
        }
        ref = db.putLarge(key, keyOffset, keyLength, ValueType.HASH, large, own);
        if (timed) {
            ref = db.timeLarge(key, keyOffset, keyLength);
        }
    }

    /** Resizes the packed hash to hold {@code bytes} bytes of fields; returns their start offset. */
    private long resize(long bytes) {
        int own = db.hasFieldExpiry(ref) ? Blobs.OWN_DEADLINE_BYTES : 0;
        ref = db.resizePacked(key, keyOffset, keyLength, Math.toIntExact(own + bytes));
        return pack(ref);
    }

    private EncodingLimits limits() {
        return db.keyspace.limits();
    }
}
