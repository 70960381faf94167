package dev.balsa.node.engine.memory;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;

/** The stored form of references: five bytes, the lowest first, at any offset of the slabs' memory. Stateless. */
public final class Refs {
    public static final int BYTES = 5;
    public static final int BITS = BYTES * Byte.SIZE;

    private static final ValueLayout.OfInt INT = ValueLayout.JAVA_INT_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);
    private static final ValueLayout.OfLong LONG = ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);

    private Refs() {}

    /** Reads three bytes too many, for which the memory has padding at its end. */
    public static long get(MemorySegment memory, long at) {
        return memory.get(LONG, at) & ((1L << BITS) - 1);
    }

    public static void set(MemorySegment memory, long at, long ref) {
        memory.set(INT, at, (int) ref);
        memory.set(ValueLayout.JAVA_BYTE, at + Integer.BYTES, (byte) (ref >>> Integer.SIZE));
    }
}
