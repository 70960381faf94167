package dev.balsa.chaos.simulation.disk;

import dev.balsa.chaos.simulation.runtime.SimulatedProcess;
import dev.balsa.chaos.simulation.watch.Violation;
import java.io.Closeable;
import java.io.File;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.SyncFailedException;
import java.io.UncheckedIOException;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.channels.Channel;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The file table of a process, and the substitutes for the calls that open and sync files. */
public final class OpenFiles {
    private final List<Handle> handles = new ArrayList<>();
    private final List<Handle> failed = new ArrayList<>();

    /** @param descriptor the object on which the process calls for a sync */
    private record Handle(Object descriptor, BooleanSupplier open, Closeable file, Path path, Object inode) {
        /** Follows a rename within the directory. Returns null if the file has been deleted. */
        @Nullable
        Path locate() throws IOException {
            if (inode.equals(inodeOf(path))) {
                return path;
            }
            try (DirectoryStream<Path> siblings = Files.newDirectoryStream(path.resolveSibling("."))) {
                for (Path sibling : siblings) {
                    if (inode.equals(inodeOf(sibling))) {
                        return sibling;
                    }
                }
                return null;
            } catch (NoSuchFileException _) {
                return null;
            }
        }
    }

    private OpenFiles() {
        SimulatedProcess.current().onDeath(this::closeAll);
    }

    private static OpenFiles table() {
        return SimulatedProcess.current().local(OpenFiles.class, OpenFiles::new);
    }

    private static List<Handle> handles() {
        return table().handles;
    }

    private static @Nullable Object inodeOf(Path path) throws IOException {
        try {
            return Files.readAttributes(path, BasicFileAttributes.class).fileKey();
        } catch (NoSuchFileException _) {
            return null;
        }
    }

    private static void add(Object descriptor, BooleanSupplier open, Closeable file, Path path) throws IOException {
        handles().removeIf(handle -> !handle.open.getAsBoolean());
        handles().add(new Handle(descriptor, open, file, path, Objects.requireNonNull(inodeOf(path))));
    }

    private static <T extends Channel> T added(T channel, Path path) throws IOException {
        add(channel, channel::isOpen, channel, path);
        return channel;
    }

    private void closeAll() {
        try {
            for (Handle handle : handles) {
                handle.file.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Handle handleOf(Object descriptor) throws ClosedChannelException {
        for (Handle handle : handles().reversed()) {
            if (handle.descriptor.equals(descriptor) && handle.open.getAsBoolean()) {
                return handle;
            }
        }
        throw new ClosedChannelException();
    }

    private static void syncFileOf(Object descriptor) throws IOException {
        Handle handle = handleOf(descriptor);
        Disk disk = Disk.current();
        Path path = handle.locate();
        List<Handle> failed = table().failed;
        // The kernel has marked the pages as clean, so a second fsync would succeed without writing them.
        if (failed.contains(handle)) {
            Violation.report(
                    SimulatedProcess.current().name() + " repeats a failed fsync of " + handle.path.getFileName());
        }
        try {
            if (disk != null && path != null) {
                disk.sync(path);
            }
        } catch (SyncFailedException e) {
            failed.add(handle);
            throw e;
        }
    }

    public static FileChannel open(Path path, OpenOption... options) throws IOException {
        return added(FileChannel.open(path, options), path);
    }

    public static FileChannel open(Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
            throws IOException {
        return added(FileChannel.open(path, options, attributes), path);
    }

    public static void force(FileChannel channel, boolean metadata) throws IOException {
        syncFileOf(channel);
    }

    public static void sync(FileDescriptor descriptor) throws IOException {
        syncFileOf(descriptor);
    }

    public static long getUsableSpace(@Nullable FileStore store) {
        Disk disk = Disk.current();
        return disk == null ? Long.MAX_VALUE : disk.usableBytes();
    }

    public static @Nullable FileStore getFileStore(Path path) {
        return null;
    }

    /** The order of a directory depends on the file system. */
    public static Stream<Path> list(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.sorted().toList().stream();
        }
    }

    /** The substitutes for {@link AsynchronousFileChannel}. */
    public static final class Asynchronous {
        private Asynchronous() {}

        public static AsynchronousFileChannel open(Path path, OpenOption... options) throws IOException {
            return added(AsynchronousFileChannel.open(path, options), path);
        }

        public static void force(AsynchronousFileChannel channel, boolean metadata) throws IOException {
            syncFileOf(channel);
        }
    }

    /** The substitute for its superclass. */
    public static final class RandomAccess extends RandomAccessFile {
        public RandomAccess(File file, String mode) throws IOException {
            super(file, mode);
            add(getFD(), getFD()::valid, this, file.toPath());
        }
    }

    /** The substitute for its superclass. */
    public static class Output extends FileOutputStream {
        public Output(File file) throws IOException {
            this(file, false);
        }

        @SuppressWarnings("this-escape") // The table only closes the stream.
        public Output(File file, boolean append) throws IOException {
            super(file, append);
            add(getFD(), getFD()::valid, this, file.toPath());
        }
    }
}
