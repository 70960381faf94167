package dev.balsa.proxy.config;

import dev.balsa.proto.resp.InlineRequest;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Parses the syntax of redis.conf: each line has a directive and its values, separated by whitespace; empty lines and
 * lines that begin with {@code #} are ignored. A value in double quotes may contain {@code \n \r \t \b \a \xHH} and a
 * backslash before any other character; in single quotes only {@code \'} is special.
 *
 * <p>Stateless. The caller interprets the directives and reports an invalid one with {@link Directive#error}, which
 * names the file and the line.
 */
public final class ConfigFile {
    private ConfigFile() {}

    /** Returns whether a directive's value must be hidden in errors, logs and MONITOR. The name is in lower case. */
    public static boolean isSecret(String name) {
        return name.endsWith("pass")
                || name.endsWith("auth")
                || name.endsWith("secret")
                || name.endsWith("user")
                || name.equals("trace-headers");
    }

    /** An invalid configuration. The message begins with the location of the error. */
    public static final class ConfigException extends RuntimeException {
        public ConfigException(String message) {
            super(message);
        }
    }

    /**
     * A line of the configuration.
     *
     * @param name in lower case
     * @param source file name, or {@code command line}
     * @param line starts at 1; on a command line, the position of the argument
     */
    public record Directive(String name, List<String> values, String source, int line) {
        /** Returns an exception that reports an error at this line. */
        public ConfigException error(String what) {
            return new ConfigException(source + ":" + line + ": " + what);
        }

        /** Returns an exception that reports this directive as unknown. */
        public ConfigException unknown() {
            return error("unknown directive '" + shownName() + "'");
        }

        /** Returns the name for display; for {@code requirepass=secret}, only the part before the password. */
        public String shownName() {
            return name.replaceFirst("[^a-z0-9_-].*", "...");
        }

        /** Returns the name and values for error messages, without passwords. */
        public String shown() {
            // The new name of a renamed command is a secret.
            int open = name.equals("rename-command") ? Math.min(1, values.size()) : isSecret(name) ? 0 : values.size();
            List<String> words = new ArrayList<>(List.of(shownName()));
            values.subList(0, open).forEach(value -> words.add(value.isEmpty() ? "\"\"" : value));
            words.addAll(open < values.size() ? List.of("...") : List.of());
            return String.join(" ", words);
        }

        @Override
        public String toString() {
            return source + ":" + line + ": " + shown();
        }

        /** The only value. */
        public String value() {
            if (values.size() != 1) {
                throw error("'" + name + "' takes one value, not " + values.size());
            }
            return values.getFirst();
        }

        /** The only value, {@code yes} or {@code no}. */
        public boolean yes() {
            return switch (value().toLowerCase(Locale.ROOT)) {
                case "yes" -> true;
                case "no" -> false;
                default -> throw error("'" + name + "' must be 'yes' or 'no', not '" + value() + "'");
            };
        }

        /** The only value, an integer from {@code min} to {@code max}, both inclusive. */
        public long number(long min, long max) {
            long number;
            try {
                number = Long.parseLong(value());
            } catch (NumberFormatException _) {
                throw error("'" + name + "' must be an integer, not '" + value() + "'");
            }
            if (number < min || number > max) {
                throw error("'" + name + "' must be between " + min + " and " + max + ", not " + number);
            }
            return number;
        }

        /** The only value, a number of bytes, as {@link ConfigFile#parseBytes} reads it. */
        public long bytes() {
            try {
                return parseBytes(value());
            } catch (NumberFormatException _) {
                throw error("'" + name + "' must be a number of bytes such as 512mb, not '" + value() + "'");
            }
        }
    }

    /** Reads a file and the files that it includes. */
    public static List<Directive> read(Path file) {
        return new Includes().read(file);
    }

    /** Reads a stream, such as standard input. */
    public static List<Directive> read(InputStream in, String source) {
        try {
            return new Includes().follow(parse(Includes.text(in, source), source));
        } catch (IOException e) {
            throw new ConfigException(source + ": cannot be read: " + e.getMessage());
        }
    }

    /** Parses text; {@code source} is its name in error messages. */
    public static List<Directive> parse(String text, String source) {
        List<Directive> directives = new ArrayList<>();
        List<String> lines = text.lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i).strip();
            if (line.isEmpty() || line.charAt(0) == '#') {
                continue;
            }
            List<String> words = split(line, source, i + 1);
            if (hasComment(line, words)) {
                throw new ConfigException(source + ":" + (i + 1)
                        + ": a comment must be on a line of its own; quote a value that begins with #");
            }
            if (!words.isEmpty() && !words.getFirst().isEmpty()) {
                directives.add(new Directive(
                        words.getFirst().toLowerCase(Locale.ROOT),
                        List.copyOf(words.subList(1, words.size())),
                        source,
                        i + 1));
            }
        }
        return directives;
    }

    /** A first value may begin with {@code #}, and so may the hash of a password and the new name of a command. */
    private static boolean hasComment(String line, List<String> words) {
        return line.matches("(?s).*\\s#.*")
                && words.stream()
                        .skip(2)
                        .anyMatch(word -> word.equals("#")
                                || word.startsWith("#") && !words.getFirst().matches("(?i)user|rename-command"));
    }

    /** Like {@link #split(String)}, with the location in an error. */
    static List<String> split(String line, String source, int number) {
        try {
            return split(line);
        } catch (ConfigException e) {
            throw new ConfigException(source + ":" + number + ": " + e.getMessage());
        }
    }

    /** Splits a line into words, taking quotes into account. */
    public static List<String> split(String line) {
        // Parse bytes rather than characters, so that \xc3\xbc decodes to one character.
        String bytes = ConfigText.latin(line);
        List<String> words = new ArrayList<>();
        int[] at = {0};
        while (true) {
            while (at[0] < bytes.length() && isBlank(bytes.charAt(at[0]))) {
                at[0]++;
            }
            if (at[0] == bytes.length()) {
                return words;
            }
            words.add(ConfigText.ofLatin(word(bytes, at)));
        }
    }

    private static String word(String line, int[] at) {
        StringBuilder word = new StringBuilder();
        int i = at[0];
        while (i < line.length() && !isBlank(line.charAt(i))) {
            char c = line.charAt(i);
            if (c == '"' || c == '\'') {
                i = quoted(line, i + 1, c, word);
                if (i < line.length() && !isBlank(line.charAt(i))) {
                    throw new ConfigException("closing quote must be followed by a space");
                }
                break;
            }
            word.append(c);
            i++;
        }
        at[0] = i;
        return word.toString();
    }

    /** Reads up to the closing quote, and returns the position after it. */
    private static int quoted(String line, int from, char quote, StringBuilder word) {
        int i = from;
        while (i < line.length()) {
            char c = line.charAt(i);
            if (c == quote) {
                return i + 1;
            }
            if (c != '\\' || i + 1 == line.length()) {
                word.append(c);
                i++;
            } else if (quote == '\'') {
                boolean escaped = line.charAt(i + 1) == '\'';
                word.append(escaped ? '\'' : '\\');
                i += escaped ? 2 : 1;
            } else if (line.charAt(i + 1) == 'x' && isHex(line, i + 2) && isHex(line, i + 3)) {
                word.append((char) Integer.parseInt(line, i + 2, i + 4, 16));
                i += 4;
            } else {
                word.append(InlineRequest.escaped(line.charAt(i + 1)));
                i += 2;
            }
        }
        throw new ConfigException("unbalanced quotes");
    }

    /** Returns the value in a form that parses back to it, in double quotes if necessary. For CONFIG REWRITE. */
    public static String quote(String value) {
        boolean plain = !value.isEmpty() && value.charAt(0) != '#';
        for (int i = 0; i < value.length() && plain; i++) {
            char c = value.charAt(i);
            plain = c > ' ' && c < 127 && c != '"' && c != '\'' && c != '\\';
        }
        if (plain) {
            return value;
        }
        StringBuilder text = new StringBuilder("\"");
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            switch (c) {
                case '\n' -> text.append("\\n");
                case '\r' -> text.append("\\r");
                case '\t' -> text.append("\\t");
                case '"', '\\' -> text.append('\\').append(c);
                default -> {
                    if (c < ' ' || c == 127) {
                        text.append(String.format(Locale.ROOT, "\\x%02x", (int) c));
                    } else {
                        text.append(c);
                    }
                }
            }
        }
        return text.append('"').toString();
    }

    /**
     * Parses a size in bytes: {@code 100}, {@code 1k} = 1000, {@code 1kb} = 1024, likewise m, mb, g and gb. Units are
     * case-insensitive.
     *
     * @throws NumberFormatException if the size is malformed, negative or too large
     */
    public static long parseBytes(String text) {
        String lower = text.toLowerCase(Locale.ROOT);
        int digits = 0;
        while (digits < lower.length() && Character.isDigit(lower.charAt(digits))) {
            digits++;
        }
        long unit = switch (lower.substring(digits)) {
            case "", "b" -> 1L;
            case "k" -> 1_000L;
            case "kb" -> 1L << 10;
            case "m" -> 1_000_000L;
            case "mb" -> 1L << 20;
            case "g" -> 1_000_000_000L;
            case "gb" -> 1L << 30;
            default -> throw new NumberFormatException(text);
        };
        long number = Long.parseLong(lower.substring(0, digits));
        if (number > Long.MAX_VALUE / unit) {
            throw new NumberFormatException(text);
        }
        return number * unit;
    }

    private static boolean isHex(String line, int i) {
        return i < line.length() && Character.digit(line.charAt(i), 16) >= 0;
    }

    private static boolean isBlank(char c) {
        return c == ' ' || c >= '\t' && c <= '\r' || c == '\0';
    }
}
