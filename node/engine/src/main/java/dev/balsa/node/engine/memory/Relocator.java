package dev.balsa.node.engine.memory;

/**
 * Moves blobs out of sparse pages for one step of a compaction, and counts the work. The caller updates all references
 * to a blob, and ensures that no snapshot or reader needs it. Owned by the engine thread.
 */
public final class Relocator {
    /** Copying this many bytes takes about as long as visiting a blob. */
    private static final int BYTES_PER_WORK = 512;

    private final Slabs slabs;
    private long workLeft;
    private int moved;

    /** @param work the budget, as a number of blobs to visit */
    public Relocator(Slabs slabs, int work) {
        this.slabs = slabs;
        workLeft = work;
    }

    public boolean hasBudget() {
        return workLeft > 0;
    }

    /** The number of blobs that were moved. */
    public int moved() {
        return moved;
    }

    /** Returns the blob's reference, which is a new one if the blob was moved. */
    public long move(long ref) {
        long to = copy(ref);
        if (to != ref) {
            slabs.free(ref);
        }
        return to;
    }

    /** As {@link #move}, but the caller frees the original of a blob that was moved. */
    public long copy(long ref) {
        workLeft--;
        if (!slabs.isInSparsePage(ref)) {
            return ref;
        }
        workLeft -= 1 + slabs.capacity(ref) / BYTES_PER_WORK;
        moved++;
        return slabs.copy(ref);
    }
}
