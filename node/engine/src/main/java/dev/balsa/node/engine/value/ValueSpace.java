package dev.balsa.node.engine.value;

import dev.balsa.node.engine.memory.RefStack;
import dev.balsa.node.engine.memory.Slabs;
import dev.balsa.node.engine.tier.Records;
import java.lang.foreign.MemorySegment;
import org.jspecify.annotations.Nullable;

/*
 * The copy-on-write rules that a snapshot imposes on a large value. While a view is open:
 *   - a node of an older epoch (mustCopy) is copied before its first change, and the copy has the current epoch;
 *   - a blob older than the view (not changeable) is replaced instead of overwritten, and its free is deferred.
 *
 * Without a view everything is changed in place. Each node on the heap has a `long epoch`, and a change begins with
 *
 *     if (space.mustCopy(node.epoch)) { node = node.copy(space.epoch()); parent.child = node; }
 *
 * from the root down: the path is copied, and the rest of the tree is shared with the view. A savepoint imposes the same
 * rules (ValueUndo).
 */

/*
 * A slow reader of one value (a reply sent in slices) needs the same guarantees for that value only. While it is held,
 * the value continues as a fork with its own space (held): older nodes are copied, a blob is unchangeable unless it was
 * allocated after the hold began (fresh), and frees are deferred until the value's last reader finishes. Other values,
 * and the value itself afterwards, are changed in place as usual.
 */

/**
 * The storage for large values, which also tracks the data that a snapshot or a reader still needs. There is one per
 * keyspace and one per value that was held. Owned by the keyspace's engine thread.
 */
public final class ValueSpace implements BlobSpace {
    private final Slabs slabs;
    private final Frees frees;
    private final Elements elements;
    private final TreeNodes treeNodes;
    private final ColdParts coldParts;
    /** The keyspace's space: this one, unless this is the space of a single value. */
    private final ValueSpace whole;

    private final ValueUndo undo;

    /** Each savepoint starts an epoch, so 32 bits would not last a day. */
    private long epoch = 1;

    private long viewEpoch;
    private boolean viewOpen;
    private long heapBytes;
    private long deferredBytes;
    private long trackingBytes;

    // For one value: its readers, the blobs allocated since the last one began, and the frees deferred until they end.
    private int readers;
    private RefSet fresh = new RefSet();
    private @Nullable RefStack deferred;
    private @Nullable RefStack deferredRecords;
    private long ownDeferredBytes;

    /** Receives blobs whose free is deferred. */
    @FunctionalInterface
    public interface Frees {
        /** Frees the blob after the open view has closed. */
        void later(long ref);

        /** Frees blobs of this total size incrementally, after any open view has closed. Takes over the stack. */
        default void inSlices(RefStack refs, long bytes) {
            while (!refs.isEmpty()) {
                later(refs.pop());
            }
        }
    }

    /** Creates a space without a disk tier. */
    public ValueSpace(Slabs slabs, Frees frees) {
        this(slabs, frees, new Records(slabs));
    }

    public ValueSpace(Slabs slabs, Frees frees, Records records) {
        this.slabs = slabs;
        coldParts = new ColdParts(slabs, records);
        this.frees = frees;
        elements = new Elements(slabs.memory());
        treeNodes = new TreeNodes(elements);
        whole = this;
        undo = new ValueUndo(this, slabs);
    }

    private ValueSpace(ValueSpace whole) {
        slabs = whole.slabs;
        frees = whole.frees;
        elements = whole.elements;
        treeNodes = whole.treeNodes;
        coldParts = whole.coldParts;
        this.whole = whole;
        undo = whole.undo;
    }

    // -- readers of one value -----------------------------------------------------------------------------------

    /**
     * Registers a reader of the current state of this space's value. A fork of the value continues in the returned
     * space, on which {@link #readDone} must be called when the reader finishes.
     */
    public ValueSpace readBegins() {
        ValueSpace own = this == whole ? new ValueSpace(whole) : this;
        own.readers++;
        own.forgetFresh();
        whole.epoch++;
        return own;
    }

    /** The space for new values. */
    public ValueSpace whole() {
        return whole;
    }

    public boolean hasReaders() {
        return readers > 0;
    }

    /** Called when a reader has finished. */
    public void readDone() {
        if (--readers == 0) {
            forgetFresh();
            if (deferred != null) {
                frees.inSlices(deferred, ownDeferredBytes);
                deferred = null;
            }
            while (deferredRecords != null && !deferredRecords.isEmpty()) {
                coldParts.delete(Records.pop(deferredRecords), whole.viewOpen);
            }
            whole.deferredBytes -= ownDeferredBytes;
            ownDeferredBytes = 0;
        }
    }

    /** Bytes of blobs that only the readers of values keep allocated. */
    public long deferredBytes() {
        return whole.deferredBytes;
    }

    /** Bytes on the heap that record the blobs which are newer than the readers of their values. */
    public long trackingBytes() {
        return whole.trackingBytes;
    }

    private void forgetFresh() {
        whole.trackingBytes -= fresh.heapBytes();
        fresh = new RefSet();
    }

    private void holdBack(long ref) {
        if (deferred == null) {
            deferred = new RefStack(slabs);
        }
        deferred.push(ref);
        ownDeferredBytes += slabs.capacity(ref);
        whole.deferredBytes += slabs.capacity(ref);
    }

    // -- blobs --------------------------------------------------------------------------------------------------

    @Override
    public MemorySegment memory() {
        return slabs.memory();
    }

    Elements elements() {
        return elements;
    }

    TreeNodes treeNodes() {
        return treeNodes;
    }

    @Override
    public long allocate(long bytes) {
        long ref = slabs.allocate(bytes);
        undo.allocated(this, ref, false);
        if (readers > 0) {
            whole.trackingBytes -= fresh.heapBytes();
            fresh.add(ref);
            whole.trackingBytes += fresh.heapBytes();
        }
        return ref;
    }

    public static long offset(long ref) {
        return Slabs.offset(ref);
    }

    @Override
    public long capacity(long ref) {
        return slabs.capacity(ref);
    }

    @Override
    public void free(long ref) {
        if (!undo.tryRetire(this, ref, false)) {
            release(ref);
        }
    }

    private void release(long ref) {
        if (readers > 0 && !fresh.remove(ref)) {
            holdBack(ref);
        } else if (!whole.viewOpen || slabs.isFresh(ref)) {
            slabs.free(ref);
        } else {
            frees.later(ref);
        }
    }

    @Override
    public boolean changeable(long ref) {
        return isUnshared(ref) && !undo.needs(ref);
    }

    /** True if neither a view nor a reader needs a blob. */
    public boolean isUnshared(long ref) {
        return (!whole.viewOpen || slabs.isFresh(ref)) && (readers == 0 || fresh.contains(ref));
    }

    @Override
    public boolean isEditable(long ref) {
        return isUnshared(ref) && (!undo.isRecording() || undo.images().hasRoom(0) || !undo.needs(ref));
    }

    @Override
    public void editing(long ref, long offset, int bytes) {
        if (undo.needs(ref)) {
            undo.images().save(offset, bytes);
        }
    }

    public ValueUndo undo() {
        return undo;
    }

    // -- parts of lists and streams -----------------------------------------------------------------------------

    public ColdParts coldParts() {
        return coldParts;
    }

    /** As {@link #free}, for a part that may be cold. */
    void freePart(long ref) {
        if (!ColdParts.isCold(ref)) {
            free(ref);
            return;
        }
        if (undo.tryRetire(this, -ref, true)) {
            return;
        }
        if (readers > 0 && !fresh.contains(-ref)) {
            deferredRecords = deferredRecords == null ? new RefStack(slabs) : deferredRecords;
            Records.push(coldParts.id(ref), deferredRecords);
        } else {
            coldParts.delete(coldParts.id(ref), whole.viewOpen && !slabs.isFresh(-ref));
        }
        release(-ref);
    }

    // -- nodes --------------------------------------------------------------------------------------------------

    /** True if a snapshot or a reader of this value may be reading nodes of an older epoch. */
    public boolean isViewOpen() {
        return whole.viewOpen || readers > 0;
    }

    /** True if a node of this epoch must be copied before it is changed. */
    public boolean mustCopy(long nodeEpoch) {
        return (isViewOpen() || undo.isRecording()) && nodeEpoch != whole.epoch;
    }

    /** True if a snapshot may be reading a node of this epoch. */
    public boolean isViewed(long nodeEpoch) {
        return whole.viewOpen && nodeEpoch < whole.viewEpoch;
    }

    long nextEpoch() {
        return ++whole.epoch;
    }

    /** The current epoch, for new and copied nodes. */
    public long epoch() {
        return whole.epoch;
    }

    /** Records heap memory allocated (positive {@code bytes}) or released by nodes; part of used_memory. */
    public void heapChanged(long bytes) {
        whole.heapBytes += bytes;
    }

    /** Bytes of nodes on the heap. */
    public long heapBytes() {
        return whole.heapBytes;
    }

    /** Called when a view opens; starts a new epoch. */
    public void viewOpened() {
        viewEpoch = nextEpoch();
        viewOpen = true;
    }

    /** Called when the view has closed. */
    public void viewClosed() {
        viewOpen = false;
    }
}
