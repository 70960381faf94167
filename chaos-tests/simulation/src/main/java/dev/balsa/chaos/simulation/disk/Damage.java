package dev.balsa.chaos.simulation.disk;

import dev.balsa.node.files.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** What bit rot and a careless operator do to synced files. Stateless. */
public final class Damage {
    private static final int FLIPS_MAX = 20;
    private static final int BYTES_PER_FLIP = 500;

    private Damage() {}

    /** Changes some bytes of a file that the filter accepts. Returns its path. */
    public static Optional<Path> flipBits(Disk disk, Predicate<Path> filter, RandomGenerator random)
            throws IOException {
        Optional<Path> file = any(disk, filter.and(Files::isRegularFile), random);
        if (file.isPresent()) {
            byte[] bytes = Files.readAllBytes(file.get());
            // Most zeros are preallocated space.
            int[] used = IntStream.range(0, bytes.length)
                    .filter(at -> bytes[at] != 0)
                    .toArray();
            for (int i = 1 + Math.min(FLIPS_MAX, used.length / BYTES_PER_FLIP) * random.nextInt(2);
                    i > 0 && used.length > 0;
                    i--) {
                int at = used[(int) (random.nextDouble() * used.length)];
                bytes[at] = (byte) (bytes[at] ^ 1 << random.nextInt(Byte.SIZE));
            }
            Files.write(file.get(), bytes, StandardOpenOption.WRITE);
            disk.writeBack();
        }
        return file;
    }

    /** Changes one byte of a file that the filter accepts. Returns its path. */
    public static Optional<Path> flipAt(Disk disk, Predicate<Path> filter, int offset, RandomGenerator random)
            throws IOException {
        Optional<Path> file = any(disk, filter, random);
        if (file.isPresent()) {
            byte[] bytes = Files.readAllBytes(file.get());
            bytes[offset] ^= 1;
            Files.write(file.get(), bytes, StandardOpenOption.WRITE);
            disk.writeBack();
        }
        return file;
    }

    /** Deletes a file or a directory within the directory of a group, if the filter accepts it. Returns its path. */
    public static Optional<Path> delete(Disk disk, Predicate<Path> filter, RandomGenerator random) throws IOException {
        Optional<Path> path =
                any(disk, filter.and(one -> one.getNameCount() > disk.root().getNameCount() + 1), random);
        if (path.isPresent()) {
            Directories.remove(path.get());
            disk.writeBack();
        }
        return path;
    }

    private static Optional<Path> any(Disk disk, Predicate<Path> filter, RandomGenerator random) throws IOException {
        try (Stream<Path> all = Files.walk(disk.root())) {
            // Each kind of file is equally likely, although there are many segments.
            List<List<Path>> kinds = List.copyOf(all.filter(filter)
                    .sorted()
                    .collect(Collectors.groupingBy(
                            path -> String.valueOf(path.getFileName()).replaceAll("\\d", ""),
                            TreeMap::new,
                            Collectors.toList()))
                    .values());
            return kinds.isEmpty()
                    ? Optional.empty()
                    : Optional.of(kinds.get(random.nextInt(kinds.size())))
                            .map(kind -> kind.get(random.nextInt(kind.size())));
        }
    }
}
