package dev.balsa.node.cli;

import java.time.Duration;

/**
 * Returns the unused part of the Java heap to the operating system once a load has ended. The collector does not do so
 * by itself, because it runs only when the process allocates. The next load enlarges the heap again: the collector
 * would keep it small and mark it continually. Owned by one thread.
 */
final class IdleHeap {
    /** The heap of a JVM. */
    interface Heap {
        /** Returns the total allocated since the start. */
        long allocatedBytes();

        /** Returns the CPU time of the process since the start. */
        long cpuNanos();
        /** Returns the committed size above the minimum, or 0 if the heap cannot be shrunk with short pauses. */
        long releasableBytes();

        /** Shrinks the heap, and returns when that has finished. */
        void release() throws InterruptedException;

        /** Enlarges the heap towards its initial size. */
        void restore() throws InterruptedException;
    }

    private static final Duration PERIOD = Duration.ofSeconds(5);
    /** G1 enlarges even a small heap if its pauses take more than 1 % of the time. */
    private static final Duration COLLECTION_INTERVAL = Duration.ofMillis(1_500);
    /** An idle process allocates less in a period. Heartbeats and monitoring stay below this. */
    static final long IDLE_BYTES = 4L << 20;
    /** An idle process also uses less CPU time in a period. Reads and compaction allocate almost nothing. */
    static final long IDLE_NANOS = PERIOD.toNanos() / 10;

    static final int IDLE_PERIODS = 3;
    /** The least allocation between two releases, which bounds their cost in a process with a light load. */
    static final long INTERVAL_BYTES = 64L << 20;

    private final Heap heap;
    private long allocatedBytes;
    private long cpuNanos;
    private int idlePeriods;
    private long dueAtBytes;
    private long keptBytes;
    private boolean isReleased;

    IdleHeap(Heap heap) {
        this.heap = heap;
    }

    /** Watches this JVM until the thread is interrupted. */
    static void watch() {
        try {
            // The management classes are loaded after the first period, so that they do not delay the start.
            Thread.sleep(PERIOD);
            IdleHeap idle = new IdleHeap(new G1Heap(COLLECTION_INTERVAL));
            while (true) {
                idle.endPeriod();
                Thread.sleep(PERIOD);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    void endPeriod() throws InterruptedException {
        boolean isIdle = heap.allocatedBytes() - allocatedBytes < IDLE_BYTES && heap.cpuNanos() - cpuNanos < IDLE_NANOS;
        idlePeriods = isIdle ? idlePeriods + 1 : 0;
        if (idlePeriods >= IDLE_PERIODS && heap.allocatedBytes() >= dueAtBytes && heap.releasableBytes() > keptBytes) {
            heap.release();
            dueAtBytes = heap.allocatedBytes() + INTERVAL_BYTES;
            keptBytes = heap.releasableBytes();
            isReleased = true;
        } else if (!isIdle && isReleased) {
            heap.restore();
            isReleased = false;
        }
        // The next period starts here, so that the work of a release does not count as load.
        allocatedBytes = heap.allocatedBytes();
        cpuNanos = heap.cpuNanos();
    }
}
