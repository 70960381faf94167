package dev.balsa.proxy.twophase;

/** The outcome of a cross-group transaction. Only {@link Committed} and {@link Unknown} can have changed data. */
public sealed interface TransactionResult {
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record Committed(byte[] reply) implements TransactionResult {}

    record Aborted(String errorLine) implements TransactionResult {}

    /** A watched key has changed. */
    record WatchFailed() implements TransactionResult {}

    /** A group is replicating from a Redis server, or has a member whose release lacks two-phase commit. */
    record Unsupported() implements TransactionResult {}

    record Unknown(String reason) implements TransactionResult {}
}
