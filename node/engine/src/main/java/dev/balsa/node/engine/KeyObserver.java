package dev.balsa.node.engine;

/** Observer that is notified before keys change. WATCH and blocking commands depend on it. */
public interface KeyObserver {
    KeyObserver NONE = new KeyObserver() {};

    /** True if {@link #changed} must currently be called. */
    default boolean isActive() {
        return false;
    }

    default void changed(int database, byte[] key, int offset, int length) {}

    /**
     * Called before a stored value is overwritten or removed without a change so far: for an expiry, or by a command
     * that may still fail and restore it.
     */
    default void overwriting(int database, byte[] key, int offset, int length) {}

    /** True if the two methods above may look up the value. It is then loaded from the disk tier beforehand. */
    default boolean readsOldValues(int database) {
        return false;
    }

    /** Called before the database is emptied. */
    default void flushing(int database) {}

    /** Called before the two databases, which may be the same, are swapped. */
    default void swapping(int first, int second) {}

    /** Called when a {@link Savepoint} is opened; {@link #released} or {@link #rolledBack} follows. */
    default void savepoint() {}

    default void released() {}

    /** @param replaced whether the rollback has undone a flush or a swap */
    default void rolledBack(boolean replaced) {}

    /** Called after {@link #rolledBack} for each key whose change was undone. */
    default void restored(int database, byte[] key) {}
}
