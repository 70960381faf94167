package dev.balsa.node.cli;

import dev.balsa.node.client.IoErrors;
import dev.balsa.proxy.config.UserError;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Keeps other processes out of a directory until it is closed, or this process ends in whatever way. Two that write to
 * the same log would destroy it. The file {@code lock} stays and holds the id of the process that had it last.
 */
final class DirectoryLock implements AutoCloseable {
    private static final String FILE = "lock";

    private final FileChannel channel;

    private DirectoryLock(FileChannel channel) {
        this.channel = channel;
    }

    /**
     * Makes the directory if it is not there.
     *
     * @throws UserError if it cannot be written to, or another process has it
     */
    static DirectoryLock take(Path directory) {
        PreflightChecks.directory(directory);
        Path file = directory.resolve(FILE);
        FileChannel channel = null;
        boolean taken = false;
        try {
            channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            if (!lock(channel, file)) {
                String pid = Files.readString(file, StandardCharsets.US_ASCII).strip();
                throw new UserError(directory + " is in use by another process" + (pid.isEmpty() ? "" : " (pid " + pid
                        + ")") + ". Stop that one, or give another --dir.");
            }
            channel.truncate(0);
            channel.write(ByteBuffer.wrap((ProcessHandle.current().pid() + "\n").getBytes(StandardCharsets.US_ASCII)));
            taken = true;
            return new DirectoryLock(channel);
        } catch (IOException e) {
            throw new UserError("the directory " + directory + " cannot be written to: " + IoErrors.reason(e));
        } finally {
            if (!taken) {
                close(channel);
            }
        }
    }

    private static boolean lock(FileChannel channel, Path file) {
        try {
            FileLock lock = channel.tryLock();
            return lock != null;
        } catch (OverlappingFileLockException e) {
            // This process has it.
            return false;
        } catch (IOException e) {
            LoggerFactory.getLogger(DirectoryLock.class)
                    .warn("{} cannot be locked ({}): see to it that no other process uses this directory", file,
                            e.getMessage());
            return true;
        }
    }

    private static void close(@Nullable FileChannel channel) {
        if (channel != null) {
            try {
                channel.close();
            } catch (IOException e) {
                // The system closes it at the end of the process.
            }
        }
    }

    @Override
    public void close() {
        close(channel);
    }
}
