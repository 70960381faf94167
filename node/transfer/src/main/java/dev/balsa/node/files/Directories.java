package dev.balsa.node.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Directory utilities. Stateless. */
public final class Directories {
    private static final String GROUP = "g[0-9]{1,5}";

    private Directories() {}

    /** Returns the group directories in a node's data directory. */
    public static List<Path> groups(Path node) throws IOException {
        try (Stream<Path> files = Files.list(node)) {
            return files.filter(Files::isDirectory)
                    .filter(file -> file.getFileName().toString().matches(GROUP))
                    .toList();
        }
    }

    /** Removes a directory recursively, if it exists. */
    public static void remove(Path directory) throws IOException {
        if (!Files.exists(directory)) {
            return;
        }
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(file);
            }
        }
    }
}
