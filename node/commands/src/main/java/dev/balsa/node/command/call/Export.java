package dev.balsa.node.command.call;

/** The form in which a command that changed data is written to an append-only file for redis-server. */
public enum Export {
    /** As it was sent. */
    AS_SENT,
    /** With an absolute expiry time. */
    TIMED,
    /** As the resulting state of the hash fields that it changed, with absolute expiry times. */
    FIELDS,
    /** With the ID that it returned. */
    WITH_ID,
    /** As the equivalent non-blocking command, at the time it took effect. */
    WITHOUT_WAITING,
    /**
     * As the resulting values of its keys. Replaying the command on redis-server would give another result, because it
     * is random, depends on idle times, or was added after Redis 7.0.
     */
    WHAT_IS_LEFT
}
