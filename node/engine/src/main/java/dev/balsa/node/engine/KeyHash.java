package dev.balsa.node.engine;

import dev.balsa.node.engine.value.ByteHash;
import dev.balsa.proto.slot.Slots;

/** The position of a key: its hash slot, and its position within the slot, which is a {@link ByteHash}. */
final class KeyHash {
    static final int SLOTS = Slots.COUNT;

    private KeyHash() {}

    static int slot(byte[] key, int offset, int length) {
        return Slots.slot(key, offset, length);
    }

    /** Returns the slot and the hash in one number. */
    static long position(byte[] key, int offset, int length) {
        return (long) slot(key, offset, length) << Integer.SIZE | Integer.toUnsignedLong(hash(key, offset, length));
    }

    static int slotOf(long position) {
        return (int) (position >>> Integer.SIZE);
    }

    static int hashOf(long position) {
        return (int) position;
    }

    /** The unsigned position within the slot. */
    static int hash(byte[] key, int offset, int length) {
        return ByteHash.of(key, offset, length);
    }
}
