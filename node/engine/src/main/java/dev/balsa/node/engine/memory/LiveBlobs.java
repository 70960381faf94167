package dev.balsa.node.engine.memory;

import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * Debug check: one bit per possible reference, set while a blob is allocated there. Freed memory is poisoned. Owned by
 * the engine thread.
 */
final class LiveBlobs {
    private static final byte POISON = (byte) 0xdd;

    private @Nullable BitSet[] chunks = new BitSet[64];

    void born(long ref) {
        check(!isLive(ref), "Handed out while in use: ", ref);
        bits(ref).set(unit(ref));
    }

    void freed(long ref, MemorySegment blob) {
        verify(ref);
        bits(ref).clear(unit(ref));
        blob.fill(POISON);
    }

    void verify(long ref) {
        check(isLive(ref), "Not a blob in use: ", ref);
    }

    /** Called when a page is released; it must not contain allocated blobs. */
    void forget(int firstChunk, int count) {
        for (int chunk = firstChunk; chunk < firstChunk + count && chunk < chunks.length; chunk++) {
            BitSet bits = chunks[chunk];
            check(bits == null || bits.isEmpty(), "A page was released with blobs in use in chunk ", chunk);
        }
    }

    private boolean isLive(long ref) {
        return Slabs.offset(ref) > 0
                && Slabs.offset(ref) / Chunks.BYTES < chunks.length
                && bits(ref).get(unit(ref));
    }

    private BitSet bits(long ref) {
        int chunk = (int) (Slabs.offset(ref) / Chunks.BYTES);
        if (chunk >= chunks.length) {
            chunks = Arrays.copyOf(chunks, 2 * chunk);
        }
        BitSet bits = chunks[chunk];
        if (bits == null) {
            bits = new BitSet();
            chunks[chunk] = bits;
        }
        return bits;
    }

    private static int unit(long ref) {
        return (int) (Slabs.offset(ref) % Chunks.BYTES / Slabs.UNIT_BYTES);
    }

    private static void check(boolean holds, String message, long number) {
        if (!holds) {
            throw new IllegalStateException(message + number);
        }
    }
}
