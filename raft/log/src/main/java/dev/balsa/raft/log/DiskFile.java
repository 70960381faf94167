package dev.balsa.raft.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;

/**
 * A log file on the file system. Thread-safe.
 *
 * <p>The JDK closes a FileChannel for all its users when one of them is interrupted, and pools interrupt their threads
 * when they shut down. The log must survive that, so the channel is reopened, the operation is repeated, and the
 * thread's interrupt status is restored afterwards.
 *
 * <p>An fdatasync is never retried. After a failure the kernel marks the pages clean, so the next call succeeds
 * although they never reached the disk. Syncing therefore uses a separate channel, of a kind that interrupts do not
 * close, and its first failure is permanent.
 */
final class DiskFile implements LogFile {
    /**
     * The maximum size of one heap read. The JDK copies heap buffers through a cached per-thread direct buffer of the
     * same size.
     */
    private static final int HEAP_READ_MAX_BYTES = 128 << 10;

    private enum Step {
        READ,
        WRITE
    }

    private final Path path;
    private final Set<OpenOption> options;
    private final DiskSync sync;
    private volatile FileChannel channel;
    private volatile boolean closed;

    DiskFile(Path path, boolean writable) throws IOException {
        this(path, writable, DiskSync::open);
    }

    /** @param syncs opens the file's sync handle; called once the file exists */
    DiskFile(Path path, boolean writable, DiskSync.Opener syncs) throws IOException {
        this.path = path;
        this.options =
                writable ? Set.of(StandardOpenOption.READ, StandardOpenOption.WRITE) : Set.of(StandardOpenOption.READ);
        this.channel = writable
                ? FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.CREATE)
                : FileChannel.open(path, options);
        try {
            // Opened before any write, because the kernel reports a writeback error only to descriptors that were open
            // when it occurred.
            this.sync = writable ? syncs.open(path) : DiskSync.NONE;
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    @Override
    public void read(ByteBuffer into, long position) throws IOException {
        perform(Step.READ, into, position);
    }

    @Override
    public void write(ByteBuffer from, long position) throws IOException {
        perform(Step.WRITE, from, position);
    }

    @Override
    public void force() throws IOException {
        sync.force();
    }

    private void perform(Step step, ByteBuffer buffer, long position) throws IOException {
        int start = buffer.position();
        boolean interrupted = false;
        try {
            while (true) {
                FileChannel current = channel;
                try {
                    switch (step) {
                        case READ -> readFully(current, buffer, position);
                        case WRITE -> writeFully(current, buffer, position);
                    }
                    return;
                } catch (ClosedByInterruptException e) {
                    interrupted |= Thread.interrupted();
                    reopen(e);
                } catch (ClosedChannelException e) {
                    reopen(e);
                }
                buffer.position(start);
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private static void readFully(FileChannel channel, ByteBuffer into, long position) throws IOException {
        long at = position;
        int limit = into.limit();
        try {
            while (into.position() < limit) {
                if (!into.isDirect()) {
                    into.limit(Math.min(limit, into.position() + HEAP_READ_MAX_BYTES));
                }
                int count = channel.read(into, at);
                if (count < 0) {
                    return;
                }
                at += count;
            }
        } finally {
            into.limit(limit);
        }
    }

    private static void writeFully(FileChannel channel, ByteBuffer from, long position) throws IOException {
        long at = position;
        while (from.hasRemaining()) {
            at += channel.write(from, at);
        }
    }

    private synchronized void reopen(ClosedChannelException cause) throws IOException {
        if (closed) {
            throw cause;
        }
        if (!channel.isOpen()) {
            channel = FileChannel.open(path, options);
        }
    }

    @Override
    public long size() throws IOException {
        return Files.size(path);
    }

    @Override
    public void extend(long bytes) throws IOException {
        if (size() < bytes) {
            write(ByteBuffer.allocate(1), bytes - 1);
        }
    }

    @Override
    public synchronized void close() throws IOException {
        closed = true;
        try (sync) {
            channel.close();
        }
    }
}
