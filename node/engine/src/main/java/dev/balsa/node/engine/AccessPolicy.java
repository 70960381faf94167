package dev.balsa.node.engine;

/** The meaning of a key's three bytes of access statistics. */
public enum AccessPolicy {
    /** The second of the last access, modulo 2^24 (194 days). */
    RECENCY,
    /** 16 bits: minute of the last decay; 8 bits: logarithmic counter, as Redis keeps it. */
    FREQUENCY,
    /** The time of the last change. */
    MODIFICATION
}
