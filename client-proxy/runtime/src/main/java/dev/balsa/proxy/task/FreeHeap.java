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

/** Whether this process has memory for a script that goes on allocating. Garbage does not count. Stateless. */
public final class FreeHeap {
    private static final Set<String> POOLS = ManagementFactory.getMemoryPoolMXBeans().stream()
            .filter(pool -> pool.getType() == MemoryType.HEAP)
            .map(MemoryPoolMXBean::getName)
            .collect(Collectors.toUnmodifiableSet());
    private static final List<GarbageCollectorMXBean> COLLECTORS =
            ManagementFactory.getPlatformMXBeans(GarbageCollectorMXBean.class);

    private FreeHeap() {}

    /**
     * Whether most of the heap stays free for everything else. What a script keeps makes collections long, and objects
     * take up to twice what it is charged for them.
     */
    public static boolean has(long bytes) {
        if (isLeft(bytes)) {
            return true;
        }
        // Most collections leave old garbage where it is. Only one of the whole heap tells how much of it there was.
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
