package dev.balsa.node.engine.value;

import dev.balsa.node.engine.memory.Relocator;
import java.lang.foreign.MemorySegment;

/**
 * A value that outgrew the packed encodings. Changed only by the engine thread; after {@link #fork} the old root
 * belongs to a snapshot and never changes again.
 */
public abstract class LargeValue {
    /** The position at which {@link #compact} ends. */
    public static final long COMPACTED = -1;

    public static final int TOUCH_DEPTH = 3;

    /** The storage for the nodes' bytes. */
    protected final ValueSpace space;

    private final long epoch;
    private long birthEpoch;

    protected LargeValue(ValueSpace space) {
        this.space = space;
        epoch = space.epoch();
        birthEpoch = epoch;
    }

    /** The epoch in which this root was created. */
    public final long epoch() {
        return epoch;
    }

    /** The epoch in which the value was created. No view of an earlier epoch has any part of it. */
    public final long birthEpoch() {
        return birthEpoch;
    }

    /** Number of elements (entries, for a stream). */
    public abstract long size();

    /** Returns a root of the current epoch that shares the nodes and receives all further changes. O(1). */
    public final LargeValue fork() {
        return successor(space);
    }

    private LargeValue successor(ValueSpace in) {
        LargeValue next = fork(in);
        next.birthEpoch = birthEpoch;
        return next;
    }

    /** As {@link #fork()}, but the new root follows the copy-on-write rules of another space of the same keyspace. */
    protected abstract LargeValue fork(ValueSpace to);

    /**
     * Preserves the current value for a slow reader. The returned root receives all further changes, and this one stays
     * unchanged until {@link #released} is called on the returned root.
     */
    public final LargeValue held() {
        return successor(space.readBegins());
    }

    /** Called when the reader for which {@link #held} created this root has finished. */
    public final void released() {
        space.readDone();
    }

    /** True if an earlier state of the value has slow readers. */
    public final boolean isHeld() {
        return space.hasReaders();
    }

    /**
     * Relocates blobs within the budget, and returns the next position. No snapshot or reader may need the value. By
     * default, the blobs stay where they are.
     *
     * @param position 0, or an earlier result; the value may have been changed or replaced since
     */
    public long compact(long position, Relocator relocator) {
        return COMPACTED;
    }

    /**
     * Reads the memory that a write is likely to need, to bring it into the cache. The result has no meaning.
     *
     * @param depth the number of references to follow, up to {@link #TOUCH_DEPTH}. The caller visits many values at each
     *     depth, so that their cache misses overlap.
     */
    public int touch(int depth) {
        return 0;
    }

    /** Returns a deep copy with its own nodes and blobs (COPY). */
    public abstract LargeValue copy();

    /**
     * Frees about {@code limit} blobs and nodes; returns the amount of work done. Call it repeatedly until
     * {@link #isFreed}; no other method may be called after the first call.
     */
    public abstract int free(int limit);

    public abstract boolean isFreed();

    /** Immediately frees a value that was never stored under a key. */
    public final void discard() {
        while (!isFreed()) {
            free(Integer.MAX_VALUE);
        }
    }

    /** Bytes in slabs and nodes on the heap, for MEMORY USAGE; may be estimated from a sample as Redis does. */
    public abstract long memoryBytes();

    /** The part of {@link #memoryBytes} that is in the disk tier. */
    public long coldBytes() {
        return 0;
    }

    /** Emits the complete content for digests, in an order that depends only on the log. */
    public abstract void content(Content content);

    /** Receives the parts of a value. */
    public interface Content {
        void bytes(MemorySegment memory, long offset, int length);

        void number(long value);

        /** False if {@link #bytes} uses only the length, so that nothing need be read from the disk tier. */
        default boolean readsBytes() {
            return true;
        }
    }
}
