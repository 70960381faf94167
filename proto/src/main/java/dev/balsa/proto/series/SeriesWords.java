package dev.balsa.proto.series;

import dev.balsa.proto.resp.Args;
import java.util.Locale;
import java.util.regex.Pattern;

/** A cursor over the arguments of a time series command. Each method refuses with the given problem. */
public final class SeriesWords {
    private static final Pattern DECIMAL =
            Pattern.compile("[+-]?+([0-9]++[.]?+[0-9]*+|[.][0-9]++)([eE][+-]?+[0-9]++)?+");

    private final Args args;
    private int at;

    public SeriesWords(Args args, int from) {
        this.args = args;
        this.at = from;
    }

    public boolean hasNext() {
        return at < args.count();
    }

    public int position() {
        return at;
    }

    /** Returns the next word without consuming it; empty at the end. */
    public String peek() {
        return hasNext() ? args.text(at) : "";
    }

    public String next(String problem) {
        SeriesException.check(hasNext(), problem);
        return args.text(at++);
    }

    /** Returns the next word in upper case. */
    public String keyword(String problem) {
        return next(problem).toUpperCase(Locale.ROOT);
    }

    /** Consumes the next word if it is this upper-case keyword. */
    public boolean take(String keyword) {
        boolean found = hasNext() && args.is(at, keyword);
        at += found ? 1 : 0;
        return found;
    }

    /** Returns whether the next word is an integer that is not negative. */
    public boolean hasNatural() {
        return hasNext() && args.number(at) >= 0;
    }

    public long natural(String problem) {
        SeriesException.check(hasNatural(), problem);
        return args.number(at++);
    }

    /** Reads a timestamp, {@code -} or {@code +}. */
    public long bound(String problem) {
        return take("-") ? 0 : take("+") ? Long.MAX_VALUE : natural(problem);
    }

    /** Reads a number, which may be infinite. */
    public double real(String problem) {
        String text = keyword(problem);
        return switch (text) {
            case "INF", "+INF", "INFINITY", "+INFINITY" -> Double.POSITIVE_INFINITY;
            case "-INF", "-INFINITY" -> Double.NEGATIVE_INFINITY;
            default -> {
                SeriesException.check(DECIMAL.matcher(text).matches(), problem);
                yield Double.parseDouble(text);
            }
        };
    }

    /** Returns the error for the word that was consumed last. */
    public SeriesException unknown() {
        return new SeriesException("unknown argument " + SeriesException.quoted(args.text(at - 1)));
    }
}
