package dev.balsa.node.engine.rdb;

/**
 * Progress listener for writing or reading, called about once per MiB. It may block to throttle the operation, or throw
 * to abort it.
 */
@FunctionalInterface
public interface RdbProgress {
    RdbProgress NONE = (_, _) -> {};

    /**
     * @param bytes the bytes transferred so far
     * @param keys the keys transferred so far
     */
    void moved(long bytes, long keys);
}
