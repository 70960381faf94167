package dev.balsa.node.engine;

/** The decisions about a keyspace's {@link Tier} that depend on the memory of the whole node. */
public interface TierPolicy {
    /** Which of the values that were loaded only for reading stay in memory. */
    enum Retention {
        ALL,
        /** Those that were read recently before, so that a scan displaces nothing. */
        REPEATED,
        NONE
    }

    Retention retention();

    /**
     * Moves values to disk, and waits for it, if memory is too full to continue. Called repeatedly by work that adds
     * data without returning to the event loop: the load of a snapshot, a script or a transaction.
     */
    void relieve();
}
