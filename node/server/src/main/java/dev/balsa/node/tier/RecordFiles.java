package dev.balsa.node.tier;

import dev.balsa.node.engine.tier.RecordId;
import dev.balsa.node.engine.tier.RecordStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The records of all keyspaces of a node on disk. One thread writes, and any thread reads. */
public interface RecordFiles extends AutoCloseable {
    /** Creates the files in an empty directory. */
    @FunctionalInterface
    interface Opener {
        /** @param bufferBytes the memory for buffers and caches */
        RecordFiles open(Path directory, long bufferBytes) throws IOException;
    }

    /** A change to the records of the keyspace with the number {@code store}. */
    sealed interface Change {
        @SuppressWarnings("ArrayRecordComponent") // never compared
        record Put(int store, RecordId id, byte[] record) implements Change {}

        record Delete(int store, RecordId id) implements Change {}

        record DeleteAll(int store) implements Change {}
    }

    /** Reports that records which were written earlier are damaged. */
    final class CorruptionException extends IOException {
        private static final long serialVersionUID = 1L;

        public CorruptionException(String message, Throwable cause) {
            super(message, cause);
        }
    }

    /** Applies all changes or none. May block until the disk has caught up. */
    void write(List<Change> changes) throws IOException;

    byte @Nullable [] get(int store, RecordId id) throws IOException;

    /** The reader may miss records that are written after its first use. */
    RecordStore.Scan scan(int store);

    long diskBytes();

    /** Removes the deleted records from the files. This may take minutes, and runs beside the other methods. */
    void compact() throws IOException;

    /** Makes all further calls fail. */
    @Override
    void close();
}
