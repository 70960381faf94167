package dev.balsa.node.engine.value;

import dev.balsa.node.engine.memory.Slabs;
import java.lang.foreign.MemorySegment;

/** Storage for the nodes of a structure that snapshots share by copy-on-write. Owned by the engine thread. */
public interface BlobSpace {
    /** The memory that offsets refer to. */
    MemorySegment memory();

    /** Allocates an uninitialized blob of at least {@code bytes}; the reference is never 0. */
    long allocate(long bytes);

    long capacity(long ref);

    /** Frees a blob, immediately or once no view or reader needs it. */
    void free(long ref);

    /** True if a blob may be changed in place. */
    boolean changeable(long ref);

    /** As {@link #changeable}, for a caller that announces each change through {@link #editing}. */
    default boolean isEditable(long ref) {
        return changeable(ref);
    }

    /** Called before a range of an {@linkplain #isEditable editable} blob is overwritten. */
    default void editing(long ref, long offset, int bytes) {}

    /** Returns the blob if it may be changed in place, and otherwise a copy that replaces it. */
    default long writable(long ref) {
        return changeable(ref) ? ref : reallocate(ref, capacity(ref));
    }

    /** Replaces a blob with a copy of at least the same capacity. */
    default long reallocate(long ref, long bytes) {
        long copy = allocate(bytes);
        MemorySegment.copy(memory(), Slabs.offset(ref), memory(), Slabs.offset(copy), capacity(ref));
        free(ref);
        return copy;
    }
}
