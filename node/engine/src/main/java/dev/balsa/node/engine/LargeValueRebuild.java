package dev.balsa.node.engine;

import dev.balsa.node.engine.value.LargeValue;

/**
 * Puts a large value anew, from its elements, where a command that failed may have left its parts at odds. Stateless.
 */
public final class LargeValueRebuild {
    private LargeValueRebuild() {}

    /** Renews the value of a live key; false if it has no elements, and is no stream. */
    public static boolean ofLarge(Database db, byte[] key, int ref) {
        Keyspace keyspace = db.keyspace();
        LargeValue copy = db.large(ref).copy();
        int own = db.resizePacked(key, 0, key.length, db.valueLength(ref));
        long at = db.at(own);
        keyspace.dropLarge(keyspace.blobs().largeId(at));
        keyspace.blobs().writeLargeId(at, keyspace.large().add(copy));
        if (db.hasFieldExpiry(own)) {
            own = db.redateFields(key, 0, key.length);
        }
        return copy.size() > 0 || db.type(own) == ValueType.STREAM;
    }
}
