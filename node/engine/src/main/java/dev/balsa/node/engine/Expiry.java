package dev.balsa.node.engine;

/** When dead keys are removed from memory. No reply of a read depends on it. */
public enum Expiry {
    /** As soon as they are dead. */
    AT_ONCE,
    /** When a command has met one (DEBUG SET-ACTIVE-EXPIRE 0). */
    WHEN_MET,
    /** Not now: CLIENT PAUSE holds up whatever changes data. */
    NEVER
}
