package dev.balsa.proto.series;

/** The refusal of a time series command. */
public final class SeriesException extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private static final int SHOWN_MAX = 64;

    private final boolean limit;

    public SeriesException(String problem) {
        this(problem, false);
    }

    private SeriesException(String problem, boolean limit) {
        super("ERR TSDB: " + problem, null, false, false);
        this.limit = limit;
    }

    /** Returns whether the cause is a limit that Redis does not have, which rolls back a calling script. */
    public boolean isLimit() {
        return limit;
    }

    /** Returns the error reply without its leading minus. */
    public String line() {
        return String.valueOf(getMessage());
    }

    public static void check(boolean condition, String problem) {
        if (!condition) {
            throw new SeriesException(problem);
        }
    }

    /** Like {@link #check}, for a refusal that {@link #isLimit}. */
    public static void checkLimit(boolean isWithinLimit, String problem) {
        if (!isWithinLimit) {
            throw new SeriesException(problem, true);
        }
    }

    /** Returns the beginning of a user's text in quotes. */
    public static String quoted(String text) {
        return "'" + text.substring(0, Math.min(text.length(), SHOWN_MAX)).replaceAll("[\r\n]", " ") + "'";
    }
}
