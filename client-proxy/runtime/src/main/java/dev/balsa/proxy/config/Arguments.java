package dev.balsa.proxy.config;

import dev.balsa.proxy.config.ConfigFile.ConfigException;
import dev.balsa.proxy.config.ConfigFile.Directive;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Parses directives on a command line as redis-server 7.2 does: {@code --port 7000}, {@code "--save 60 1"} as one
 * argument, and {@code --save} without a value to disable saving. The argument after a name is its value, even if it
 * begins with dashes. Stateless.
 */
public final class Arguments {
    private static final String SOURCE = "command line";
    private static final String MARK = "--";

    private Arguments() {}

    /** Returns all directives, including those of included files. */
    public static List<Directive> parse(List<String> words) {
        List<Directive> directives = new ArrayList<>();
        int i = 0;
        while (i < words.size()) {
            int at = i + 1;
            List<String> line = new ArrayList<>(begun(words.get(i), at));
            boolean marked = words.get(i).startsWith(MARK);
            i++;
            while (i < words.size()
                    && (line.size() == 1 && !isSaveAlone(line, words.get(i))
                            || !words.get(i).startsWith(MARK))) {
                line.add(words.get(i));
                i++;
            }
            if (!marked && line.size() == 1) {
                throw unexpected(at);
            }
            if (line.size() == 1 && isSave(line)) {
                line.add("");
            }
            directives.add(new Directive(
                    line.getFirst().toLowerCase(Locale.ROOT), List.copyOf(line.subList(1, line.size())), SOURCE, at));
        }
        return new Includes().follow(directives);
    }

    /** Splits the first argument of a directive, which may contain the value as well as the name. */
    private static List<String> begun(String word, int at) {
        if (!word.startsWith(MARK)) {
            if (word.startsWith("-") || word.isBlank()) {
                throw unexpected(at);
            }
            // Redis also accepts 'redis.conf loglevel verbose'.
            return List.of(word);
        }
        List<String> words = ConfigFile.split(word.substring(MARK.length()), SOURCE, at);
        if (words.isEmpty()) {
            throw unexpected(at);
        }
        return words;
    }

    private static boolean isSave(List<String> line) {
        return line.getFirst().equalsIgnoreCase("save");
    }

    /** Scripts with an empty list of save points produce {@code --save --port 7000}. */
    private static boolean isSaveAlone(List<String> line, String next) {
        return isSave(line) && next.startsWith(MARK);
    }

    /** The message omits the argument, which may be the rest of a password that contains a space. */
    private static ConfigException unexpected(int at) {
        return new ConfigException(SOURCE + ":" + at + ": expected a directive such as --port");
    }
}
