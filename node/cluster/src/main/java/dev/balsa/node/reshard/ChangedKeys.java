package dev.balsa.node.reshard;

import dev.balsa.node.engine.Database;
import dev.balsa.node.engine.Keyspace;
import dev.balsa.proto.slot.Slots;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.Set;

/**
 * The keys that have changed since they were sent. They are resent with their current values, so repeated changes do
 * not accumulate. Owned by the source group's event loop.
 */
final class ChangedKeys {
    /** Beyond this many keys, the copy is restarted. */
    private static final int KEYS_MAX = 1 << 20;

    private final BitSet slots;
    private final SequencedSet<Name> names = new LinkedHashSet<>();
    private boolean lost;

    /** A key and its database, compared by content. */
    record Name(int database, ByteBuffer content) {
        /** The caller must not modify the array. */
        @SuppressWarnings("ByteBufferBackingArray") // It wraps a whole array.
        byte[] key() {
            return content.array();
        }

        /** The reference of the key, or {@link Keyspace#MISSING}; see {@link Database#findBriefly}. */
        long find(Keyspace keyspace) {
            return keyspace.database(database).findBriefly(key());
        }

        /** As {@link #find}, but the value may be cold. */
        long findKey(Keyspace keyspace) {
            return keyspace.database(database).findKey(key(), 0, content.capacity());
        }
    }

    ChangedKeys(BitSet slots) {
        this.slots = slots;
    }

    /** Returns whether a key is in a migrating slot. */
    boolean concern(byte[] key, int offset, int length) {
        return !lost && slots.get(Slots.slot(key, offset, length));
    }

    void add(Name name) {
        names.add(name);
        lost |= names.size() > KEYS_MAX;
    }

    /** Called when the key is sent with its current value. */
    void remove(Name name) {
        names.remove(name);
    }

    /** Gives up tracking, because any key may have changed. */
    void lose() {
        lost = true;
    }

    /** True if the set of changed keys is no longer known. */
    boolean isLost() {
        return lost;
    }

    int size() {
        return names.size();
    }

    /** The keys that are still to be sent. The caller must not modify the set. */
    Set<Name> all() {
        return names;
    }

    /** The key that has waited longest. */
    Name first() {
        return names.getFirst();
    }
}
