package dev.balsa.node.engine;

import dev.balsa.node.engine.memory.Slabs;
import dev.balsa.node.engine.value.ValueSpace;
import java.util.ArrayDeque;

/**
 * Unreferenced blobs that an open snapshot still needs, or that are waiting to be freed incrementally. Owned by the
 * engine thread.
 */
final class LeavingBlobs implements ValueSpace.Frees {
    private final Slabs slabs;
    private IntList waiting = new IntList(); // the open view may read them
    private final ArrayDeque<IntList> freed = new ArrayDeque<>(); // no longer needed, ready to be freed
    private long bytes;
    private boolean viewed;

    LeavingBlobs(Slabs slabs) {
        this.slabs = slabs;
    }

    @Override
    public void later(int ref) {
        bytes += slabs.capacity(ref);
        waiting.add(ref);
    }

    @Override
    public void inSlices(int[] refs, int count) {
        IntList list = new IntList(refs, count);
        for (int i = 0; i < count; i++) {
            bytes += slabs.capacity(refs[i]);
        }
        if (viewed) {
            waiting.addAll(list);
        } else {
            freed.add(list);
        }
    }

    void viewOpened() {
        viewed = true;
    }

    void viewClosed() {
        viewed = false;
        if (waiting.size() > 0) {
            freed.add(waiting);
            waiting = new IntList();
        }
    }

    /** Frees at most {@code limit} blobs; returns the unused part of the limit. */
    int free(int limit) {
        int left = limit;
        while (left > 0 && !freed.isEmpty()) {
            IntList list = freed.getFirst();
            while (left > 0 && list.size() > 0) {
                int ref = list.removeLast();
                bytes -= slabs.capacity(ref);
                slabs.free(ref);
                left--;
            }
            if (list.size() == 0) {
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
