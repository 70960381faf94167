package dev.balsa.proto.search;

import dev.balsa.proto.resp.Args;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/** A cursor over the arguments of a search command. Owned by one thread. */
public final class Words {
    private final List<String> words;
    private int at;

    public Words(List<String> words, int from) {
        this.words = words;
        this.at = from;
    }

    public static List<String> of(Args args, int from) {
        return IntStream.range(from, args.count()).mapToObj(args::text).toList();
    }

    public boolean hasNext() {
        return at < words.size();
    }

    public int position() {
        return at;
    }

    /** Returns the next word in upper case without consuming it; empty at the end. */
    public String peek() {
        return hasNext() ? words.get(at).toUpperCase(Locale.ROOT) : "";
    }

    /** Consumes the next word if it is this keyword. */
    public boolean take(String keyword) {
        boolean found = hasNext() && words.get(at).equalsIgnoreCase(keyword);
        at += found ? 1 : 0;
        return found;
    }

    /** @param option the option that needs the word, for the error */
    public String next(String option) {
        if (!hasNext()) {
            throw bad(option, "Expected an argument, but none provided");
        }
        return words.get(at++);
    }

    public String keyword(String option) {
        return next(option).toUpperCase(Locale.ROOT);
    }

    public double real(String option) {
        double number = Numbers.parse(next(option));
        if (Double.isNaN(number)) {
            throw bad(option, "Could not convert argument to expected type");
        }
        return number;
    }

    public long integer(String option, long least, long most) {
        double number = real(option);
        if (number != Math.rint(number)) {
            throw bad(option, "Could not convert argument to expected type");
        }
        if (number < least || number > most) {
            throw bad(option, "Value is outside acceptable bounds: " + least + " to " + most);
        }
        return (long) number;
    }

    /** Reads a count, and that many words. */
    public List<String> counted(String option) {
        long count = integer(option, 0, Integer.MAX_VALUE);
        if (count > words.size() - at) {
            throw bad(option, "Expected an argument, but none provided");
        }
        at += (int) count;
        return words.subList(at - (int) count, at);
    }

    public static SearchException bad(String option, String problem) {
        return new SearchException("Bad arguments for " + option + ": " + problem);
    }

    /** Returns the error for the word that was consumed last. */
    public SearchException unknown() {
        return new SearchException(
                "Unknown argument `" + SearchException.shown(words.get(at - 1)) + "` at position " + (at - 1));
    }
}
