package dev.balsa.node.backup;

import dev.balsa.node.files.WholeFile;
import java.io.BufferedInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** A folder, maybe of another machine. Immutable. */
final class FolderStore implements Store {
    private static final String DRAFT = ".part";
    private static final Duration ABANDONED = Duration.ofDays(1);

    private final Path folder;

    FolderStore(Path folder) {
        this.folder = folder;
    }

    @Override
    public void put(String name, Content content) throws IOException {
        Path file = folder.resolve(name);
        Path parent = file.toAbsolutePath().getParent();
        Files.createDirectories(parent);
        Path draft = Files.createTempFile(parent, "", DRAFT);
        try {
            try (FileOutputStream out = new FileOutputStream(draft.toFile())) {
                content.write(out);
                out.getFD().sync();
            }
            WholeFile.putInPlace(draft, file);
        } finally {
            Files.deleteIfExists(draft);
        }
    }

    @Override
    public InputStream open(String name) throws IOException {
        return new BufferedInputStream(Files.newInputStream(folder.resolve(name)));
    }

    @Override
    public List<Item> list(String beginning) throws IOException {
        List<Item> found = new ArrayList<>();
        for (Path file : files()) {
            String name = folder.relativize(file).toString().replace('\\', '/');
            if (name.startsWith(beginning) && !name.endsWith(DRAFT)) {
                found.add(new Item(name, Files.size(file)));
            }
        }
        found.sort(Comparator.comparing(Item::name));
        return found;
    }

    private List<Path> files() throws IOException {
        if (!Files.exists(folder)) {
            return List.of();
        }
        try (Stream<Path> all = Files.walk(folder)) {
            return all.filter(Files::isRegularFile).toList();
        }
    }

    @Override
    public void delete(String name) throws IOException {
        Path file = folder.resolve(name);
        Files.deleteIfExists(file);
        Path parent = file.getParent();
        if (parent != null && !parent.equals(folder) && isEmpty(parent)) {
            Files.deleteIfExists(parent);
        }
    }

    private static boolean isEmpty(Path directory) throws IOException {
        try (Stream<Path> left = Files.exists(directory) ? Files.list(directory) : Stream.of(directory)) {
            return left.findAny().isEmpty();
        }
    }

    @Override
    public void tidy() throws IOException {
        Instant old = Instant.now().minus(ABANDONED);
        for (Path file : files()) {
            if (file.toString().endsWith(DRAFT) && Files.getLastModifiedTime(file).toInstant().isBefore(old)) {
                Files.deleteIfExists(file);
            }
        }
    }

    @Override
    public String toString() {
        return folder.toString();
    }
}
