package dev.balsa.node.cli.parts;

import dev.balsa.node.client.IoErrors;
import dev.balsa.proto.error.UserError;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * An exclusive lock on a data directory, held until it is closed or the process exits. Two processes that write to the
 * same log would corrupt it. The file {@code lock} is never deleted and contains the pid of the last holder.
 */
public final class DirectoryLock implements AutoCloseable {
    private static final String FILE = "lock";

    private final FileChannel channel;

    private DirectoryLock(FileChannel channel) {
        this.channel = channel;
    }

    /**
     * Acquires the lock of an existing directory.
     *
     * @throws UserError if the directory is not writable or another process holds the lock
     */
    public static DirectoryLock take(Path directory) {
        Path file = directory.resolve(FILE);
        FileChannel channel = null;
        boolean taken = false;
        try {
            channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            if (!lock(channel, file)) {
                String pid = Files.readString(file, StandardCharsets.US_ASCII).strip();
                throw new UserError(
                        directory + " is in use by another process" + (pid.isEmpty() ? "" : " (pid " + pid + ")")
                                + ". Stop that process, or use a different --dir.");
            }
            channel.truncate(0);
            channel.write(ByteBuffer.wrap((ProcessHandle.current().pid() + "\n").getBytes(StandardCharsets.US_ASCII)));
            taken = true;
            return new DirectoryLock(channel);
        } catch (IOException e) {
            throw new UserError("the directory " + directory + " is not writable: " + IoErrors.reason(e));
        } finally {
            if (!taken) {
                close(channel);
            }
        }
    }

    private static boolean lock(FileChannel channel, Path file) {
        try {
            return channel.tryLock() != null;
        } catch (OverlappingFileLockException e) {
            // This process already holds the lock.
            return false;
        } catch (IOException e) {
            LoggerFactory.getLogger(DirectoryLock.class)
                    .warn(
                            "cannot lock {} ({}): make sure that no other process uses this directory",
                            file,
                            e.getMessage());
            return true;
        }
    }

    private static void close(@Nullable FileChannel channel) {
        if (channel != null) {
            try {
                channel.close();
            } catch (IOException e) {
                // The operating system closes it when the process exits.
            }
        }
    }

    @Override
    public void close() {
        close(channel);
    }
}
