package dev.balsa.node.backup;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;

/** Where backups lie: files by their names, each there as a whole or not at all. Thread-safe. */
public interface Store {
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
