package dev.balsa.node.engine.tier;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * The records of one keyspace. They need not survive the process, because the log and the snapshots hold all data. A
 * record can be read as soon as it has been put. Any thread may read; only the engine thread calls the other methods.
 */
public interface RecordStore extends AutoCloseable {
    /** Takes over a record without blocking. A store that cannot write keeps it in memory. */
    void put(RecordId id, byte[] record);

    void delete(RecordId id);

    /** Returns a record, which must not be modified, or null if there is none. May block. */
    byte @Nullable [] get(RecordId id) throws IOException;

    /**
     * Reads a record without blocking, so that a later {@link #get} need not.
     *
     * @param done called on any thread when the read has ended, successfully or not
     */
    default void fetch(RecordId id, Runnable done) {
        done.run();
    }

    /** Announces that a record is likely to be read soon. */
    default void readAhead(RecordId id) {}

    /** Returns a reader for one thread, which is fastest if the IDs ascend. */
    default Scan scan() {
        return this::get;
    }

    /** Called when a record is unreadable, missing or damaged. The replica must not serve any further request. */
    void failed(IOException cause);

    /** Deletes all records. */
    @Override
    void close();

    /** Reads many records without displacing others from a cache. */
    interface Scan extends AutoCloseable {
        byte @Nullable [] get(RecordId id) throws IOException;

        @Override
        default void close() {}
    }
}
