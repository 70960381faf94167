package dev.balsa.node.engine;

/** The policy for removing expired keys from memory. It never affects the reply to a read. */
public enum Expiry {
    /** As soon as they expire. */
    AT_ONCE,
    /** Only after a command has encountered one (DEBUG SET-ACTIVE-EXPIRE 0). */
    WHEN_MET,
    /** Suspended: CLIENT PAUSE blocks all changes to the data. */
    NEVER
}
