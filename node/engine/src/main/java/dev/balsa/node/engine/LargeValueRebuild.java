package dev.balsa.node.engine;

import dev.balsa.node.engine.value.LargeValue;

/** Rebuilds a large value from its elements after a failed command may have left it inconsistent. Stateless. */
public final class LargeValueRebuild {
    private LargeValueRebuild() {}

    /** Rebuilds the value of a live key; false if it is empty and not a stream. */
    public static boolean ofLarge(Database db, byte[] key, long ref) {
        Keyspace keyspace = db.keyspace();
        LargeValue copy = db.large(ref).copy();
        long own = db.resizePacked(key, 0, key.length, db.valueLength(ref));
        long at = db.at(own);
        keyspace.dropLarge(at, db.count);
        keyspace.large().attach(at, copy, db.count);
        if (db.hasFieldExpiry(own)) {
            own = db.redateFields(key, 0, key.length);
        }
        return copy.size() > 0 || db.type(own) == ValueType.STREAM;
    }
}
