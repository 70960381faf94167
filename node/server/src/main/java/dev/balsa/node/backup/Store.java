package dev.balsa.node.backup;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;

/** Where backups lie: files by their names, each there as a whole or not at all. Thread-safe. */
public interface Store {
    /** An upload that began this long ago has lost its writer. */
    Duration ABANDONED = Duration.ofDays(1);

    /** The directories that Balsa creates in a destination. Anything else there belongs to other programs. */
    Pattern OWN = Pattern.compile("([0-9]{8}T[0-9]{6}Z-[0-9a-f]{4}|log/[0-9a-f]+|users)/[^/]*");

    /** Whether a name is in one of the destination's own directories. */
    static boolean isOwn(String name) {
        return OWN.matcher(name).matches();
    }

    /** What is to be in a file. */
    @FunctionalInterface
    interface Content {
        void write(OutputStream into) throws IOException;
    }

    /** A file that is there. */
    record Item(String name, long bytes) {}

    /** Writes a file, whose folders need not exist; it is there, and safe, when this returns. */
    void put(String name, Content content) throws IOException;

    /** @throws java.nio.file.NoSuchFileException if it is not there */
    InputStream open(String name) throws IOException;

    /** All files whose names begin so, in the order of their names. */
    List<Item> list(String beginning) throws IOException;

    /** Does nothing if it is not there. */
    void delete(String name) throws IOException;

    /** Removes what writers that were killed have left behind. */
    void tidy() throws IOException;
}
