package dev.balsa.chaos.simulation.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The files of a disk at one moment, as in the snapshot of a volume. No process may be running on the disk. */
public final class DiskCopy {
    private final Disk disk;
    private final List<Path> directories = new ArrayList<>();
    private final Map<Path, byte[]> files = new TreeMap<>();

    public DiskCopy(Disk disk) throws IOException {
        this.disk = disk;
        try (Stream<Path> all = Files.walk(disk.root())) {
            for (Path path : all.sorted().toList()) {
                if (Files.isDirectory(path)) {
                    directories.add(path);
                } else {
                    files.put(path, Files.readAllBytes(path));
                }
            }
        }
    }

    /** Replaces the content of the disk with the copy. */
    public void restore() throws IOException {
        disk.erase();
        for (Path directory : directories) {
            Files.createDirectories(directory);
        }
        for (Map.Entry<Path, byte[]> file : files.entrySet()) {
            Files.write(file.getKey(), file.getValue());
        }
        disk.writeBack();
    }
}
