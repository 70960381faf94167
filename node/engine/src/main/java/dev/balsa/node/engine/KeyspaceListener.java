package dev.balsa.node.engine;

import java.util.List;

/** Hears what no client's command did. */
public interface KeyspaceListener {
    /** Nobody wants to know. */
    KeyspaceListener NONE = (_, _) -> {};

    /** The key died of its deadline and was removed. */
    void expired(int database, byte[] key);

    /** Fields of a hash expired and were removed. The hash has other fields. */
    default void fieldsExpired(int database, byte[] key, List<byte[]> fields) {}

    /** All fields of a hash expired, and the key was removed with them. */
    default void lastFieldsExpired(int database, byte[] key) {
        expired(database, key);
    }

    /** The key was removed because memory was full. */
    default void evicted(int database, byte[] key) {}

    /** So many objects were left to be freed later, because a client has asked for that or one is large. */
    default void freedLater(long objects) {}

    /** A command has failed, for a fault in its code. */
    default void failed(String command, RuntimeException why) {}
}
