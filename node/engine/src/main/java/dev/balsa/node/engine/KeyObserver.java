package dev.balsa.node.engine;

/** Is told before keys change. WATCH and blocked commands depend on it. */
public interface KeyObserver {
    KeyObserver NONE = new KeyObserver() {};

    /** Whether {@link #changed} is wanted now. */
    default boolean isActive() {
        return false;
    }

    default void changed(int database, byte[] key, int offset, int length) {}

    /** The database is about to be emptied. */
    default void flushing(int database) {}

    /** The two databases, which may be the same, are about to be swapped. */
    default void swapping(int first, int second) {}
}
