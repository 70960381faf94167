package dev.balsa.node.cli;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.OperatingSystemMXBean;
import com.sun.management.ThreadMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * Resizes the heap of this JVM with G1's periodic collections (JEP 346). They mark concurrently and evacuate in steps,
 * whereas {@code System.gc()} would stop the process for the whole collection. At the end of marking, G1 resizes the
 * heap so that its free share is between two ratios. Owned by one thread.
 */
final class G1Heap implements IdleHeap.Heap {
    /**
     * A mixed collection evacuates at least an eighth of the candidate regions, whatever the pause goal. Limiting the
     * old generation keeps that pause far below the election timeout.
     */
    static final long OLD_BYTES_MAX = 256L << 20;
    /** Only a later cycle releases what the mixed collections of a cycle have freed. */
    private static final int RELEASE_CYCLES = 3;

    private static final int RELEASE_FREE_PERCENT = 10;
    /** An allocation of this size during a release means that the load has returned. */
    private static final long LOAD_BYTES = 16L << 20;
    /** Remark and Cleanup. */
    private static final int PAUSES_PER_CYCLE = 2;

    private static final Duration POLL = Duration.ofMillis(100);
    private static final int POLLS_MAX = 400;
    private static final String FREE_MIN = "MinHeapFreeRatio";
    private static final String FREE_MAX = "MaxHeapFreeRatio";
    private static final String INTERVAL = "G1PeriodicGCInterval";

    /** The percentages of the heap to keep free, and the time without a collection after which G1 starts one. */
    private record Policy(long freeMin, long freeMax, long intervalMillis) {}

    private final HotSpotDiagnosticMXBean options = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
    private final ThreadMXBean threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
    private final Runtime runtime = Runtime.getRuntime();
    private final OperatingSystemMXBean system = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
    private final Policy usual = new Policy(option(FREE_MIN), option(FREE_MAX), option(INTERVAL));
    private final Duration interval;
    /** @param interval the time between two collections of a release */
    G1Heap(Duration interval) {
        this.interval = interval;
    }

    @Override
    public long allocatedBytes() {
        return threads.getTotalThreadAllocatedBytes();
    }

    @Override
    public long cpuNanos() {
        return system.getProcessCpuTime();
    }

    @Override
    public long releasableBytes() {
        boolean isSmall = ManagementFactory.getMemoryPoolMXBeans().stream()
                .anyMatch(pool ->
                        pool.getName().equals("G1 Old Gen") && pool.getUsage().getUsed() <= OLD_BYTES_MAX);
        return isSmall ? runtime.totalMemory() - option("MinHeapSize") : 0;
    }

    @Override
    public void release() throws InterruptedException {
        long loaded = allocatedBytes() + LOAD_BYTES;
        collect(
                new Policy(0, RELEASE_FREE_PERCENT, interval.toMillis()),
                RELEASE_CYCLES,
                () -> allocatedBytes() >= loaded);
    }

    @Override
    public void restore() throws InterruptedException {
        long initial = option("InitialHeapSize");
        long committed = runtime.totalMemory();
        if (committed < initial) {
            long used = Math.max(0, committed - runtime.freeMemory());
            collect(
                    new Policy(99 - 100 * used / initial, 100, POLL.toMillis()),
                    1,
                    () -> runtime.totalMemory() >= initial);
        }
    }

    /** Collects for some marking cycles, or until that is no longer needed. */
    private void collect(Policy policy, int cycles, BooleanSupplier isObsolete) throws InterruptedException {
        long lastPause = concurrentPauses() + (long) cycles * PAUSES_PER_CYCLE;
        apply(policy);
        for (int i = 0; i < POLLS_MAX && concurrentPauses() < lastPause && !isObsolete.getAsBoolean(); i++) {
            Thread.sleep(POLL);
        }
        // A heap that stayed this tight would be marked continually by the heartbeats of a node.
        apply(usual);
    }

    private void apply(Policy policy) {
        // The JVM rejects a minimum above the maximum.
        set(FREE_MIN, 0);
        set(FREE_MAX, policy.freeMax());
        set(FREE_MIN, policy.freeMin());
        set(INTERVAL, policy.intervalMillis());
    }

    private long option(String name) {
        return Long.parseLong(options.getVMOption(name).getValue());
    }

    private void set(String name, long value) {
        options.setVMOption(name, Long.toString(value));
    }

    private static long concurrentPauses() {
        return ManagementFactory.getGarbageCollectorMXBeans().stream()
                .filter(collector -> collector.getName().equals("G1 Concurrent GC"))
                .mapToLong(GarbageCollectorMXBean::getCollectionCount)
                .sum();
    }
}
