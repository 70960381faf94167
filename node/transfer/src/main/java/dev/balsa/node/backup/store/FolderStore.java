package dev.balsa.node.backup.store;

import dev.balsa.node.files.WholeFile;
import dev.balsa.raft.log.DiskSync;
import java.io.BufferedInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Instant;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A store in a directory, which may be a network mount. Immutable. */
record FolderStore(Path folder) implements Store {
    private static final String DRAFT = ".part";
    private static final Pattern PARENTS = Pattern.compile("log/|changes/([0-9a-f]+/)?");

    @Override
    public void put(String name, Content content) throws IOException {
        Path file = folder.resolve(name);
        Path parent = file.toAbsolutePath().getParent();
        DiskSync.createDirectories(Objects.requireNonNull(parent));
        Path draft = Files.createTempFile(parent, "", DRAFT);
        try {
            try (FileOutputStream out = new FileOutputStream(draft.toFile())) {
                content.write(out);
            }
            WholeFile.putInPlace(draft, file);
        } finally {
            Files.deleteIfExists(draft);
        }
    }

    @Override
    public InputStream open(String name) throws IOException {
        try {
            return new BufferedInputStream(Files.newInputStream(folder.resolve(name)));
        } catch (NoSuchFileException e) {
            requireReachable();
            throw e;
        }
    }

    /** Behind a broken link, all files would seem to have been deleted. */
    private void requireReachable() throws IOException {
        if (Files.isSymbolicLink(folder) && !Files.exists(folder)) {
            throw new IOException(folder + " is a link to a directory that does not exist");
        }
    }

    @Override
    public void list(String directory, Visitor visitor) throws IOException {
        listWithDrafts(directory, item -> {
            if (!item.name().endsWith(DRAFT)) {
                visitor.visit(item);
            }
        });
    }

    @SuppressWarnings("StreamResourceLeak") // A missing file in the visitor must not count as a missing directory.
    private void listWithDrafts(String directory, Visitor visitor) throws IOException {
        DirectoryStream<Path> entries;
        try {
            entries = Files.newDirectoryStream(folder.resolve(directory));
        } catch (NoSuchFileException _) {
            requireReachable();
            return;
        }
        try (entries) {
            for (Path entry : entries) {
                Item item = item(directory + entry.getFileName());
                if (item != null) {
                    visitor.visit(item);
                }
            }
        } catch (DirectoryIteratorException e) {
            throw new IOException(folder.resolve(directory) + " cannot be listed", e);
        }
    }

    /** Follows symbolic links. A foreign entry that cannot be read, such as lost+found, is skipped. */
    private @Nullable Item item(String name) throws IOException {
        Path path = folder.resolve(name);
        try {
            BasicFileAttributes kind = Files.readAttributes(path, BasicFileAttributes.class);
            if (!kind.isDirectory()) {
                return new Item(name, kind.size());
            }
            return isOwn(name + "/") || Files.isReadable(path) ? new Item(name + "/", 0) : null;
        } catch (NoSuchFileException _) {
            // A temporary file was renamed, or an old file was pruned.
            requireReachable();
            return null;
        } catch (FileSystemException unreadable) {
            if (isOwn(name) || isOwn(name + "/")) {
                throw unreadable;
            }
            return null;
        }
    }

    private static boolean isOwn(String name) {
        return Store.isOwn(name) || PARENTS.matcher(name).matches();
    }

    @Override
    public void delete(String name) throws IOException {
        Files.deleteIfExists(folder.resolve(name));
        Path parent = Path.of(name).getParent();
        while (parent != null && deleteIfEmpty(folder.resolve(parent))) {
            parent = parent.getParent();
        }
    }

    private static boolean deleteIfEmpty(Path directory) throws IOException {
        try {
            return !Files.isSymbolicLink(directory) && Files.deleteIfExists(directory);
        } catch (DirectoryNotEmptyException _) {
            return false;
        }
    }

    @Override
    public void tidy() throws IOException {
        tidy("", Instant.now().minus(ABANDONED).toEpochMilli());
    }

    private void tidy(String directory, long beforeMillis) throws IOException {
        listWithDrafts(directory, item -> {
            if (item.isDirectory() && isOwn(item.name())) {
                tidy(item.name(), beforeMillis);
            } else if (item.name().endsWith(DRAFT)
                    && Store.isOwn(item.name())
                    && folder.resolve(item.name()).toFile().lastModified() < beforeMillis) {
                delete(item.name());
            }
        });
    }

    @Override
    public String toString() {
        return folder.toString();
    }
}
