package dev.balsa.raft.log;

/** Listener for what is found while a log is opened. Called by the opening thread. */
public interface LogListener {
    LogListener NONE = new LogListener() {};

    /** Called for each live entry of type {@link RecordType#CONFIGURATION}, in index order. */
    default void configuration(LogRecord entry) {}

    /**
     * Called when the log ended in a torn write, whose fdatasync never returned. The write was never acknowledged and
     * has been truncated.
     *
     * @param nextIndex the index of the entry that would have been at {@code offset}
     */
    default void tornTail(String file, long offset, long nextIndex) {}
}
