package dev.balsa.chaos.cluster;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** A tmpfs of a few MiB that can be filled. Requires root. Owned by the test's thread. */
public final class SmallDisk implements AutoCloseable {
    private static final int CHUNK_BYTES = 1 << 16;

    private final Path mountPoint;

    private SmallDisk(Path mountPoint) {
        this.mountPoint = mountPoint;
    }

    /** Returns whether this machine permits mounting it. */
    public static boolean available() {
        try {
            Path probe = Files.createTempDirectory("balsa-mount");
            try (SmallDisk disk = mount(probe, 1)) {
                disk.fill();
                return true;
            } finally {
                Files.delete(probe);
            }
        } catch (IOException no) {
            return false;
        }
    }

    /** Creates the directory and mounts the file system on it. */
    public static SmallDisk mount(Path directory, int mebibytes) throws IOException {
        Files.createDirectories(directory);
        Shell.run("mount", "-t", "tmpfs", "-o", "size=" + mebibytes + "m", "balsa-test", directory.toString());
        return new SmallDisk(directory);
    }

    /** Writes a filler file until no space is left. */
    public void fill() throws IOException {
        byte[] chunk = new byte[CHUNK_BYTES];
        try (OutputStream out = Files.newOutputStream(filler())) {
            for (int size = CHUNK_BYTES; size > 0; size /= 2) {
                writeAll(out, chunk, size);
            }
        }
    }

    private static void writeAll(OutputStream out, byte[] chunk, int size) {
        try {
            while (true) {
                out.write(chunk, 0, size);
            }
        } catch (IOException full) {
            // Expected: the disk is full.
        }
    }

    /** Deletes the filler file. */
    public void free() throws IOException {
        Files.deleteIfExists(filler());
    }

    private Path filler() {
        return mountPoint.resolve("filler");
    }

    @Override
    public void close() throws IOException {
        Shell.run("umount", "-l", mountPoint.toString());
    }
}
