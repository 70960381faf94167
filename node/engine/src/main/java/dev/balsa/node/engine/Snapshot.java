package dev.balsa.node.engine;

import dev.balsa.node.engine.value.EncodingLimits;
import java.util.SortedMap;

/**
 * A point-in-time view of a keyspace. One background thread reads it while the engine thread continues, and closes it
 * when done.
 */
public interface Snapshot extends AutoCloseable {
    /** The log time of the snapshot. Keys that have expired by then are omitted. */
    long logMillis();

    EncodingLimits limits();

    /** The source code of each function library, by name. */
    SortedMap<String, byte[]> libraries();

    /** See {@link Keyspace#indexDefinitions()}. */
    byte[] indexDefinitions();

    int databases();

    /**
     * Calls {@code visitor} for every live key, ordered by database, slot, hash and key. May be called only once,
     * because visited data is released.
     */
    void forEach(Visitor visitor);

    /** Number of keys in a database at the time of the snapshot, including expired keys not yet removed. */
    long size(int database);

    /** Number of keys with a TTL at the time of the snapshot. */
    long sizeWithExpiry(int database);

    @Override
    void close();

    /** Receives keys and values. */
    interface Visitor {
        /** @param entry positioned on the key; reused */
        void visit(int database, EntryView entry);
    }
}
