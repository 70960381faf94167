package dev.balsa.chaos.nemesis;

import dev.balsa.chaos.cluster.NodeProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Simulates data loss. The lost directories are kept in the node's directory for debugging until the next loss.
 * Stateless.
 */
final class LostData {
    private static final String PREFIX = "lost-";

    private LostData() {}

    /** Moves these directories out of use. The node must be stopped. */
    static void move(NodeProcess node, List<Path> groups) throws IOException {
        for (Path earlier : files(node.home(), PREFIX)) {
            remove(earlier);
        }
        for (Path group : groups) {
            Files.move(group, node.home().resolve(PREFIX + group.getFileName()));
        }
    }

    /** Returns the node's group directories. */
    static List<Path> groups(NodeProcess node) throws IOException {
        return files(node.home(), "g").stream()
                .filter(file -> file.getFileName().toString().matches("g\\d+"))
                .toList();
    }

    private static List<Path> files(Path home, String prefix) throws IOException {
        try (Stream<Path> files = Files.list(home)) {
            return files.filter(file -> file.getFileName().toString().startsWith(prefix))
                    .toList();
        }
    }

    private static void remove(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
