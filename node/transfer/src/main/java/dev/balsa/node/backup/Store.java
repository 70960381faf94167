package dev.balsa.node.backup;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;

/** A backup destination: a set of named files, each written atomically. Thread-safe. */
public interface Store {
    /** An upload that started this long ago is considered abandoned. */
    Duration ABANDONED = Duration.ofDays(1);

    /** The directories that Balsa creates in a destination. Anything else there belongs to other programs. */
    Pattern OWN = Pattern.compile("([0-9]{8}T[0-9]{6}Z-[0-9a-f]{4}|log/[0-9a-f]+|users)/[^/]*");

    /** Returns whether a name is in one of the directories that Balsa creates. */
    static boolean isOwn(String name) {
        return OWN.matcher(name).matches();
    }

    @FunctionalInterface
    interface Content {
        void write(OutputStream into) throws IOException;
    }

    /** An existing file. */
    record Item(String name, long bytes) {}

    /** Writes a file, creating its directories as needed. The file is durable when this method returns. */
    void put(String name, Content content) throws IOException;

    /** @throws java.nio.file.NoSuchFileException if the file does not exist */
    InputStream open(String name) throws IOException;

    /** Returns all files whose names have this prefix, sorted by name. */
    List<Item> list(String beginning) throws IOException;

    /** Deletes a file if it exists. */
    void delete(String name) throws IOException;

    /** Removes the leftovers of writers that were killed. */
    void tidy() throws IOException;
}
