package dev.balsa.proto.log;

/** Thrown for bytes that are not a valid log entry: corrupt, truncated, or of an unknown version. */
public final class EntryFormatException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /**
     * @param what the problem
     * @param at the offset in the entry at which it was found
     */
    EntryFormatException(String what, int at) {
        super("log entry: " + what + ", at byte " + at);
    }
}
