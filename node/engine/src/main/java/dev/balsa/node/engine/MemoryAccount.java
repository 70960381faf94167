package dev.balsa.node.engine;

import java.util.function.LongSupplier;

/**
 * Charges the commands of one entry, or one read, against their memory budget. Charges decide which commands are
 * refused, so they must follow from the content of values and never from their layout, and a change to them needs a new
 * cluster version. Owned by the engine thread.
 */
public final class MemoryAccount {
    /** The charge for an element of a collection, in addition to its length. */
    public static final int ELEMENT_BYTES = 48;

    /** The charge for a stream, a consumer group, a consumer or a module value, whose roots are on the heap. */
    private static final int OBJECT_BYTES = 400;

    /** Every budget allows this much, so most commands need not ask for theirs. */
    private static final long GRANTED_BYTES = 1 << 20;

    private final LongSupplier dataBudget;
    private final LongSupplier heapBudget;
    private long dataBytes;
    private boolean asked;
    private long charged;
    private long objectBytes;

    // The charges at the last savepoint.
    private long chargedBefore;
    private long objectBytesBefore;

    /** Refuses a command, which must not have changed anything. The message is the error reply. */
    public static final class ExceededException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private ExceededException(String line) {
            super(line, null, false, false);
        }
    }

    /**
     * @param dataBudget the bytes for all results and temporary data outside the heap
     * @param heapBudget the bytes for each temporary structure on the heap
     */
    public MemoryAccount(LongSupplier dataBudget, LongSupplier heapBudget) {
        this.dataBudget = dataBudget;
        this.heapBudget = heapBudget;
    }

    public static MemoryAccount unlimited() {
        return new MemoryAccount(() -> Long.MAX_VALUE, () -> Long.MAX_VALUE);
    }

    /** Starts over with the current budget. */
    public MemoryAccount reset() {
        asked = false;
        charged = 0;
        objectBytes = 0;
        return this;
    }

    public long heapBytes() {
        return heapBudget.getAsLong();
    }

    /** Charges memory outside the heap, or throws {@link ExceededException}. */
    public void charge(long bytes) {
        if (!asked && charged + bytes > GRANTED_BYTES) {
            asked = true;
            dataBytes = dataBudget.getAsLong();
        }
        if (asked && charged + bytes > dataBytes) {
            throw new ExceededException("OOM command not allowed when it needs more than the " + (dataBytes >> 20)
                    + " MB that are available: use smaller inputs, or free memory");
        }
        charged += bytes;
    }

    public void refund(long bytes) {
        charged -= bytes;
    }

    void savepoint() {
        chargedBefore = charged;
        objectBytesBefore = objectBytes;
    }

    void rollBack() {
        charged = chargedBefore;
        objectBytes = objectBytesBefore;
    }

    public long charged() {
        return charged;
    }

    /**
     * Charges objects that stay on the heap, or throws {@link ExceededException}. They may take half of the heap budget
     * above the smallest one, so a leader whose heap is full can refuse all of them.
     *
     * @param moreBytes the size of their names and arrays
     */
    public void chargeObjects(long count, long moreBytes) {
        long bytes = objectBytes + count * OBJECT_BYTES + moreBytes;
        if (bytes > (heapBytes() - GRANTED_BYTES) / 2) {
            throw new ExceededException("OOM command not allowed when new streams, consumers, vector sets or time"
                    + " series exceed the available Java heap: create fewer at once, delete some, or raise -Xmx");
        }
        objectBytes = bytes;
    }

    /** Returns whether a structure of this size may be on the heap. */
    public boolean fitsHeap(long bytes) {
        return bytes <= GRANTED_BYTES || bytes <= heapBytes();
    }

    /** Throws {@link ExceededException} unless a temporary structure of this size may be on the heap. */
    public void requireHeap(long bytes) {
        if (!fitsHeap(bytes)) {
            throw new ExceededException("OOM command not allowed when it needs more than " + (heapBytes() >> 20)
                    + " MB of the Java heap: use less data, or raise -Xmx");
        }
    }
}
