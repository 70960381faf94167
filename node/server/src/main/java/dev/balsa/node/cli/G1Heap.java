package dev.balsa.node.cli;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.ThreadMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Shrinks the heap of this JVM with G1's periodic collections (JEP 346). They mark concurrently and evacuate in steps,
 * whereas {@code System.gc()} would stop the process for the whole collection. Immutable.
 */
final class G1Heap implements IdleHeap.Heap {
    /**
     * A mixed collection evacuates at least an eighth of the candidate regions, whatever the pause goal. Limiting the
     * old generation keeps that pause far below the election timeout.
     */
    static final long OLD_BYTES_MAX = 256L << 20;
    /** G1 shrinks the heap at the end of marking, so only a later cycle releases what the mixed collections free. */
    private static final int CYCLES = 3;
    /** Remark and Cleanup. */
    private static final int PAUSES_PER_CYCLE = 2;
    /** An allocation of this size during a release means that the load has returned. */
    private static final long LOAD_BYTES = 16L << 20;
    private static final Duration POLL = Duration.ofMillis(100);
    private static final int POLLS_MAX = 400;
    private final HotSpotDiagnosticMXBean options = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
    private final ThreadMXBean threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
    /** The JVM rejects a minimum ratio above the maximum, so these are set in order and restored in reverse. */
    private final List<Map.Entry<String, String>> shrinking;

    /** @param interval the time between two collections of a release */
    G1Heap(Duration interval) {
        shrinking = List.of(
                Map.entry("MinHeapFreeRatio", "0"),
                Map.entry("MaxHeapFreeRatio", "10"),
                Map.entry("G1PeriodicGCInterval", Long.toString(interval.toMillis())));
    }
    @Override
    public long allocatedBytes() {
        return threads.getTotalThreadAllocatedBytes();
    }

    @Override
    public long releasableBytes() {
        boolean isSmall = ManagementFactory.getMemoryPoolMXBeans().stream()
                .anyMatch(pool -> pool.getName().equals("G1 Old Gen") && pool.getUsage().getUsed() <= OLD_BYTES_MAX);
        return isSmall ? Runtime.getRuntime().totalMemory() - Long.parseLong(option("MinHeapSize")) : 0;
    }

    @Override
    public void release() throws InterruptedException {
        long lastPause = concurrentPauses() + CYCLES * PAUSES_PER_CYCLE;
        long loaded = allocatedBytes() + LOAD_BYTES;
        List<Map.Entry<String, String>> usual =
                shrinking.stream().map(entry -> Map.entry(entry.getKey(), option(entry.getKey()))).toList();
        try {
            set(shrinking);
            for (int i = 0; i < POLLS_MAX && concurrentPauses() < lastPause && allocatedBytes() < loaded; i++) {
                Thread.sleep(POLL);
            }
        } finally {
            set(usual.reversed());
        }
    }

    private String option(String name) {
        return options.getVMOption(name).getValue();
    }

    private void set(List<Map.Entry<String, String>> values) {
        values.forEach(entry -> options.setVMOption(entry.getKey(), entry.getValue()));
    }

    private static long concurrentPauses() {
        return ManagementFactory.getGarbageCollectorMXBeans().stream()
                .filter(collector -> collector.getName().equals("G1 Concurrent GC"))
                .mapToLong(GarbageCollectorMXBean::getCollectionCount)
                .sum();
    }
}
