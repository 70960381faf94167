package dev.balsa.node.engine;

import dev.balsa.node.engine.memory.RefStack;
import dev.balsa.node.engine.memory.Slabs;
import dev.balsa.node.engine.value.ValueSpace;
import java.util.ArrayDeque;

/**
 * Unreferenced blobs that an open snapshot still needs, or that are waiting to be freed incrementally. Owned by the
 * engine thread.
 */
final class LeavingBlobs implements ValueSpace.Frees {
    private final Slabs slabs;
    private RefStack waiting; // the open view may read them
    private final ArrayDeque<RefStack> freed = new ArrayDeque<>(); // no longer needed, ready to be freed
    private long bytes;
    private boolean viewed;

    LeavingBlobs(Slabs slabs) {
        this.slabs = slabs;
        waiting = new RefStack(slabs);
    }

    @Override
    public void later(long ref) {
        bytes += slabs.capacity(ref);
        waiting.push(ref);
    }

    @Override
    public void inSlices(RefStack refs, long total) {
        if (viewed) {
            ValueSpace.Frees.super.inSlices(refs, total);
        } else {
            bytes += total;
            freed.add(refs);
        }
    }

    void viewOpened() {
        viewed = true;
    }

    void viewClosed() {
        viewed = false;
        if (!waiting.isEmpty()) {
            freed.add(waiting);
            waiting = new RefStack(slabs);
        }
    }

    /** Frees at most {@code limit} blobs; returns the unused part of the limit. */
    int free(int limit) {
        int left = limit;
        while (left > 0 && !freed.isEmpty()) {
            RefStack list = freed.getFirst();
            while (left > 0 && !list.isEmpty()) {
                long ref = list.pop();
                bytes -= slabs.capacity(ref);
                slabs.free(ref);
                left--;
            }
            if (list.isEmpty()) {
                freed.removeFirst();
            }
        }
        return left;
    }

    /** True if nothing can be freed at present. */
    boolean isEmpty() {
        return freed.isEmpty();
    }

    long bytes() {
        return bytes;
    }
}
