package dev.balsa.chaos.simulation.disk;

import dev.balsa.chaos.simulation.runtime.Fiber;
import dev.balsa.chaos.simulation.runtime.Machine;
import dev.balsa.chaos.simulation.runtime.SimulatedProcess;
import dev.balsa.node.files.Directories;
import java.io.IOException;
import java.io.SyncFailedException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The disk of a machine. The real files below its root play the page cache, and the {@link Inode}s record what has been
 * synced. Files are identified by their inode numbers, which tmpfs and APFS do not reuse.
 */
public final class Disk {
    private static final long FREE_BYTES = 1L << 40;
    private static final long SLOW_SYNC_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

    private final Path root;
    private final long syncNanos;
    private final SplittableRandom random;
    private final Map<Object, Inode> inodes = new HashMap<>();
    private long syncs;
    private int slowdowns;
    private long throttleNanos;
    private int fillings;
    private double failingShare;

    /** @param syncNanos the mean duration of an fsync */
    public Disk(Machine machine, Path root, long syncNanos) throws IOException {
        this.root = Files.createDirectories(root);
        this.syncNanos = syncNanos;
        this.random = machine.scheduler().random().split();
        machine.attach(this);
    }

    /** Returns the disk of the running process, or null if its machine has none. */
    static @Nullable Disk current() {
        return SimulatedProcess.current().machine().device(Disk.class);
    }

    public Path root() {
        return root;
    }

    long usableBytes() {
        return fillings > 0 ? 0 : FREE_BYTES;
    }

    /** Makes each fsync take up to 600 ms. Returns the action that ends this. */
    public Runnable slowDown() {
        slowdowns++;
        return () -> slowdowns--;
    }

    /** Adds a time to each fsync. Returns the action that ends this. */
    public Runnable throttle(long nanos) {
        throttleNanos = nanos;
        return () -> throttleNanos = 0;
    }

    /** Reports no free space, although writes still succeed. Returns the action that ends this. */
    public Runnable fill() {
        fillings++;
        return () -> fillings--;
    }

    /** Makes a share of the fsyncs fail. Returns the action that ends this. */
    public Runnable failSyncs(double share) {
        failingShare = share;
        return () -> failingShare = 0;
    }

    /** Blocks like fsync, which covers only the changes that precede it. */
    void sync(Path path) throws IOException {
        Runnable commit = path.startsWith(root) ? image(path) : () -> {};
        long nanos = throttleNanos + random.nextLong(2 * (slowdowns > 0 ? SLOW_SYNC_NANOS : syncNanos));
        boolean _ = Fiber.awaitUninterruptibly(() -> false, nanos);
        if (failingShare > 0 && random.nextDouble() < failingShare) {
            throw new SyncFailedException("Input/output error");
        }
        commit.run();
    }

    /** Returns the action that records the present state of a file or directory as synced. */
    private Runnable image(Path path) throws IOException {
        Inode inode = inode(path);
        long number = ++syncs;
        Runnable store = switch (inode) {
            case Inode.File file -> file.read(path);
            case Inode.Directory directory -> {
                SortedMap<String, Inode> entries = entries(path);
                yield () -> directory.entries = entries;
            }
        };
        return () -> {
            if (number > inode.syncNumber) {
                inode.syncNumber = number;
                store.run();
            }
        };
    }

    private Inode inode(Path path) throws IOException {
        BasicFileAttributes attributes = Files.readAttributes(path, BasicFileAttributes.class);
        return inodes.computeIfAbsent(
                attributes.fileKey(), _ -> attributes.isDirectory() ? new Inode.Directory() : new Inode.File());
    }

    SortedMap<String, Inode> entries(Path directory) throws IOException {
        SortedMap<String, Inode> entries = new TreeMap<>();
        try (DirectoryStream<Path> children = Files.newDirectoryStream(directory)) {
            for (Path child : children) {
                entries.put(String.valueOf(child.getFileName()), inode(child));
            }
        }
        return entries;
    }

    /** Writes a file that is on the disk before the machine starts. */
    public void install(String name, String text) throws IOException {
        image(Files.writeString(root.resolve(name), text)).run();
        image(root).run();
    }

    /** Makes all changes durable, as the kernel does in time. */
    void writeBack() throws IOException {
        try (Stream<Path> all = Files.walk(root)) {
            for (Path path : all.toList()) {
                image(path).run();
            }
        }
    }

    /** Drops and tears unsynced writes. No process may be running. */
    public void losePower() {
        try {
            replaceWith(new PowerFailure(this, random.split()).survivor(inode(root), root));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Replaces the disk with an empty one. No process may be running. */
    public void erase() throws IOException {
        replaceWith(new Inode.Directory());
    }

    private void replaceWith(Inode tree) throws IOException {
        Directories.remove(root);
        inodes.clear();
        create(root, tree);
    }

    private void create(Path path, Inode inode) throws IOException {
        switch (inode) {
            case Inode.File file -> Files.write(path, file.content);
            case Inode.Directory directory -> {
                Files.createDirectory(path);
                for (Map.Entry<String, Inode> entry : directory.entries.entrySet()) {
                    create(path.resolve(entry.getKey()), entry.getValue());
                }
            }
        }
        image(path).run();
    }
}
