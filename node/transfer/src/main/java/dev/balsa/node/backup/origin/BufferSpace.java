package dev.balsa.node.backup.origin;

import dev.balsa.node.files.Directories;
import dev.balsa.proxy.task.BackgroundFailures;
import dev.balsa.raft.log.PrivateDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.Queue;
import java.util.SequencedSet;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The bounded memory and disk space for changes that are not archived yet. Blocks move from the heap to files, which are
 * never synced and do not survive the process. The oldest blocks are dropped first. Thread-safe (synchronized).
 */
public final class BufferSpace implements AutoCloseable {
    /** The files take at most one part in this many of the space above the reserve, because snapshots need the rest. */
    private static final int DISK_SHARE = 4;
    /** While the disk is slower than the changes, the heap holds up to this multiple of its usual share. */
    private static final int HEAP_BURST = 4;

    private final Path directory;
    private final long heapBytesMax;
    private final long reserveBytes;
    private final Executor executor;
    private final SequencedSet<Block> inHeap = new LinkedHashSet<>();
    private final SequencedSet<Block> onDisk = new LinkedHashSet<>();
    private final Queue<Block> trash = new ArrayDeque<>();
    private long bytesMax;
    private long heapBytes;
    private long diskBytes;
    private long blocks;
    private boolean working;

    /** Immutable bytes, until they are freed or dropped. */
    final class Block {
        private final Path file = directory.resolve(Long.toString(blocks++));
        private final int length;
        private byte @Nullable [] bytes;
        private long checksum;

        private Block(byte[] bytes) {
            this.bytes = bytes;
            length = bytes.length;
        }

        boolean exists() {
            synchronized (BufferSpace.this) {
                return bytes != null || onDisk.contains(this);
            }
        }

        /** Returns null if the block is gone. An operator may delete its file. */
        byte @Nullable [] read() throws IOException {
            synchronized (BufferSpace.this) {
                if (!onDisk.contains(this)) {
                    return bytes;
                }
            }
            try {
                byte[] stored = Files.readAllBytes(file);
                return checksum(stored) == checksum ? stored : null;
            } catch (NoSuchFileException _) {
                return null;
            }
        }

        void free() {
            drop(this);
            startWork();
        }
    }

    /**
     * @param directory is created when it is needed
     * @param reserveBytes the disk space that must stay free
     * @param executor runs the file operations
     */
    public BufferSpace(Path directory, long heapBytesMax, long reserveBytes, Executor executor) {
        this.directory = directory;
        this.heapBytesMax = heapBytesMax;
        this.reserveBytes = reserveBytes;
        this.executor = executor;
    }

    /** Creates the space of a process, with a 32nd of its heap, and deletes the files of an earlier one. */
    public static BufferSpace open(Path directory, long reserveBytes) throws IOException {
        BufferSpace space = new BufferSpace(
                directory,
                Runtime.getRuntime().maxMemory() / 32,
                reserveBytes,
                task -> Thread.ofVirtual().name("backup-buffer").start(task));
        if (Files.exists(directory)) {
            Directories.remove(directory);
        }
        return space;
    }

    /** Sets the limit for the heap and the files together. */
    public void limit(long bytes) {
        synchronized (this) {
            bytesMax = bytes;
            dropWhile(() -> bytes() > bytesMax);
        }
        startWork();
    }

    public synchronized long bytes() {
        return heapBytes + diskBytes;
    }

    /** Takes over an array. Never waits for the disk. */
    Block add(byte[] bytes) {
        Block block;
        synchronized (this) {
            dropWhile(() -> heapBytes > HEAP_BURST * heapBytesMax);
            block = new Block(bytes);
            inHeap.add(block);
            heapBytes += block.length;
            dropWhile(() -> bytes() > bytesMax);
        }
        startWork();
        return block;
    }

    private synchronized void dropWhile(BooleanSupplier tooMuch) {
        while (tooMuch.getAsBoolean()) {
            drop((onDisk.isEmpty() ? inHeap : onDisk).getFirst());
        }
    }

    private synchronized void drop(Block block) {
        block.bytes = null;
        if (inHeap.remove(block)) {
            heapBytes -= block.length;
        } else if (onDisk.remove(block)) {
            diskBytes -= block.length;
            trash.add(block);
        }
    }

    private void startWork() {
        synchronized (this) {
            if (working || trash.isEmpty() && heapBytes <= heapBytesMax) {
                return;
            }
            working = true;
        }
        executor.execute(this::work);
    }

    private void work() {
        while (true) {
            Block block;
            byte[] bytes;
            synchronized (this) {
                block = trash.isEmpty() && heapBytes > heapBytesMax ? inHeap.getFirst() : trash.poll();
                if (block == null) {
                    working = false;
                    return;
                }
                bytes = block.bytes;
            }
            try {
                if (bytes == null) {
                    Files.deleteIfExists(block.file);
                } else {
                    spill(block, bytes);
                }
            } catch (IOException e) {
                drop(block);
                BackgroundFailures.record("buffering changes for backups", e);
            }
        }
    }

    private void spill(Block block, byte[] bytes) throws IOException {
        if (!Files.isDirectory(directory)) {
            PrivateDirectory.create(directory);
        }
        long free = Files.getFileStore(directory).getUsableSpace();
        synchronized (this) {
            if (diskBytes + block.length > (free + diskBytes - reserveBytes) / DISK_SHARE) {
                drop(onDisk.isEmpty() ? block : onDisk.getFirst());
                return;
            }
        }
        boolean kept = false;
        try {
            Files.write(block.file, bytes);
            kept = moveToDisk(block, checksum(bytes));
        } finally {
            if (!kept) {
                Files.deleteIfExists(block.file);
            }
        }
    }

    private synchronized boolean moveToDisk(Block block, long checksum) {
        if (!inHeap.contains(block)) {
            return false;
        }
        drop(block);
        block.checksum = checksum;
        onDisk.add(block);
        diskBytes += block.length;
        return true;
    }

    private static long checksum(byte[] bytes) {
        CRC32C checksum = new CRC32C();
        checksum.update(bytes);
        return checksum.getValue();
    }

    /** Drops all blocks. */
    @Override
    public void close() {
        limit(0);
    }
}
