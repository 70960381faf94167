package dev.balsa.proto.search;

/** The refusal of a search command. The message is the error reply without its leading minus. */
public final class SearchException extends RuntimeException {
    /** Clients compare this text as a whole. */
    public static final String UNKNOWN_INDEX = "Unknown index name";

    private static final long serialVersionUID = 1L;

    private final boolean limit;
    private static final int SHOWN_MAX = 64;

    public SearchException(String line) {
        this(line, false);
    }

    private SearchException(String line, boolean limit) {
        super(line, null, false, false);
        this.limit = limit;
    }

    /** Refuses a command because of a limit that Redis does not have, which rolls back a calling script. */
    public static SearchException limit(String line) {
        return new SearchException(line, true);
    }

    public boolean isLimit() {
        return limit;
    }

    public String line() {
        return String.valueOf(getMessage());
    }

    public static void require(boolean condition, String line) {
        if (!condition) {
            throw new SearchException(line);
        }
    }

    /** Like {@link #require}, for a {@link #limit}. */
    public static void requireWithin(boolean isWithinLimit, String line) {
        if (!isWithinLimit) {
            throw limit(line);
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
