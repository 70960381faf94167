package dev.balsa.node.engine;

import dev.balsa.node.engine.memory.Slabs;
import dev.balsa.node.engine.value.HashTable;
import dev.balsa.node.engine.value.LargeHash;
import dev.balsa.node.engine.value.PackedFields;
import dev.balsa.node.engine.value.StringView;
import java.util.ArrayList;
import java.util.List;

/*
 * The problem: hash fields expire individually, and the key expires with the last one. Key lookups must not become
 * slower for it, and removing expired fields from memory must be housekeeping that changes no reply.
 *
 *     the key's blob   flags | expiry slot: the earliest expiry time of the key and its fields | key | value
 *
 *     value, packed    own expiry time: 8 | field, value, expiry time, ... (PackedFields)   ascending, 0 (none) last
 *            large     roots: 10 | own expiry time: 8                     expiry times are stored with the fields
 *
 * Lookups and ExpiryIndex compare only the expiry slot with the current time, and examine the hash only when the slot
 * is due. The key has expired if its own expiry time has passed or all of its fields have expired. Otherwise the
 * expired fields are removed by the next write to the key or by Keyspace.removeDue, and readers skip them until then.
 * The order and the random picks of a hash depend only on its live fields, so the time of the removal is not
 * observable.
 *
 *     next, isExpired: O(expired fields) packed, O(log fields) large
 */

/** Derives a key's expiry from the TTLs of its fields. Immutable; used by the engine thread and snapshot threads. */
final class FieldExpiry {
    private final Blobs blobs;
    private final PackedFields packs;

    FieldExpiry(Blobs blobs) {
        this.blobs = blobs;
        packs = new PackedFields(blobs.memory());
    }

    /** The start offset of the fields of a packed hash. */
    private long pack(long at) {
        return blobs.valueOffset(at) + Blobs.OWN_DEADLINE_BYTES;
    }

    /** The end offset of the fields of a packed hash. */
    private long end(long at) {
        return blobs.valueOffset(at) + blobs.valueLength(at);
    }

    /** The earliest expiry time of a field; Long.MAX_VALUE if no field has a TTL. */
    long next(long at, LargeValues.View large) {
        if (Blobs.isLarge(blobs.flags(at))) {
            return ((LargeHash) large.get(at)).expiryOfRank(0);
        }
        long first = pack(at);
        return first == end(at) || expireAt(first) == 0 ? Long.MAX_VALUE : expireAt(first);
    }

    /** The next expiry time of the key or one of its fields, identical on all replicas; 0 = none. */
    long nextChange(long at, LargeValues.View large, long millis) {
        long due = blobs.expireAt(at);
        // The slot may still hold the expiry time of expired fields that this replica has not yet removed.
        return due != 0 && blobs.hasFieldExpiry(at) ? earlier(blobs.ownExpiry(at), nextAfter(at, large, millis)) : due;
    }

    /** The earliest expiry time of a field after {@code millis}; Long.MAX_VALUE if there is none. */
    long nextAfter(long at, LargeValues.View large, long millis) {
        if (Blobs.isLarge(blobs.flags(at))) {
            LargeHash hash = (LargeHash) large.get(at);
            return hash.expiryOfRank(hash.expiredBy(millis));
        }
        long next = Long.MAX_VALUE;
        long end = end(at);
        for (long p = pack(at); p < end; p = packs.next(p, 3)) {
            long deadline = expireAt(p);
            next = deadline > millis ? Math.min(next, deadline) : next;
        }
        return next;
    }

    /** The number of fields, expired or not. */
    long count(long at, LargeValues.View large) {
        if (Blobs.isLarge(blobs.flags(at))) {
            return ((LargeHash) large.get(at)).size();
        }
        long count = 0;
        for (long p = pack(at); p < end(at); p = packs.next(p, 3)) {
            count++;
        }
        return count;
    }

    /** The names of all fields, expired or not. */
    List<byte[]> names(long at, LargeValues.View large) {
        if (!Blobs.isLarge(blobs.flags(at))) {
            return firstNames(at, (int) (end(at) - pack(at)));
        }
        List<byte[]> names = new ArrayList<>();
        HashTable table = ((LargeHash) large.get(at)).table();
        table.forEach(field -> names.add(table.elements().name(Slabs.offset(field))));
        return names;
    }

    /** The expiry time of a field of a packed hash. */
    long expireAt(long field) {
        return packs.integer(packs.next(field, 2));
    }

    /** The size in bytes of the leading triples of a packed hash that have expired by {@code millis}. */
    int expiredBytes(long at, long millis) {
        long first = pack(at);
        long end = end(at);
        long p = first;
        while (p < end && expireAt(p) != 0 && expireAt(p) <= millis) {
            p = packs.next(p, 3);
        }
        return (int) (p - first);
    }

    /** Returns the names of the fields in the first {@code bytes} bytes of a packed hash. */
    List<byte[]> firstNames(long at, int bytes) {
        List<byte[]> names = new ArrayList<>();
        StringView name = new StringView(blobs.memory());
        for (long p = pack(at); p < pack(at) + bytes; p = packs.next(p, 3)) {
            names.add(name.entry(p).copy());
        }
        return names;
    }

    /** Removes the first {@code bytes} bytes of triples of a packed hash by moving the remainder forward. */
    void removeFirst(long at, int bytes) {
        long pack = pack(at);
        packs.move(pack + bytes, pack, end(at) - pack - bytes);
    }

    /** The value for the expiry slot: the earlier of the two times; 0 = none. */
    static long earlier(long ownMillis, long fieldMillis) {
        long own = ownMillis == 0 ? Long.MAX_VALUE : ownMillis;
        long earlier = Math.min(own, fieldMillis);
        return earlier == Long.MAX_VALUE ? 0 : earlier;
    }

    /** True if the key has expired by {@code millis}, through its own TTL or because all of its fields have. */
    boolean isExpired(long at, LargeValues.View large, long millis) {
        long due = blobs.expireAt(at);
        if (due == 0 || due > millis) {
            return false;
        }
        if (!blobs.hasFieldExpiry(at)) {
            return true;
        }
        long own = blobs.ownExpiry(at);
        return (own != 0 && own <= millis) || allExpired(at, large, millis);
    }

    private boolean allExpired(long at, LargeValues.View large, long millis) {
        if (!Blobs.isLarge(blobs.flags(at))) {
            return expiredBytes(at, millis) == end(at) - pack(at);
        }
        LargeHash hash = (LargeHash) large.get(at);
        return hash.expiredBy(millis) == hash.size();
    }
}
