package dev.balsa.chaos.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Skews the wall clocks of running nodes with libfaketime, a preloaded library that adds an offset read from a file.
 * Monotonic clocks are unaffected, as when a machine's clock is set. Stateless and thread-safe.
 *
 * @param directory the directory of the offset files
 */
public record Clocks(Path directory) {
    private static final List<Path> LIBRARIES = List.of(
            Path.of("/usr/lib/x86_64-linux-gnu/faketime/libfaketimeMT.so.1"),
            Path.of("/usr/lib/aarch64-linux-gnu/faketime/libfaketimeMT.so.1"),
            Path.of("/usr/local/lib/faketime/libfaketimeMT.so.1"));

    /** Returns whether libfaketime is installed. */
    public static boolean available() {
        return library().isPresent();
    }

    private static Optional<Path> library() {
        return LIBRARIES.stream().filter(Files::exists).findFirst();
    }

    /** Configures the nodes to start with libfaketime and an offset of 0. */
    public static Clocks of(Path directory, List<NodeProcess> nodes) throws IOException {
        Clocks clocks = new Clocks(directory);
        String library = library().orElseThrow().toString();
        for (NodeProcess node : nodes) {
            clocks.set(node, 0);
            node.environment(Map.of(
                    "LD_PRELOAD", library,
                    "FAKETIME_TIMESTAMP_FILE",
                            clocks.file(node).toAbsolutePath().toString(),
                    // Otherwise the file is read every ten seconds.
                    "FAKETIME_NO_CACHE", "1",
                    "FAKETIME_DONT_FAKE_MONOTONIC", "1",
                    // With this workaround for some C libraries enabled, every timed wait of the JVM returns
                    // immediately.
                    "FAKETIME_FORCE_MONOTONIC_FIX", "0",
                    "NO_FAKE_STAT", "1"));
        }
        return clocks;
    }

    /** Sets the offset of a node's clock; 0 restores the correct time. */
    public void set(NodeProcess node, long offsetMillis) throws IOException {
        Path next = directory.resolve("clock" + node.number() + ".next");
        Files.writeString(next, String.format(Locale.ROOT, "%+.3f", offsetMillis / 1000.0));
        // The move is atomic because the node may read the file at any time.
        Files.move(next, file(node), StandardCopyOption.ATOMIC_MOVE);
    }

    /** Removes the shared memory objects of libfaketime that a killed process leaves behind. */
    static void forget(long pid) {
        for (String name : List.of("faketime_shm_", "sem.faketime_sem_")) {
            try {
                Files.deleteIfExists(Path.of("/dev/shm", name + pid));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private Path file(NodeProcess node) {
        return directory.resolve("clock" + node.number());
    }
}
