package dev.balsa.proxy.config;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/**
 * The limits that follow from the size of the machine or the container.
 *
 * @param heapBytes the maximum size of the Java heap
 */
public record MachineMemory(long totalBytes, long heapBytes) {
    /** The error for a write at {@link #dataLimitBytes}. */
    public static final String USED_UP = "OOM command not allowed when the data nearly fills the machine's memory:"
            + " delete keys, add memory, or set 'maxmemory'";

    /** A node's overhead in addition to the heap and the data: classes, compiled code, buffers and threads. */
    public static final long OVERHEAD_BYTES = 192L << 20;

    private static final long ARENA_LEAST_BYTES = 16L << 30;

    public static MachineMemory ofThisProcess() {
        var system = (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
        return new MachineMemory(
                system.getTotalMemorySize(), Runtime.getRuntime().maxMemory());
    }

    /**
     * The limit for the data if {@code maxmemory} is 0. An eighth remains for snapshots and fragmentation. A heap that
     * may grow beyond a quarter of the machine is assumed not to.
     */
    public long dataLimitBytes() {
        long rest = Math.max(totalBytes / 4, totalBytes - Math.min(heapBytes, totalBytes / 4) - OVERHEAD_BYTES);
        return rest - rest / 8;
    }

    /** The address space for a group that the machine cannot fill, even if long values leave gaps in it. */
    public long arenaBytes() {
        return Math.max(ARENA_LEAST_BYTES, 2 * totalBytes);
    }
}
