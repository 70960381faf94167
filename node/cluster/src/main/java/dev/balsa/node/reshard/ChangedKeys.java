package dev.balsa.node.reshard;

import dev.balsa.node.engine.Keyspace;
import dev.balsa.proto.slot.Slots;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.Set;

/**
 * Keys that have changed since they were sent: they are sent again, as they are by then, so nothing piles up. Owned by
 * the loop of the group that they leave.
 */
final class ChangedKeys {
    /** Beyond that the copy is made anew. */
    private static final int KEYS_MAX = 1 << 20;

    private final BitSet slots;
    private final SequencedSet<Name> names = new LinkedHashSet<>();
    private boolean lost;

    /** Equal by content. */
    record Name(int database, ByteBuffer content) {
        /** Not to be changed. */
        @SuppressWarnings("ByteBufferBackingArray") // It wraps a whole array.
        byte[] key() {
            return content.array();
        }

        /** The reference of the key, or {@link Keyspace#MISSING}. */
        int find(Keyspace keyspace) {
            return keyspace.database(database).find(key(), 0, content.capacity());
        }
    }

    ChangedKeys(BitSet slots) {
        this.slots = slots;
    }

    /** Whether a key is in the slots that move. */
    boolean concern(byte[] key, int offset, int length) {
        return !lost && slots.get(Slots.slot(key, offset, length));
    }

    void add(Name name) {
        names.add(name);
        lost |= names.size() > KEYS_MAX;
    }

    /** The key is sent as it is now. */
    void remove(Name name) {
        names.remove(name);
    }

    /** Anything may have changed. */
    void lose() {
        lost = true;
    }

    /** Whether nobody knows any more what has changed. */
    boolean isLost() {
        return lost;
    }

    int size() {
        return names.size();
    }

    /** Those that are to be sent; not to be changed. */
    Set<Name> all() {
        return names;
    }

    /** The one that has waited longest. */
    Name first() {
        return names.getFirst();
    }
}
