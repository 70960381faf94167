package dev.balsa.node.tier;

import dev.balsa.node.tier.RecordFiles.Change;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/** The changes that wait for the {@link TierWriter}. Adding never blocks; the callers check for room. Thread-safe. */
final class WriteQueue {
    /** The heap that a change takes beside its record. */
    private static final int CHANGE_BYTES = 96;

    private static final int BATCH_BYTES = 512 << 10;

    /** The writer waits this long for further changes, which saves most of its wakeups. */
    private static final long LINGER_MILLIS = 2;

    private final long limitBytes;
    private final long maxBytes;
    private final ArrayDeque<Change> changes = new ArrayDeque<>();

    /** Includes the batch that is being written. */
    private volatile long bytes;

    private long lostDeletions;

    /**
     * @param limitBytes the size at which records must wait
     * @param maxBytes the size at which deletions are dropped
     */
    WriteQueue(long limitBytes, long maxBytes) {
        this.maxBytes = maxBytes;
        this.limitBytes = limitBytes;
    }

    boolean hasRoom() {
        return bytes < limitBytes;
    }

    boolean hasRoomForDeletions() {
        return bytes < Math.max(2 * limitBytes, maxBytes / 4);
    }

    boolean isEmpty() {
        return bytes == 0;
    }

    /** Returns the number of records that stay on disk until the next start, because their deletion found no room. */
    synchronized long lostDeletions() {
        return lostDeletions;
    }

    synchronized void add(Change change) {
        if (change instanceof Change.Delete && bytes > maxBytes) {
            // Clients may delete keys while the disk is stalled, and the heap must not overflow.
            lostDeletions++;
            return;
        }
        changes.add(change);
        bytes += weight(change);
        if (changes.size() == 1) {
            notifyAll();
        }
    }

    private static long weight(Change change) {
        return CHANGE_BYTES + (change instanceof Change.Put put ? put.record().length : 0L);
    }

    /** Returns the next changes, or none after the timeout. {@link #written} must follow. */
    synchronized List<Change> take(long timeoutMillis) throws InterruptedException {
        if (changes.isEmpty()) {
            await(timeoutMillis);
        }
        if (!changes.isEmpty() && bytes < BATCH_BYTES) {
            await(LINGER_MILLIS);
        }
        List<Change> batch = new ArrayList<>();
        for (long taken = 0; taken < BATCH_BYTES && !changes.isEmpty(); taken += weight(batch.getLast())) {
            batch.add(changes.remove());
        }
        return batch;
    }

    synchronized void written(List<Change> batch) {
        bytes -= batch.stream().mapToLong(WriteQueue::weight).sum();
        notifyAll();
    }

    /** Discards all changes, including a batch that was taken, if the condition holds at that moment. */
    synchronized boolean clearIf(BooleanSupplier condition) {
        boolean holds = condition.getAsBoolean();
        if (holds) {
            changes.clear();
            bytes = 0;
        }
        return holds;
    }

    /** Waits for a change of the queue. */
    @SuppressWarnings("WaitNotInLoop") // every caller accepts an early return
    synchronized void await(long timeoutMillis) throws InterruptedException {
        wait(timeoutMillis);
    }
}
