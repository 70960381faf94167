package dev.balsa.proxy.tracking;

import java.util.List;

/** A connection that caches values, or whose clients do. Called on its event loop. */
public interface Tracker {
    /** Unique within the process. */
    long id();

    /** True if its reads are tracked: CLIENT TRACKING without BCAST. */
    boolean remembers();

    /** Returns whether changes of this origin are its own and must be skipped (NOLOOP). */
    boolean ignores(long origin);

    /**
     * Invalidates the cached values of these keys.
     *
     * @param origin the origin of the changes, which another frontend needs for its own clients
     */
    void invalid(List<byte[]> keys, long origin);

    /** Invalidates all cached values. */
    void allInvalid();

    /** Flushes the invalidations immediately, ahead of the replies of this event loop iteration. */
    void send();
}
