package dev.balsa.node.type.sketch;

import dev.balsa.node.engine.value.Murmur;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** An item of a filter or a sketch, and its hashes: Austin Appleby's MurmurHash2 and MurmurHash64A. Immutable. */
public final class Item {
    static final int MURMUR_32 = 0x5bd1_e995;

    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);

    private final byte[] array;
    private final int offset;
    private final int length;

    public Item(byte[] array, int offset, int length) {
        this.array = array;
        this.offset = offset;
        this.length = length;
    }

    ByteBuffer bytes() {
        return ByteBuffer.wrap(array, offset, length);
    }

    long hash64(long seed) {
        return Murmur.hash64(array, offset, length, seed);
    }

    /** Returns an unsigned 32-bit hash. */
    long hash32(int seed) {
        int hash = seed ^ length;
        int i = 0;
        for (; i + Integer.BYTES <= length; i += Integer.BYTES) {
            int word = (int) INT.get(array, offset + i) * MURMUR_32;
            hash = hash * MURMUR_32 ^ (word ^ word >>> 24) * MURMUR_32;
        }
        if (i < length) {
            for (int j = i; j < length; j++) {
                hash ^= (array[offset + j] & 0xff) << Byte.SIZE * (j - i);
            }
            hash *= MURMUR_32;
        }
        hash = (hash ^ hash >>> 13) * MURMUR_32;
        return Integer.toUnsignedLong(hash ^ hash >>> 15);
    }
}
