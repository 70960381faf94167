package dev.balsa.node.tier;

import dev.balsa.proxy.task.BackgroundFailures;
import dev.balsa.raft.log.DiskSync;
import dev.balsa.raft.log.PrivateDirectory;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

/**
 * The directory of the disk tier, emptied and locked. A marker file shows that the files in it are scratch data, so a
 * directory with other files is never emptied, and neither is that of another running node.
 */
final class TierDirectory implements AutoCloseable {
    private static final String MARKER = "scratch.lock";

    /** The subdirectory with the files of an earlier run, while they are deleted. */
    private static final String OBSOLETE = "obsolete";

    private final Path path;
    private final FileChannel marker;

    private TierDirectory(Path path, FileChannel marker) {
        this.path = path;
        this.marker = marker;
    }

    /** Returns whether an earlier run has used the directory. */
    private static boolean wasUsed(Path path) {
        return Files.exists(path.resolve(MARKER));
    }

    static TierDirectory claim(Path path) throws IOException {
        PrivateDirectory.create(path);
        if (!wasUsed(path) && !files(path).isEmpty()) {
            throw new IOException(path + " contains other files: move them, or set tier-dir");
        }
        FileChannel marker = lock(path);
        try {
            deleteFiles(path);
            return new TierDirectory(path, marker);
        } catch (IOException e) {
            marker.close();
            throw e;
        }
    }

    private static FileChannel lock(Path path) throws IOException {
        FileChannel marker =
                FileChannel.open(path.resolve(MARKER), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        try {
            if (!tryLock(marker)) {
                throw new IOException("another node uses " + path + ": give each node its own tier-dir");
            }
            return marker;
        } catch (IOException e) {
            marker.close();
            throw e;
        }
    }

    /**
     * Deletes the files that a crash has left. That can take a second for each gigabyte, so it happens in the
     * background if the disk has room for as many new files and the reserve.
     */
    static void removeOldFiles(Path path, long reserveBytes, Executor background) {
        if (!wasUsed(path)) {
            return;
        }
        Path obsolete = path.resolve(OBSOLETE);
        try (FileChannel _ = lock(path)) {
            List<Path> old = files(path);
            long oldBytes = 0;
            for (Path file : old) {
                oldBytes += Files.size(file);
            }
            if (Files.getFileStore(path).getUsableSpace() - oldBytes < reserveBytes) {
                deleteFiles(path);
                removeObsolete(obsolete);
            } else if (!old.isEmpty() || Files.exists(obsolete)) {
                DiskSync.createDirectories(obsolete);
                for (Path file : old) {
                    Files.move(file, obsolete.resolve(file.getFileName()), StandardCopyOption.ATOMIC_MOVE);
                }
                background.execute(() -> removeObsolete(obsolete));
            }
        } catch (IOException e) {
            recordFailure(e);
        }
    }

    private static void removeObsolete(Path obsolete) {
        try {
            if (Files.exists(obsolete)) {
                remove(obsolete);
            }
        } catch (IOException e) {
            recordFailure(e);
        }
    }

    private static void recordFailure(IOException e) {
        BackgroundFailures.record("deleting the old files of the disk tier", e);
    }

    /** Deletes a directory that only the tier has used. */
    static void remove(Path path) throws IOException {
        deleteFiles(path);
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

    private static void deleteFiles(Path path) throws IOException {
        for (Path file : files(path)) {
            Files.deleteIfExists(file);
        }
    }

    /** Deletes the files, and releases the directory. */
    @Override
    public void close() throws IOException {
        try (marker) {
            deleteFiles(path);
        }
    }
}
