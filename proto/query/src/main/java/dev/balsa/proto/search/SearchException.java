package dev.balsa.proto.search;

/** The refusal of a search command. The message is the error reply without its leading minus. */
public final class SearchException extends RuntimeException {
    /** Clients compare this text as a whole. */
    public static final String UNKNOWN_INDEX = "Unknown index name";

    private static final long serialVersionUID = 1L;
    private static final int SHOWN_MAX = 64;

    public SearchException(String line) {
        super(line, null, false, false);
    }

    public String line() {
        return String.valueOf(getMessage());
    }

    public static void require(boolean condition, String line) {
        if (!condition) {
            throw new SearchException(line);
        }
    }

    public static SearchException unsupported(String feature) {
        return new SearchException("ERR " + feature + " is not supported");
    }

    /** Refuses a feature with the error of the releases that lack it. */
    public static void requireSupport(boolean isSupported, String feature) {
        if (!isSupported) {
            throw unsupported(feature);
        }
    }

    /** Returns the beginning of a user's text, for an error. */
    public static String shown(String text) {
        return text.substring(0, Math.min(text.length(), SHOWN_MAX));
    }
}
