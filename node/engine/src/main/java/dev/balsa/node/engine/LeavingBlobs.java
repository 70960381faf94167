package dev.balsa.node.engine;

import dev.balsa.node.engine.memory.Slabs;
import dev.balsa.node.engine.value.ValueSpace;
import java.util.ArrayDeque;

/**
 * Blobs that nobody needs any more, but for an open snapshot, or that only wait to be given back in slices. Owned by
 * the engine's thread.
 */
final class LeavingBlobs implements ValueSpace.Frees {
    private final Slabs slabs;
    private IntList waiting = new IntList(); // the open view may read them
    private final ArrayDeque<IntList> freed = new ArrayDeque<>(); // for good, to be given back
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

    /** Gives back at most {@code limit}; returns how many fewer it were. */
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

    /** Whether nothing can be given back now. */
    boolean isEmpty() {
        return freed.isEmpty();
    }

    long bytes() {
        return bytes;
    }
}
