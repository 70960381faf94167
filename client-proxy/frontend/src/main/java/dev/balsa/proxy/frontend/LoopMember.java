package dev.balsa.proxy.frontend;

/** A connection as managed by its event loop. */
public interface LoopMember extends Client {
    /** Called at the end of an event loop iteration in which {@link #markDirty} was called. */
    void endTurn();

    /** Performs the periodic checks: idle clients, slow readers and the spare memory of inactive clients. */
    void sweep(long nowNanos);

    /** The connection's memory usage as last reported, in bytes. */
    long bookedBytes();

    /** True if the connection may be closed when clients use too much memory. */
    boolean mayBeEvicted();

    /** Closes the connection because of its memory usage and discards its pending output. */
    void evict();

    /** The size of the unread replies plus the requests that were read ahead. */
    long unreadBytes();

    /** Closes the connection because of its unread output. */
    void cut(String reason);

    /** The index in the event loop's list of connections. */
    int placeInLoop();

    void placeInLoop(int place);
}
