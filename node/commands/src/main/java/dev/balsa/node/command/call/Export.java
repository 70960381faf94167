package dev.balsa.node.command.call;

/** How a command that has changed something is written into an appendonly file for redis-server. */
public enum Export {
    /** As it was sent. */
    AS_SENT,
    /** With its deadline as a point in time. */
    TIMED,
    /** As the resulting state of the hash fields that it changed, with absolute expiry times. */
    FIELDS,
    /** With the id that it replied. */
    WITH_ID,
    /** What it did when it did it, without waiting. */
    WITHOUT_WAITING,
    /**
     * What it has left under its keys: redis-server would do something else, because the command picks by chance, asks
     * how long something has been idle, or came after 7.0.
     */
    WHAT_IS_LEFT
}
