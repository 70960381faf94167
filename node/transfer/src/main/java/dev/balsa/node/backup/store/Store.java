package dev.balsa.node.backup.store;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;

/** A backup destination: a set of named files, each written atomically. Thread-safe. */
public interface Store {
    /** An upload that started this long ago is considered abandoned. */
    Duration ABANDONED = Duration.ofDays(1);

    /** The directories that Balsa creates in a destination. Anything else there belongs to other programs. */
    Pattern OWN = Pattern.compile(
            "([0-9]{8}T[0-9]{6}Z-[0-9a-f]{4}|log/[0-9a-f]+|changes/[0-9a-f]+/[0-9]+|catalog|users)/[^/]*");

    /** Returns whether a name is in one of the directories that Balsa creates. */
    static boolean isOwn(String name) {
        return OWN.matcher(name).matches();
    }

    @FunctionalInterface
    interface Content {
        void write(OutputStream into) throws IOException;
    }

    /** A file, or a directory if the name ends with a slash. */
    record Item(String name, long bytes) {
        public boolean isDirectory() {
            return name.endsWith("/");
        }
    }

    @FunctionalInterface
    interface Visitor {
        void visit(Item item) throws IOException;
    }

    /** Writes a file, creating its directories as needed. The file is durable when this method returns. */
    void put(String name, Content content) throws IOException;

    /** @throws java.nio.file.NoSuchFileException if the file does not exist */
    InputStream open(String name) throws IOException;

    default byte[] read(String name) throws IOException {
        try (InputStream in = open(name)) {
            return in.readAllBytes();
        }
    }

    /**
     * Visits the direct children of a directory in any order, with constant memory. The visitor may delete them.
     *
     * @param directory empty for the root; otherwise it ends with a slash
     */
    void list(String directory, Visitor visitor) throws IOException;

    /** Returns the direct children of a directory, sorted by name. */
    default List<Item> list(String directory) throws IOException {
        List<Item> items = new ArrayList<>();
        list(directory, items::add);
        items.sort(Comparator.comparing(Item::name));
        return items;
    }

    /** Deletes a file if it exists. */
    void delete(String name) throws IOException;

    /** Removes the leftovers of writers that were killed. */
    void tidy() throws IOException;
}
