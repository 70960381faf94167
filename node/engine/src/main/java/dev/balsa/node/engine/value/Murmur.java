package dev.balsa.node.engine.value;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/** MurmurHash64A, which the formats of HyperLogLog and of the filters depend on. Stateless. */
public final class Murmur {
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private Murmur() {}

    public static long hash64(byte[] bytes, int offset, int length, long seed) {
        long m = 0xc6a4a7935bd1e995L;
        long h = seed ^ (length * m);
        int i = 0;
        for (; i + 8 <= length; i += 8) {
            long k = (long) LONGS.get(bytes, offset + i) * m;
            k ^= k >>> 47;
            h = (h ^ k * m) * m;
        }
        if (i < length) {
            for (int j = length - 1; j >= i; j--) {
                h ^= (bytes[offset + j] & 0xffL) << 8 * (j - i);
            }
            h *= m;
        }
        h = (h ^ h >>> 47) * m;
        return h ^ h >>> 47;
    }
}
