package dev.balsa.node.engine;

import java.util.List;
import java.util.function.Supplier;

/** Listener for expirations, evictions and internal errors. */
public interface KeyspaceListener {
    KeyspaceListener NONE = (_, _) -> {};

    /** The key expired and was removed. */
    void expired(int database, byte[] key);

    /** Fields of a hash expired and were removed. The hash has other fields. */
    default void fieldsExpired(int database, byte[] key, List<byte[]> fields) {}

    /** All fields of a hash expired, and the key was removed with them. */
    default void lastFieldsExpired(int database, byte[] key, long fields, Supplier<List<byte[]>> names) {
        expired(database, key);
    }

    /** The key was removed because memory was full. */
    default void evicted(int database, byte[] key) {}

    /** Reports the number of objects queued for lazy freeing, at a client's request or because they are large. */
    default void freedLater(long objects) {}

    /** A command failed because of a bug in its code. */
    default void failed(String command, RuntimeException why) {}

    /** A {@link Savepoint} was opened. */
    default void savepoint() {}

    /** All changes since the last savepoint were undone, including the removal of expired keys. */
    default void rolledBack() {}
}
