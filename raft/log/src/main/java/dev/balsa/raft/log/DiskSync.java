package dev.balsa.raft.log;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/**
 * Brings what was written to one file to the disk. The first failure is final: from then on {@link #force} throws,
 * whoever asks, until the file is written anew. Thread-safe: one sync at a time, so that nobody takes the silence after
 * another's failure for success.
 *
 * <p>An interrupt closes a {@link java.nio.channels.FileChannel}, also in the middle of an fsync, and hides what became
 * of it. An {@link AsynchronousFileChannel} stays open, and its {@code force} is the same system call in the caller's
 * thread.
 */
public final class DiskSync implements Closeable {
    /** For files that are only read. */
    static final DiskSync NONE = new DiskSync(() -> {}, () -> {});

    /** Makes the sync of a file that exists. */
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

    /** Brings the names in a directory to the disk. */
    public static void directory(Path directory) throws IOException {
        try (AsynchronousFileChannel channel = AsynchronousFileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    /** Creates a directory and its missing parents, and syncs each directory that gains an entry. */
    public static Path createDirectories(Path directory) throws IOException {
        Path parent = directory.toAbsolutePath().getParent();
        if (parent != null && !Files.isDirectory(directory)) {
            createDirectories(parent);
            Files.createDirectories(directory);
            // A directory that may be written but not read cannot be opened for a sync.
            if (Files.isReadable(parent)) {
                directory(parent);
            }
        }
        return directory;
    }

    /** Brings a file that was written by others to the disk, with its length. They must have written it just now. */
    public static void file(Path file) throws IOException {
        try (AsynchronousFileChannel channel = AsynchronousFileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.force(true);
        }
    }

    synchronized void force() throws IOException {
        IOException before = failure;
        if (before != null) {
            throw new IOException("An earlier fsync has failed: " + before.getMessage(), before);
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
