package dev.balsa.proto.series;

/** The refusal of a time series command. */
public final class SeriesException extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private static final int SHOWN_MAX = 64;

    public SeriesException(String problem) {
        super("ERR TSDB: " + problem, null, false, false);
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

    /** Returns the beginning of a user's text in quotes. */
    public static String quoted(String text) {
        return "'" + text.substring(0, Math.min(text.length(), SHOWN_MAX)).replaceAll("[\r\n]", " ") + "'";
    }
}
