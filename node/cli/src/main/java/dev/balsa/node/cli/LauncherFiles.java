package dev.balsa.node.cli;

import dev.balsa.node.files.Directories;
import dev.balsa.raft.log.DiskSync;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.List;

/**
 * Manages the JVM's caches for the launcher script where {@code rm}, {@code mkdir} and {@code mv} are missing, as in
 * the container image. Stateless.
 */
final class LauncherFiles {
    private LauncherFiles() {}

    /** @param arguments the program and its arguments; options are ignored, and rm -rf and mkdir -p are implied */
    public static void main(String[] arguments) throws IOException {
        List<Path> paths = Arrays.stream(arguments)
                .skip(1)
                .filter(word -> !word.matches("-[rfp]+"))
                .map(Path::of)
                .toList();
        switch (arguments[0]) {
            case "rm" -> {
                for (Path path : paths) {
                    Directories.remove(path);
                }
            }
            case "mkdir" -> DiskSync.createDirectories(paths.getFirst());
            case "mv" -> Files.move(paths.getFirst(), paths.getLast(), StandardCopyOption.ATOMIC_MOVE);
            default -> throw new IllegalArgumentException("unknown program: " + arguments[0]);
        }
    }
}
