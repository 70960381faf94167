package dev.balsa.node.engine.module;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import org.jspecify.annotations.Nullable;

/**
 * A value of a module type, for reading. It is valid until its key changes, or for as long as its snapshot is open.
 *
 * @param large null for a packed value, whose bytes are at {@code offset}
 */
public record ModuleView(
        ModuleType type,
        MemorySegment memory,
        long offset,
        int length,
        @Nullable ModuleValue large) {
    /** Returns the view of a packed value, which begins with the number of its type. */
    public static ModuleView packed(MemorySegment memory, long offset, int length) {
        return new ModuleView(
                ModuleTypes.numbered(memory.get(ValueLayout.JAVA_BYTE, offset)), memory, offset + 1, length - 1, null);
    }

    /** Returns a copy of the bytes of a packed value. */
    public byte[] bytes() {
        byte[] bytes = new byte[length];
        MemorySegment.copy(memory, ValueLayout.JAVA_BYTE, offset, bytes, 0, length);
        return bytes;
    }

    /** Returns a hash of the type and its RDB fields, which is independent of the layout in memory. */
    public long digest() {
        return FieldDigest.of(this);
    }
}
