package dev.balsa.node.cli;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Ports from {@code first} to {@code last}, both inclusive. Immutable. */
record PortRange(int first, int last) {
    private static final Path LINUX = Path.of("/proc/sys/net/ipv4/ip_local_port_range");

    /** The Linux default. */
    static final PortRange USUAL = new PortRange(32_768, 60_999);

    /** Returns the system's ephemeral port range. */
    static PortRange outgoing() {
        try {
            String[] ends =
                    Files.readString(LINUX, StandardCharsets.US_ASCII).strip().split("\\s+", -1);
            return new PortRange(Integer.parseInt(ends[0]), Integer.parseInt(ends[1]));
        } catch (IOException | NumberFormatException | ArrayIndexOutOfBoundsException e) {
            return USUAL;
        }
    }

    /** Returns whether this range overlaps the ports from {@code from} to {@code to}. */
    boolean meets(int from, int to) {
        return from <= last && to >= first;
    }
}
