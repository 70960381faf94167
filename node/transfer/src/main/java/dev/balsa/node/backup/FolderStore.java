package dev.balsa.node.backup;

import dev.balsa.node.files.WholeFile;
import dev.balsa.raft.log.DiskSync;
import java.io.BufferedInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** A store in a directory, which may be a network mount. Immutable. */
record FolderStore(Path folder) implements Store {
    private static final String DRAFT = ".part";
    /** {@code log/STREAM/FILE} is the deepest name. */
    private static final int DEPTH_MAX = 3;

    @Override
    public void put(String name, Content content) throws IOException {
        Path file = folder.resolve(name);
        Path parent = file.toAbsolutePath().getParent();
        DiskSync.createDirectories(Objects.requireNonNull(parent));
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
        return files(beginning).stream()
                .filter(item -> !item.name().endsWith(DRAFT))
                .sorted(Comparator.comparing(Item::name))
                .toList();
    }

    private List<Item> files(String beginning) throws IOException {
        List<Item> found = new ArrayList<>();
        if (Files.exists(folder, LinkOption.NOFOLLOW_LINKS)) {
            collect(folder, "", beginning, 1, found);
        }
        return found;
    }

    /** Follows symbolic links. A foreign directory that cannot be read, such as lost+found, is skipped. */
    private static void collect(Path directory, String path, String beginning, int depth, List<Item> found)
            throws IOException {
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
            for (Path entry : entries) {
                String name = path + entry.getFileName();
                try {
                    BasicFileAttributes kind = Files.readAttributes(entry, BasicFileAttributes.class);
                    if (kind.isRegularFile() && name.startsWith(beginning)) {
                        found.add(new Item(name, kind.size()));
                    } else if (kind.isDirectory()
                            && depth < DEPTH_MAX
                            && (name.startsWith(beginning) || beginning.startsWith(name + "/"))) {
                        collect(entry, name + "/", beginning, depth + 1, found);
                    }
                } catch (NoSuchFileException deletedMeanwhile) {
                    // A temporary file was renamed, or an old file was pruned.
                } catch (FileSystemException unreadable) {
                    if (name.equals("log") || Store.isOwn(name) || Store.isOwn(name + "/")) {
                        throw unreadable;
                    }
                }
            }
        } catch (DirectoryIteratorException e) {
            throw new IOException(directory + " cannot be listed", e);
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
        for (Item item : files("")) {
            Path file = folder.resolve(item.name());
            if (item.name().endsWith(DRAFT)
                    && Store.isOwn(item.name())
                    && file.toFile().lastModified() < old.toEpochMilli()) {
                Files.deleteIfExists(file);
            }
        }
    }

    @Override
    public String toString() {
        return folder.toString();
    }
}
