package dev.balsa.node.aof;

import dev.balsa.node.engine.module.SharedContent;
import dev.balsa.node.engine.value.Xxh3;
import dev.balsa.proto.slot.Slots;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.Locale;
import java.util.function.Supplier;

/**
 * The digest of one key or function library, as a Redis replica would have it. Immutable.
 *
 * @param name a unique, readable name: the database and the key, or the library
 * @param slot {@link #LIBRARY} for a library
 * @param expiryMillis 0 if it has no TTL
 */
public record KeyDigest(
        Supplier<String> name, int slot, String type, long nameHash, SharedContent value, long expiryMillis) {
    public static final int LIBRARY = Slots.COUNT;

    /** Returns a key with its unprintable bytes escaped. */
    public static String shown(byte[] key) {
        StringBuilder text = new StringBuilder();
        for (byte one : key) {
            text.append(
                    one < ' ' || one > '~' || one == '\\' ? String.format(Locale.ROOT, "\\x%02x", one) : (char) one);
        }
        return text.toString();
    }

    /** Returns a hash of all but the sketch; the sum of the hashes of many keys does not depend on their order. */
    public long hash() {
        ByteBuffer parts = ByteBuffer.allocate(4 * Long.BYTES)
                .putLong(nameHash)
                .putLong(type.hashCode())
                .putLong(value.digest())
                .putLong(expiryMillis);
        return Xxh3.hash(MemorySegment.ofArray(parts.array()), 0, parts.capacity());
    }
}
