package dev.balsa.node.cli;

import dev.balsa.proto.error.UserError;
import dev.balsa.proxy.config.ConfigFile;
import dev.balsa.proxy.config.MachineMemory;
import java.util.List;
import org.slf4j.LoggerFactory;

/**
 * The memory limit of the container or service. The launcher detects it, sizes the heap accordingly, and passes it in
 * the property {@code balsa.memory}, in MB. Stateless.
 */
final class MemoryLimit {
    private static final long OWN_MB = MachineMemory.OVERHEAD_BYTES >> 20;
    private static final long LEAST_MB = 32;

    private MemoryLimit() {}

    /**
     * Returns the JVM flags for each node of {@code balsa up}, assuming that three nodes and the proxy share the memory
     * equally; empty if there is no limit.
     */
    static List<String> flagsOfNodes() {
        long share = Long.getLong("balsa.memory", 0) / 4;
        return share == 0
                ? List.of()
                : share >= 4096
                        ? List.of("-Dbalsa.memory=" + share)
                        : List.of(
                                "-XX:InitialHeapSize=" + share / 8 + "m",
                                "-Xmx" + share / 4 + "m",
                                "-XX:MaxNewSize=" + share / 16 + "m",
                                "-Dbalsa.memory=" + share);
    }

    /**
     * Returns a default {@code maxmemory}, so that writes are rejected before the process is killed; empty if there is
     * no limit.
     */
    static List<ConfigFile.Directive> directives() {
        return directives(Long.getLong("balsa.memory", 0), Runtime.getRuntime().maxMemory() >> 20);
    }

    /** Logs a warning if the configured {@code maxmemory} exceeds the available memory. */
    static void warnOf(long maxMemoryBytes) {
        long heapMb = Runtime.getRuntime().maxMemory() >> 20;
        String tooMuch = tooMuch(maxMemoryBytes, Long.getLong("balsa.memory", 0), heapMb);
        if (!tooMuch.isEmpty()) {
            LoggerFactory.getLogger(MemoryLimit.class).warn("{}", tooMuch);
        }
    }

    /** @return the warning, or an empty string if the value fits */
    static String tooMuch(long maxMemoryBytes, long limitMb, long heapMb) {
        long rest = Math.max(LEAST_MB, rest(limitMb, heapMb));
        if (limitMb == 0 || maxMemoryBytes > 0 && maxMemoryBytes >> 20 <= rest) {
            return "";
        }
        String set = maxMemoryBytes == 0 ? "0 (no limit)" : (maxMemoryBytes >> 20) + "mb";
        return "maxmemory " + set + " exceeds the " + rest + " MB available for data: this container or service is"
                + " killed if it uses more than " + limitMb + " MB. Lower maxmemory, or leave it unset";
    }

    private static long rest(long limitMb, long heapMb) {
        return limitMb - heapMb - OWN_MB;
    }

    /** @param limitMb 0 if there is no limit */
    static List<ConfigFile.Directive> directives(long limitMb, long heapMb) {
        if (limitMb == 0) {
            return List.of();
        }
        long rest = rest(limitMb, heapMb);
        if (rest < LEAST_MB) {
            throw new UserError("this container or service is limited to " + limitMb + " MB, but a node needs at least "
                    + (heapMb + OWN_MB + LEAST_MB) + " MB: raise the limit (docker run --memory 1g), or reduce the heap"
                    + " (BALSA_JAVA_OPTS=-Xmx128m)");
        }
        // Reserve an eighth for the memory that a snapshot retains while it is written.
        return List.of(new ConfigFile.Directive(
                "maxmemory", List.of(rest - rest / 8 + "mb"), "memory limit of " + limitMb + " MB", 1));
    }
}
