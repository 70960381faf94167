package dev.balsa.node.cli;

import dev.balsa.proxy.config.ConfigFile;
import dev.balsa.proxy.config.UserError;
import java.util.List;
import org.slf4j.LoggerFactory;

/**
 * The memory that a container or a service leaves this process. The launcher finds it, makes the heap fit, and hands it
 * on as {@code balsa.memory}, in MB. Stateless.
 */
final class MemoryLimit {
    /** What a node takes beside the heap, and beside keys and values: classes, compiled code, buffers, threads. */
    private static final long OWN_MB = 192;
    private static final long LEAST_MB = 32;

    private MemoryLimit() {}

    /**
     * What the launcher would find for each node of {@code balsa up}, if three of them and the front share the memory.
     * Empty: there is no limit.
     */
    static List<String> flagsOfNodes() {
        long share = Long.getLong("balsa.memory", 0) / 4;
        return share == 0 ? List.of()
                : share >= 4096 ? List.of("-Dbalsa.memory=" + share)
                : List.of("-Xms" + share / 8 + "m", "-Xmx" + share / 4 + "m", "-XX:MaxNewSize=" + share / 16 + "m",
                        "-Dbalsa.memory=" + share);
    }

    /**
     * {@code maxmemory} for who has not set it, so that writes are refused before the process is killed; none if there
     * is no limit.
     */
    static List<ConfigFile.Directive> directives() {
        return directives(Long.getLong("balsa.memory", 0), Runtime.getRuntime().maxMemory() >> 20);
    }

    /** Says in the log if a {@code maxmemory} that was set is more than there is. */
    static void warnOf(long maxMemoryBytes) {
        long heapMb = Runtime.getRuntime().maxMemory() >> 20;
        String tooMuch = tooMuch(maxMemoryBytes, Long.getLong("balsa.memory", 0), heapMb);
        if (!tooMuch.isEmpty()) {
            LoggerFactory.getLogger(MemoryLimit.class).warn("{}", tooMuch);
        }
    }

    /** @return empty: it fits */
    static String tooMuch(long maxMemoryBytes, long limitMb, long heapMb) {
        long rest = Math.max(LEAST_MB, rest(limitMb, heapMb));
        if (limitMb == 0 || maxMemoryBytes > 0 && maxMemoryBytes >> 20 <= rest) {
            return "";
        }
        String set = maxMemoryBytes == 0 ? "0 (no limit)" : (maxMemoryBytes >> 20) + "mb";
        return "maxmemory " + set + " is more than the " + rest + " MB that are left for keys: this container or service"
                + " may use " + limitMb + " MB, and is killed beyond that. Set maxmemory lower, or leave it out";
    }

    private static long rest(long limitMb, long heapMb) {
        return limitMb - heapMb - OWN_MB;
    }

    /** @param limitMb 0: there is no limit */
    static List<ConfigFile.Directive> directives(long limitMb, long heapMb) {
        if (limitMb == 0) {
            return List.of();
        }
        long rest = rest(limitMb, heapMb);
        if (rest < LEAST_MB) {
            throw new UserError("this container or service may use " + limitMb + " MB, and a node needs "
                    + (heapMb + OWN_MB + LEAST_MB) + " MB at least: give it more (docker run --memory 1g), or less heap"
                    + " (BALSA_JAVA_OPTS=-Xmx128m)");
        }
        // An eighth is for what a snapshot holds while it is written.
        return List.of(new ConfigFile.Directive(
                "maxmemory", List.of(rest - rest / 8 + "mb"), "memory limit of " + limitMb + " MB", 1));
    }
}
