package dev.balsa.proxy.task;

import com.sun.management.GarbageCollectorMXBean;
import com.sun.management.GcInfo;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Checks whether the heap has space for a script that keeps allocating. Garbage counts as free. Stateless. */
public final class FreeHeap {
    private static final Set<String> POOLS = ManagementFactory.getMemoryPoolMXBeans().stream()
            .filter(pool -> pool.getType() == MemoryType.HEAP)
            .map(MemoryPoolMXBean::getName)
            .collect(Collectors.toUnmodifiableSet());
    private static final List<GarbageCollectorMXBean> COLLECTORS =
            ManagementFactory.getPlatformMXBeans(GarbageCollectorMXBean.class);

    private FreeHeap() {}

    /**
     * Returns whether most of the heap would remain free for other uses. Objects that a script retains lengthen
     * collections, and they take up to twice the size that the script is charged for.
     */
    public static boolean has(long bytes) {
        if (isLeft(bytes)) {
            return true;
        }
        // Most collections leave old garbage in place. Only a full collection shows how much is live.
        System.gc();
        return isLeft(bytes);
    }

    private static boolean isLeft(long bytes) {
        return afterLastCollection() + 2 * bytes <= Runtime.getRuntime().maxMemory() / 8 * 3;
    }

    private static long afterLastCollection() {
        @Nullable GcInfo last = null;
        for (GarbageCollectorMXBean collector : COLLECTORS) {
            GcInfo info = collector.getLastGcInfo();
            if (info != null && (last == null || info.getEndTime() > last.getEndTime())) {
                last = info;
            }
        }
        if (last == null) {
            return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
        }
        return last.getMemoryUsageAfterGc().entrySet().stream()
                .filter(pool -> POOLS.contains(pool.getKey()))
                .mapToLong(pool -> pool.getValue().getUsed())
                .sum();
    }
}
