package dev.balsa.node.engine.value;

import dev.balsa.node.engine.memory.BeforeImages;
import dev.balsa.node.engine.memory.RefMap;
import dev.balsa.node.engine.memory.Slabs;
import java.util.ArrayList;
import java.util.List;

/*
 * Shadow paging (Lorie 1977). While the undo records, values follow the copy-on-write rules of ValueSpace, so the roots
 * of the savepoint still describe the values as they were. What remains to be decided is which blobs to free:
 *
 *                                                   release      rollback
 *     new       allocated since the savepoint       stays        freed
 *     retired   older, and freed since then         freed        stays
 *
 * Hash tables have large nodes, of which a write changes a few bytes. They save those bytes instead (BeforeImages).
 */
/** The part of a savepoint that concerns the blobs of large values. Owned by the engine thread. */
public final class ValueUndo {
    // A tag has these flags, and above them the number of the blob's space.
    private static final int RETIRED = 1;
    private static final int COLD_PART = 2;
    private static final int SPACE_SHIFT = 2;

    private final ValueSpace whole;
    private final RefMap marks;
    private final BeforeImages images;

    /** The keyspace's space, and those of the changed values that have slow readers. */
    private final List<ValueSpace> spaces = new ArrayList<>();

    private final RefMap.Visitor freeRetired = (ref, tag) -> freeIf(RETIRED, ref, tag);
    private boolean recording;
    private long firstEpoch;
    private long heapBytes;

    ValueUndo(ValueSpace whole, Slabs slabs) {
        this.whole = whole;
        marks = new RefMap(slabs);
        images = new BeforeImages(slabs.memory());
        spaces.add(whole);
    }

    public boolean isRecording() {
        return recording;
    }

    public void open() {
        firstEpoch = whole.nextEpoch();
        heapBytes = whole.heapBytes();
        recording = true;
    }

    /** Runs work that a rollback does not undo. It must not use anything that was changed since the savepoint. */
    public void unrecorded(Runnable work) {
        long before = whole.heapBytes();
        recording = false;
        try {
            work.run();
        } finally {
            recording = true;
            heapBytes += whole.heapBytes() - before;
            // The nodes that the work has created are part of the savepoint.
            long _ = whole.nextEpoch();
        }
    }

    /** Returns whether a value was created after the savepoint. */
    public boolean isNew(LargeValue value) {
        return value.birthEpoch() >= firstEpoch;
    }

    /** Returns whether a rollback would need the content of a blob. */
    boolean needs(long ref) {
        return recording && marks.get(ref) == RefMap.ABSENT;
    }

    public BeforeImages images() {
        return images;
    }

    void allocated(ValueSpace space, long ref, boolean coldPart) {
        if (recording) {
            marks.put(ref, tag(space, coldPart));
        }
    }

    /** Takes over a blob that a rollback would need. Otherwise returns false, and the caller frees the blob. */
    boolean tryRetire(ValueSpace space, long ref, boolean coldPart) {
        boolean needed = needs(ref);
        if (needed) {
            marks.put(ref, tag(space, coldPart) | RETIRED);
        } else if (recording) {
            marks.remove(ref);
        }
        return needed;
    }

    private int tag(ValueSpace space, boolean coldPart) {
        int number = spaces.indexOf(space);
        if (number < 0) {
            number = spaces.size();
            spaces.add(space);
        }
        return number << SPACE_SHIFT | (coldPart ? COLD_PART : 0);
    }

    /** Stops recording; {@link #release} or {@link #rollBack} follows. */
    public void stop() {
        recording = false;
    }

    public void release() {
        marks.forEach(freeRetired);
        clear();
    }

    /** Called when the keys have their earlier values again. */
    public void rollBack() {
        marks.forEach((ref, tag) -> freeIf(0, ref, tag));
        whole.heapChanged(heapBytes - whole.heapBytes());
        clear();
    }

    private void freeIf(int retired, long ref, int tag) {
        if ((tag & RETIRED) == retired) {
            spaces.get(tag >>> SPACE_SHIFT).freePart((tag & COLD_PART) == 0 ? ref : -ref);
        }
    }

    private void clear() {
        marks.clear();
        images.clear();
        while (spaces.size() > 1) {
            spaces.removeLast();
        }
    }
}
