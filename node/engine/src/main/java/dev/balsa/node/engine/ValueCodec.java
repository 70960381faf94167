package dev.balsa.node.engine;

import org.jspecify.annotations.Nullable;

/** Serializes large values for the disk tier, so that the restored value behaves exactly like the original. */
public interface ValueCodec {
    /** Returns null if the result would exceed {@code maxBytes}. */
    byte @Nullable [] encode(Database database, long ref, int maxBytes);

    /** Stores the value under a key; false if the bytes are malformed. */
    boolean decode(byte[] encoded, int length, Database database, byte[] key, long deadlineMillis);
}
