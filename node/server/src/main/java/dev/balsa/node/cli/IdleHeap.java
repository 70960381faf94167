package dev.balsa.node.cli;

import java.time.Duration;

/**
 * Returns the unused part of the Java heap to the operating system once a load has ended. The collector does not do so
 * by itself, because it runs only when the process allocates. Owned by one thread.
 */
final class IdleHeap {
    /** The heap of a JVM. */
    interface Heap {
        /** Returns the total allocated since the start. */
        long allocatedBytes();

        /** Returns the committed size above the minimum, or 0 if the heap cannot be shrunk with short pauses. */
        long releasableBytes();

        /** Shrinks the heap, and returns when that has finished. */
        void release() throws InterruptedException;
    }

    private static final Duration PERIOD = Duration.ofSeconds(5);
    /** G1 enlarges even a small heap if its pauses take more than 1 % of the time. */
    private static final Duration COLLECTION_INTERVAL = Duration.ofMillis(1_500);
    /** The process is idle if it allocates less in a period. Heartbeats and monitoring stay below this. */
    static final long IDLE_BYTES = 4L << 20;
    static final int IDLE_PERIODS = 3;
    /** The least allocation between two releases, which bounds their cost in a process with a light load. */
    static final long INTERVAL_BYTES = 64L << 20;

    private final Heap heap;
    private long allocatedBytes;
    private int idlePeriods;
    private long dueAtBytes;
    private long keptBytes;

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
        long before = allocatedBytes;
        allocatedBytes = heap.allocatedBytes();
        idlePeriods = allocatedBytes - before < IDLE_BYTES ? idlePeriods + 1 : 0;
        if (idlePeriods >= IDLE_PERIODS && allocatedBytes >= dueAtBytes && heap.releasableBytes() > keptBytes) {
            heap.release();
            dueAtBytes = allocatedBytes + INTERVAL_BYTES;
            keptBytes = heap.releasableBytes();
        }
    }
}
