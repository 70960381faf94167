package dev.balsa.raft.log;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/**
 * Syncs one file to disk. The first failure is permanent: {@link #force} then throws for every caller until the file is
 * rewritten. Thread-safe: syncs are serialized, so that no caller mistakes a silent return after another's failure for
 * success.
 *
 * <p>An interrupt closes a {@link java.nio.channels.FileChannel}, even during an fsync, and hides the result. An
 * {@link AsynchronousFileChannel} stays open, and its {@code force} makes the same system call on the caller's thread.
 */
public final class DiskSync implements Closeable {
    /** For files that are only read. */
    static final DiskSync NONE = new DiskSync(() -> {}, () -> {});

    /** Opens the sync handle of an existing file. */
    interface Opener {
        DiskSync open(Path file) throws IOException;
    }

    /** One system call. */
    interface Call {
        void run() throws IOException;
    }

    private final Call force;
    private final Call close;
    private @Nullable IOException failure;

    DiskSync(Call force, Call close) {
        this.force = force;
        this.close = close;
    }

    static DiskSync open(Path file) throws IOException {
        AsynchronousFileChannel channel = AsynchronousFileChannel.open(file, StandardOpenOption.WRITE);
        return new DiskSync(() -> channel.force(false), channel::close);
    }

    /** Syncs the entries of a directory to disk. */
    public static void directory(Path directory) throws IOException {
        try (AsynchronousFileChannel channel = AsynchronousFileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    /**
     * Creates a directory and its missing parents, and syncs their names. The name of an existing directory is synced
     * too, because the process that created it may have failed before the sync.
     */
    public static Path createDirectories(Path directory) throws IOException {
        Path parent = directory.toAbsolutePath().getParent();
        if (parent == null) {
            return directory;
        }
        if (!Files.isDirectory(directory)) {
            createDirectories(parent);
            Files.createDirectories(directory);
        }
        // An unreadable directory cannot be opened for a sync. The parent of a mount point may not support one.
        if (Files.isReadable(parent) && device(parent).equals(device(directory))) {
            directory(parent);
        }
        return directory;
    }

    private static Object device(Path directory) throws IOException {
        return Files.getAttribute(directory, "unix:dev");
    }

    /** Syncs a file and its length to disk. The file must have just been written, through another descriptor. */
    public static void file(Path file) throws IOException {
        try (AsynchronousFileChannel channel = AsynchronousFileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.force(true);
        }
    }

    synchronized void force() throws IOException {
        IOException before = failure;
        if (before != null) {
            throw new IOException("an earlier fsync failed: " + before.getMessage(), before);
        }
        try {
            force.run();
        } catch (IOException e) {
            failure = e;
            throw e;
        }
    }

    @Override
    public void close() throws IOException {
        close.run();
    }
}
