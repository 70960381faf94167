package dev.balsa.node.engine;

import dev.balsa.node.engine.value.LargeHash;
import dev.balsa.node.engine.value.PackedFields;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Builds a hash outside the keyspace and stores it under its key only at the end, so that a damaged file changes
 * nothing. The hash is packed if its fields are few and short. Fields must be added in order of expiry time, those
 * without a TTL last. An instance builds one hash.
 */
public final class HashBuilder {
    private final Database db;
    private final List<byte[]> names = new ArrayList<>();
    private final List<byte[]> values = new ArrayList<>();
    private long[] deadlines = new long[8];
    private @Nullable LargeHash large;
    private boolean twins;
    private boolean staysPacked;
    private boolean timed;

    public HashBuilder(Database db) {
        this.db = db;
    }

    /** Adds a field without a TTL. A duplicate is reported by {@link #hasTwins}. */
    public void add(byte[] name, byte[] value) {
        add(name, value, 0);
    }

    /** As {@link #add(byte[], byte[])}, with an expiry time; 0 = none. */
    public void add(byte[] name, byte[] value, long deadlineMillis) {
        int longer = Math.max(name.length, value.length);
        if (large == null && !staysPacked && longer > db.limits().hashMaxListpackValueBytes()) {
            makeLarge();
        }
        if (large != null) {
            twins |= !large.put(name, 0, name.length, value, 0, value.length, deadlineMillis);
            return;
        }
        if (names.size() == deadlines.length) {
            deadlines = Arrays.copyOf(deadlines, names.size() * 2);
        }
        deadlines[names.size()] = deadlineMillis;
        names.add(name);
        values.add(value);
        if (!staysPacked && names.size() > db.limits().hashMaxListpackEntries()) {
            makeLarge();
        }
    }

    /** True if a field was added twice. */
    public boolean hasTwins() {
        return twins || SetBuilder.hasTwins(names);
    }

    /** Keeps the hash packed regardless of the limits, as it was stored when they were higher. */
    public void keepPacked() {
        staysPacked = true;
    }

    /** Reserves space for field TTLs, even if no field has one. */
    public void keepExpiry() {
        timed = true;
    }

    /** Converts to a large hash, regardless of the number of fields. */
    public void makeLarge() {
        if (large == null) {
            large = new LargeHash(db.keyspace.space());
            for (int i = 0; i < names.size(); i++) {
                add(names.get(i), values.get(i), deadlines[i]);
            }
            names.clear();
            values.clear();
        }
    }

    public void discard() {
        if (large != null) {
            large.discard();
        }
    }

    /** Replaces the key's value with the hash. */
    public void store(byte[] key, int offset, int length, long deadlineMillis) {
        if (large != null) {
            long ref = db.putLarge(key, offset, length, ValueType.HASH, large, deadlineMillis);
            if (timed) {
                db.hashes().open(key, offset, length, ref);
                db.hashes().keepExpiry();
                db.redateFields(key, offset, length);
            }
        } else if (timed) {
            long ref = db.putTimed(key, offset, length, packedBytes(), deadlineMillis);
            write(db.valueOffset(ref) + Blobs.OWN_DEADLINE_BYTES);
            db.redateFields(key, offset, length);
        } else {
            long ref = db.putPacked(key, offset, length, ValueType.HASH, false, packedBytes(), deadlineMillis);
            write(db.valueOffset(ref));
        }
    }

    private int packedBytes() {
        int bytes = 0;
        for (int i = 0; i < names.size(); i++) {
            int deadline = timed ? PackedFields.numberBytes(deadlines[i]) : 0;
            bytes = Math.addExact(bytes, entryBytes(names.get(i)) + entryBytes(values.get(i)) + deadline);
        }
        return bytes;
    }

    private void write(long from) {
        PackedFields packs = new PackedFields(db.segment());
        long at = from;
        for (int i = 0; i < names.size(); i++) {
            at = packs.put(at, names.get(i), 0, names.get(i).length);
            at = packs.put(at, values.get(i), 0, values.get(i).length);
            at = timed ? packs.put(at, deadlines[i]) : at;
        }
    }

    private static int entryBytes(byte[] text) {
        return PackedFields.entryBytes(text, 0, text.length);
    }
}
