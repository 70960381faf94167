package dev.balsa.node.psync;

import dev.balsa.proxy.frontend.FrontendSettings.OutputLimit;

/** A consumer of a full copy, of the change stream, or of both. Thread-safe. */
interface StreamReader {
    /** Returns the stream offset up to which the reader has been served. */
    long position();

    /** Sets the offset at which the reader starts, after its copy. */
    void startsAt(long place);

    /** Returns whether the reader needs only a copy plus the changes up to the next consistent cut. */
    boolean needsSnapshotOnly();

    /** Returns whether the reader needs no copy, but all changes from now on, including the markers. */
    boolean takesChanges();

    /** Starts a full resynchronization: the copy, then the stream. */
    void begin(FullCopy of, String id);

    /** Starts the stream at the reader's offset, without a copy. */
    void resume(String id);

    /** Rejects the reader because it cannot be served now. */
    void defer(String why);

    void cut(String why);

    boolean isOpen();

    /** Returns whether the reader may reconnect for a partial resynchronization. */
    boolean mayReturn();

    /** Called by one thread at a time. */
    boolean isTooFarBehind(long unread);

    /** Called when the stream has new data. */
    void wake();

    default void limit(OutputLimit unread) {}

    /** Called about once a second. */
    default void tick(long timeoutNanos) {}

    /** Returns whether the reader is a Redis replica that has its copy, and has responded within that time. */
    default boolean isOnlineReplica(long lagMaxNanos) {
        return false;
    }

    /** Returns the reader's line in INFO, or an empty string to omit it. */
    default String state() {
        return "";
    }

    /** Returns whether the reader's copy consists only of the function libraries. */
    default boolean needsFunctionsOnly() {
        return false;
    }

    ReplicaProfile profile();

    /**
     * Called before data is omitted because the reader lacks this feature.
     *
     * @throws OmissionException unless its profile allows omissions
     */
    void lost(String feature);

    /** Rejects the reader because it cannot hold the data, which a full copy has found in this time. */
    void refuse(String why, long spentNanos);
}
