package dev.balsa.node.psync;

import dev.balsa.node.engine.rdb.RdbDialect;
import dev.balsa.proxy.frontend.FrontendSettings.OutputLimit;

/** Who is sent a copy of everything, or each change, or both. Thread-safe. */
interface StreamReader {
    /** How much of the stream it has been sent. */
    long position();

    /** It reads the stream from there on, once it has its copy. */
    void startsAt(long place);

    /** Whether it needs a copy with the changes up to the next moment, and nothing behind that. */
    boolean needsSnapshotOnly();

    /** Whether it needs no copy, but each change from now on, and moments. */
    boolean takesChanges();

    /** Whether the stream is to say for it, each second, where it is the state of a moment. */
    default boolean needsRecoveryPoints() {
        return takesChanges();
    }

    /** It gets the copy, and then what comes behind it. */
    void begin(FullCopy of, String id);

    /** It goes on where it was. */
    void goOn(String id);

    /** It cannot be served now. */
    void putOff(String why);

    void cut(String why);

    boolean isOpen();

    /** Whether it may come back and go on where it was. */
    boolean mayReturn();

    /** Called by one thread at a time. */
    boolean isTooFarBehind(long unread);

    /** There is more in the stream. */
    void wake();

    default void limit(OutputLimit unread) {}

    /** Called about each second. */
    default void tick(long timeoutNanos) {}

    /** As INFO shows it; empty: not at all. */
    default String state() {
        return "";
    }

    /** What it can read. */
    default RdbDialect dialect() {
        return RdbDialect.REDIS_8_8;
    }

    /** Its data lack a feature that its dialect does not have. */
    default void lost(String feature) {}
}
