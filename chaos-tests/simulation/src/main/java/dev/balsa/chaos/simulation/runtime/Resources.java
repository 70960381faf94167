package dev.balsa.chaos.simulation.runtime;

import dev.balsa.node.metrics.ProcessStats;
import java.lang.foreign.Arena;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.RuntimeMXBean;
import java.lang.management.ThreadMXBean;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Substitutes for memory and the statistics of the JVM, which are constant in a simulation. */
public final class Resources {
    private static final long HEAP_BYTES = 1L << 30;

    private Resources() {}

    /** The death of a process unmaps its memory. */
    @SuppressWarnings("MustBeClosedChecker")
    public static Arena ofShared() {
        Arena arena = Arena.ofShared();
        SimulatedProcess.current().onDeath(() -> {
            if (arena.scope().isAlive()) {
                arena.close();
            }
        });
        return arena;
    }

    /** A killed process frees no direct buffer, and the JDK would wait in real time for the collector to do it. */
    public static ByteBuffer allocateDirect(int bytes) {
        return ByteBuffer.allocate(bytes);
    }

    public static long maxMemory(Runtime receiver) {
        return HEAP_BYTES;
    }

    public static long totalMemory(Runtime receiver) {
        return HEAP_BYTES;
    }

    public static long freeMemory(Runtime receiver) {
        return HEAP_BYTES / 2;
    }

    public static int availableProcessors(Runtime receiver) {
        return 2;
    }

    public static long maxDirectMemory() {
        return HEAP_BYTES;
    }

    public static boolean has(long heapBytes) {
        return heapBytes < HEAP_BYTES / 4;
    }

    public static List<GarbageCollectorMXBean> getGarbageCollectorMXBeans() {
        return List.of();
    }

    public static long getUptime(RuntimeMXBean receiver) {
        SimulatedProcess process = SimulatedProcess.current();
        return TimeUnit.NANOSECONDS.toMillis(process.machine().nanos() - process.startNanos());
    }

    /** The event loops of the first machine look busy, so that the load balancer has a reason to act. */
    public static long getThreadCpuTime(ThreadMXBean receiver, long thread) {
        Machine machine = SimulatedProcess.current().machine();
        return machine.scheduler().nanos() / (machine.number() == 1 ? 1 : 10);
    }

    public static String getName(RuntimeMXBean receiver) {
        return "1@simulation";
    }

    public static long pid(ProcessHandle receiver) {
        return SimulatedProcess.current().machine().number();
    }

    public static ProcessStats now() {
        return new ProcessStats(HEAP_BYTES, 0, 0, 16 * HEAP_BYTES);
    }

    /** Directives in the environment must not reach a simulated process. */
    public static Map<String, String> getenv() {
        return Map.of();
    }

    public static @Nullable String getenv(String name) {
        return null;
    }
}
