package dev.balsa.proxy.frontend;

/** A connection, as its event loop looks after it. */
public interface LoopMember extends Client {
    /** The turn ends in which {@link #markDirty} was called. */
    void endTurn();

    /** Looks after what time alone brings: idle clients, slow readers, memory of those that have become quiet. */
    void sweep(long nowNanos);

    /** What the connection takes, as far as it is booked. */
    long bookedBytes();

    /** Whether it may be closed when clients take too much memory. */
    boolean mayBeEvicted();

    /** Closes the connection because of the memory that it takes; what waits is lost. */
    void evict();

    /** Replies that the client has not taken, and requests that were read before them. */
    long unreadBytes();

    /** Closes the connection because of what it has not taken. */
    void cut(String reason);

    /** Where it stands among the connections of the loop. */
    int placeInLoop();

    void placeInLoop(int place);
}
