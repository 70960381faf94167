package dev.balsa.chaos.simulation.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which unsynced changes survive a power failure. It allows what POSIX allows, except that a rename within a
 * directory is atomic: each sector of a file is old or new, and the changes of a directory persist in any order.
 */
final class PowerFailure {
    private static final int SECTOR_BYTES = 512;

    private final Disk disk;
    private final RandomGenerator random;
    private final double shareKept;

    PowerFailure(Disk disk, RandomGenerator random) {
        this.disk = disk;
        this.random = random;
        this.shareKept = random.nextInt(3) == 0 ? 0 : random.nextDouble();
    }

    private boolean keeps() {
        return random.nextDouble() < shareKept;
    }

    /** @param path where the inode is now; null if it has been deleted */
    Inode survivor(Inode synced, @Nullable Path path) throws IOException {
        if (path == null) {
            return synced;
        }
        return switch (synced) {
            case Inode.File file -> torn(file.content, Files.readAllBytes(path));
            case Inode.Directory directory -> survivor(directory.entries, disk.entries(path), path);
        };
    }

    private Inode torn(byte[] synced, byte[] written) {
        Inode.File file = new Inode.File();
        file.content = Arrays.copyOf(synced, keeps() ? written.length : synced.length);
        int length = Math.min(written.length, file.content.length);
        for (int at = 0; at < length; at += SECTOR_BYTES) {
            if (keeps()) {
                System.arraycopy(written, at, file.content, at, Math.min(SECTOR_BYTES, length - at));
            }
        }
        return file;
    }

    private Inode survivor(SortedMap<String, Inode> synced, SortedMap<String, Inode> current, Path path)
            throws IOException {
        Inode.Directory directory = new Inode.Directory();
        directory.entries.putAll(synced);
        List<Inode> all = Stream.concat(synced.values().stream(), current.values().stream())
                .distinct()
                .toList();
        for (Inode inode : all) {
            String name = nameOf(inode, current);
            if (keeps()) {
                // A name that another inode has taken over never vanishes, but a renamed inode has only one name.
                directory
                        .entries
                        .entrySet()
                        .removeIf(entry -> entry.getValue().equals(inode)
                                && (name != null || !current.containsKey(entry.getKey())));
                if (name != null) {
                    directory.entries.put(name, inode);
                }
            }
        }
        for (Map.Entry<String, Inode> entry : directory.entries.entrySet()) {
            String name = nameOf(entry.getValue(), current);
            entry.setValue(survivor(entry.getValue(), name == null ? null : path.resolve(name)));
        }
        return directory;
    }

    private static @Nullable String nameOf(Inode inode, Map<String, Inode> entries) {
        return entries.entrySet().stream()
                .filter(entry -> entry.getValue().equals(inode))
                .map(Map.Entry::getKey)
                .findAny()
                .orElse(null);
    }
}
