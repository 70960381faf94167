package dev.balsa.node.tier;

import dev.balsa.raft.log.DiskSync;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;

/**
 * The directory of the disk tier, emptied and locked. A marker file shows that the files in it are scratch data, so a
 * directory with other files is never emptied, and neither is that of another running node.
 */
final class TierDirectory implements AutoCloseable {
    private static final String MARKER = "scratch.lock";

    private final Path path;
    private final FileChannel marker;

    private TierDirectory(Path path, FileChannel marker) {
        this.path = path;
        this.marker = marker;
    }

    /** Returns whether an earlier run has used the directory. */
    static boolean wasUsed(Path path) {
        return Files.exists(path.resolve(MARKER));
    }

    static TierDirectory claim(Path path) throws IOException {
        DiskSync.createDirectories(path);
        if (!wasUsed(path) && !files(path).isEmpty()) {
            throw new IOException(path + " contains other files: move them, or set tier-dir");
        }
        FileChannel marker =
                FileChannel.open(path.resolve(MARKER), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        try {
            if (!tryLock(marker)) {
                throw new IOException("another node uses " + path + ": give each node its own tier-dir");
            }
            TierDirectory directory = new TierDirectory(path, marker);
            directory.empty();
            return directory;
        } catch (IOException e) {
            marker.close();
            throw e;
        }
    }

    /** Deletes a directory that only the tier has used. */
    static void remove(Path path) throws IOException {
        for (Path file : files(path)) {
            Files.deleteIfExists(file);
        }
        Files.deleteIfExists(path.resolve(MARKER));
        Files.deleteIfExists(path);
    }

    private static boolean tryLock(FileChannel marker) throws IOException {
        try {
            return marker.tryLock() != null;
        } catch (OverlappingFileLockException _) {
            return false;
        }
    }

    /** A file system may be mounted here, which has a directory of its own. */
    private static List<Path> files(Path path) throws IOException {
        try (Stream<Path> all = Files.list(path)) {
            return all.filter(file -> !Files.isDirectory(file) && !file.endsWith(MARKER))
                    .toList();
        }
    }

    private void empty() throws IOException {
        for (Path file : files(path)) {
            Files.deleteIfExists(file);
        }
    }

    /** Deletes the files, and releases the directory. */
    @Override
    public void close() throws IOException {
        try (marker) {
            empty();
        }
    }
}
