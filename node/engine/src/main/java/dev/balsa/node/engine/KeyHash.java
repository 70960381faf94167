package dev.balsa.node.engine;

import dev.balsa.node.engine.value.ByteHash;
import dev.balsa.proto.slot.Slots;

/** Where a key belongs: its hash slot, and its place within the slot, which is a {@link ByteHash}. */
final class KeyHash {
    /** Number of slots. */
    static final int SLOTS = Slots.COUNT;

    private KeyHash() {}

    static int slot(byte[] key, int offset, int length) {
        return Slots.slot(key, offset, length);
    }

    /** The place within the slot, unsigned. */
    static int hash(byte[] key, int offset, int length) {
        return ByteHash.of(key, offset, length);
    }
}
