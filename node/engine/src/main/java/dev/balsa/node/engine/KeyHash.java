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

    /** The unsigned position within the slot. */
    static int hash(byte[] key, int offset, int length) {
        return ByteHash.of(key, offset, length);
    }
}
