package dev.balsa.node.engine;

/** A large structure that is already unreachable and is freed incrementally. Owned by the engine thread. */
interface Dropped {
    /** Frees about {@code limit} blobs; returns the amount of work done. */
    int free(int limit);

    boolean isEmpty();

    /** Bytes outside the slabs; constant. */
    long bytes();
}
