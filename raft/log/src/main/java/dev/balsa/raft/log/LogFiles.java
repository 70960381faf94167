package dev.balsa.raft.log;

import java.io.Closeable;
import java.io.IOException;
import java.util.List;

/**
 * The directory operations that a log needs, as an interface so that tests can inject a crash, an error or data loss at
 * every step. {@link DiskFiles} is the real implementation.
 */
interface LogFiles extends Closeable {
    /** Names of the files, in no order. */
    List<String> list() throws IOException;

    boolean exists(String name) throws IOException;

    /** Opens a file for reading and writing, and creates it if it does not exist. */
    LogFile open(String name) throws IOException;

    LogFile openForReading(String name) throws IOException;

    /** Atomic; replaces {@code to}. Durable after {@link #syncDirectory}. */
    void rename(String from, String to) throws IOException;

    /** Durable after {@link #syncDirectory}. */
    void delete(String name) throws IOException;

    /**
     * Deletes a file in the background, because freeing a large file can take a tenth of a second on a busy disk. The
     * file may still exist after a crash.
     */
    void discard(String name) throws IOException;

    void syncDirectory() throws IOException;

    /** Returns the path of a file, for messages. */
    String path(String name);

    /** Unlocks the directory. Open files stay open. */
    @Override
    void close() throws IOException;
}
