package dev.balsa.node.metrics;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The operating system's statistics for this process. Immutable.
 *
 * @param residentBytes the resident set size, or -1 if unknown
 * @param userSeconds the CPU time in user mode
 * @param systemSeconds the CPU time in kernel mode
 */
public record ProcessStats(long residentBytes, double userSeconds, double systemSeconds, long machineBytes) {
    private static final long PAGE_BYTES = 4096;
    /** Linux reports CPU time in /proc in hundredths of a second, regardless of the kernel's tick rate. */
    private static final double TICKS_PER_SECOND = 100;

    public static ProcessStats now() {
        OperatingSystemMXBean system = (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
        long resident = -1;
        double user = system.getProcessCpuTime() / 1e9;
        double kernel = 0;
        try {
            resident = Long.parseLong(read("/proc/self/statm").split(" ", -1)[1]) * PAGE_BYTES;
            // The process name, in parentheses, may contain spaces.
            String stat = read("/proc/self/stat");
            String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
            user = Long.parseLong(fields[11]) / TICKS_PER_SECOND;
            kernel = Long.parseLong(fields[12]) / TICKS_PER_SECOND;
        } catch (IOException | RuntimeException e) {
            // Not Linux: use the JVM's values.
        }
        return new ProcessStats(resident, user, kernel, system.getTotalMemorySize());
    }

    private static String read(String file) throws IOException {
        return Files.readString(Path.of(file), StandardCharsets.ISO_8859_1);
    }
}
