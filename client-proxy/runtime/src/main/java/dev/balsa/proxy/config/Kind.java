package dev.balsa.proxy.config;

import dev.balsa.proxy.config.Checked.Bad;
import dev.balsa.proxy.config.Checked.Good;
import java.math.BigDecimal;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringTokenizer;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The type of a directive's value. Immutable. */
public sealed interface Kind {
    /** Validates the words after the directive's name. */
    Checked check(List<String> words);

    /** Describes the allowed values for error messages: {@code yes or no}, {@code 1 to 65535}. */
    String allowed();

    /** Parses an integer and clamps it to the range of int. Redis accepts larger limits, which are never reached. */
    static int toInt(String value) {
        return Math.clamp(Long.parseLong(value), Integer.MIN_VALUE, Integer.MAX_VALUE);
    }

    /** Returns the required number of words, or -1 for any number. */
    default int words() {
        return 1;
    }

    /** A kind that takes any number of words. */
    sealed interface Variadic extends Kind {
        @Override
        default int words() {
            return -1;
        }
    }

    record Flag() implements Kind {
        @Override
        public Checked check(List<String> words) {
            String word = words.getFirst().toLowerCase(Locale.ROOT);
            return word.equals("yes") || word.equals("no") ? new Good(word) : new Bad("argument must be 'yes' or 'no'");
        }

        @Override
        public String allowed() {
            return "yes or no";
        }
    }

    /** An integer in a range, both ends inclusive. */
    record Whole(long min, long max) implements Kind {
        @Override
        public Checked check(List<String> words) {
            long value;
            try {
                value = Long.parseLong(words.getFirst());
            } catch (NumberFormatException e) {
                return new Bad("argument couldn't be parsed into an integer");
            }
            return value < min || value > max
                    ? new Bad("argument must be between " + min + " and " + max + " inclusive")
                    : new Good(Long.toString(value));
        }

        @Override
        public String allowed() {
            return "an integer from " + min + " to " + max;
        }
    }

    /** A number of bytes, with Redis' units: k = 1000, kb = 1024, and so on. Shown in plain bytes. */
    record Bytes(long min, long max) implements Kind {
        @Override
        public Checked check(List<String> words) {
            long value = parse(words.getFirst());
            return value < 0
                    ? new Bad("argument must be a memory value")
                    : new Whole(min, max).check(List.of(Long.toString(value)));
        }

        @Override
        public String allowed() {
            return "bytes from " + min + " to " + max + ", with units 1k = 1000, 1kb = 1024, 1mb, 1gb";
        }

        /** Returns the size in bytes, or -1 if {@code text} is invalid. */
        static long parse(String text) {
            try {
                return ConfigFile.parseBytes(text);
            } catch (NumberFormatException e) {
                return -1;
            }
        }
    }

    /** A size in bytes, or a percentage of {@code maxmemory}: {@code 5%}. */
    record BytesOrPercent(long max) implements Kind {
        private static final int ALL = 100;

        @Override
        public Checked check(List<String> words) {
            String word = words.getFirst();
            if (word.matches("[0-9]{1,9}%")) {
                int percent = Integer.parseInt(word.substring(0, word.length() - 1));
                return percent > ALL
                        ? new Bad("percentage argument must be less or equal to " + ALL)
                        : new Good(percent == 0 ? "0" : percent + "%");
            }
            return Bytes.parse(word) < 0
                    ? new Bad("argument must be a memory or percent value")
                    : new Bytes(0, max).check(words);
        }

        /** Converts a value to bytes. */
        public static long of(String value, long whole) {
            return value.endsWith("%")
                    ? (long) (whole / (double) ALL * Integer.parseInt(value.substring(0, value.length() - 1)))
                    : Long.parseLong(value);
        }

        @Override
        public String allowed() {
            return "bytes with units such as 512mb, or a percentage of maxmemory such as 5%";
        }
    }

    /** A duration such as 30m, 12h or 7d, or optionally empty for none. */
    record Time(boolean mayBeEmpty) implements Kind {
        @Override
        public Checked check(List<String> words) {
            String word = words.getFirst();
            return word.matches("0*[1-9][0-9]{0,5}[smhd]") || mayBeEmpty && word.isEmpty()
                    ? new Good(word)
                    : new Bad("argument must be " + allowed());
        }

        @Override
        public String allowed() {
            return "a duration such as 30m, 12h or 7d";
        }
    }

    /** File permissions in octal, as for chmod. */
    record Rights() implements Kind {
        private static final int ALL = 0777;

        @Override
        public Checked check(List<String> words) {
            try {
                int rights = Integer.parseInt(words.getFirst(), 8);
                return rights < 0 || rights > ALL
                        ? new Bad("argument must be between 0 and 777 inclusive")
                        : new Good(Integer.toOctalString(rights));
            } catch (NumberFormatException _) {
                return new Bad("argument couldn't be parsed as an octal number");
            }
        }

        @Override
        public String allowed() {
            return "octal digits such as 700";
        }
    }

    /** Any subset of the choices. The first choice represents the empty set. */
    record Choices(List<String> choices) implements Variadic {
        @Override
        public Checked check(List<String> words) {
            List<String> given = List.of(
                    String.join(" ", words).toLowerCase(Locale.ROOT).strip().split("\\s+", -1));
            if (!choices.containsAll(given)) {
                return new Bad("argument(s) must be one of the following: " + String.join(", ", choices));
            }
            List<String> found =
                    choices.stream().skip(1).filter(given::contains).toList();
            return new Good(found.isEmpty() ? choices.getFirst() : String.join(" ", found));
        }

        @Override
        public String allowed() {
            return "any of " + String.join(", ", choices);
        }
    }

    /** Exactly one of the choices. */
    record Choice(List<String> choices) implements Kind {
        @Override
        public Checked check(List<String> words) {
            String word = words.getFirst().toLowerCase(Locale.ROOT);
            return choices.contains(word)
                    ? new Good(word)
                    : new Bad("argument(s) must be one of the following: " + String.join(", ", choices));
        }

        @Override
        public String allowed() {
            return "one of " + String.join(", ", choices);
        }
    }

    record Text() implements Kind {
        @Override
        public Checked check(List<String> words) {
            return new Good(words.getFirst());
        }

        @Override
        public String allowed() {
            return "text";
        }
    }

    /** An HTTP or HTTPS URL; may be empty. */
    record WebAddress() implements Kind {
        @Override
        public Checked check(List<String> words) {
            String text = words.getFirst();
            return text.isEmpty() || text.matches("https?://[\\w.:\\[\\]-]+(/[\\w./%~-]*)?")
                    ? new Good(text)
                    : new Bad("argument must be a URL such as http://127.0.0.1:4318");
        }

        @Override
        public String allowed() {
            return "a URL such as http://127.0.0.1:4318";
        }
    }

    /** HTTP headers in the format of OTEL_EXPORTER_OTLP_HEADERS; may be empty. Errors never quote the value. */
    record Headers() implements Variadic {
        @Override
        public Checked check(List<String> words) {
            String text = String.join(" ", words);
            return parse(text) != null ? new Good(text) : new Bad("argument must be " + allowed());
        }

        @Override
        public String allowed() {
            return "name=value pairs separated by commas, with percent-encoded ASCII values";
        }

        /** Returns the decoded headers, or null if the text is malformed. */
        public static @Nullable Map<String, String> parse(String text) {
            Map<String, String> headers = new LinkedHashMap<>();
            for (String pair : text.split(",", -1)) {
                if (pair.isBlank()) {
                    continue;
                }
                String[] parts = pair.split("=", 2);
                if (parts.length < 2
                        || !parts[0].strip().matches("[\\w!#$%&'*+.^`|~-]+")
                        || parts[1].matches("(?s).*%(?!\\p{XDigit}{2}).*")) {
                    return null;
                }
                // A plus sign is literal, as in Base64 credentials.
                String value = URLDecoder.decode(parts[1].strip().replace("+", "%2B"), StandardCharsets.UTF_8);
                if (!value.matches("\\p{Print}*")) {
                    return null;
                }
                headers.put(parts[0].strip(), value);
            }
            return headers;
        }
    }

    /** A list of decimal numbers from 0 to 100. */
    record Percentiles() implements Variadic {
        private static final String NAME = "latency-tracking-info-percentiles";

        @Override
        public Checked check(List<String> words) {
            List<String> shown = new ArrayList<>();
            StringTokenizer given = new StringTokenizer(String.join(" ", words));
            while (given.hasMoreTokens()) {
                String word = given.nextToken();
                if (!word.matches("[+-]?[0-9]{1,9}(\\.[0-9]{0,9})?")) {
                    return new Bad("Invalid " + NAME + " parameters");
                }
                BigDecimal value = new BigDecimal(word);
                if (value.signum() < 0 || value.compareTo(BigDecimal.valueOf(100)) > 0) {
                    return new Bad(NAME + " parameters should sit between [0.0,100.0]");
                }
                shown.add(value.stripTrailingZeros().toPlainString());
            }
            return new Good(String.join(" ", shown));
        }

        @Override
        public String allowed() {
            return "numbers from 0 to 100";
        }
    }

    /** A list of words, stored with single spaces between them. */
    record Words() implements Variadic {
        @Override
        public Checked check(List<String> words) {
            return new Good(String.join(" ", words).strip());
        }

        @Override
        public String allowed() {
            return "words";
        }
    }

    /**
     * A Redis directive that supports exactly one value. Other values are rejected, because ignoring them would break
     * the guarantee that they request.
     *
     * @param value the supported value
     * @param same synonyms of that value
     * @param advice a sentence that describes the alternative
     */
    record Only(String value, List<String> same, String advice) implements Variadic {
        @Override
        public Checked check(List<String> words) {
            String given = String.join(" ", words).strip();
            return given.equalsIgnoreCase(value) || same.contains(given.toLowerCase(Locale.ROOT))
                    ? new Good(value)
                    : new Bad(advice);
        }

        @Override
        public String allowed() {
            return value.isEmpty() ? "only \"\"" : value;
        }
    }

    /** {@code save}: pairs of seconds and changes. Lines accumulate, and an empty value clears the earlier ones. */
    record SavePoints() implements Variadic {
        @Override
        public Checked check(List<String> words) {
            String text = String.join(" ", words).strip().replaceAll("\\s+", " ");
            return text.isEmpty() || text.matches("[1-9][0-9]{0,8} [0-9]{1,9}( [1-9][0-9]{0,8} [0-9]{1,9})*")
                    ? new Good(text)
                    : new Bad("Invalid save parameters");
        }

        /** Combines the values of two consecutive lines. */
        public static String merge(String before, String after) {
            return before.isEmpty() || after.isEmpty() ? after : before + " " + after;
        }

        @Override
        public String allowed() {
            return "save <seconds> <changes> [<seconds> <changes> ...], or save \"\" to disable saving";
        }
    }

    /**
     * Rows of words, identified by their first word. Lines accumulate, and an empty value clears the earlier ones.
     *
     * @param form the names of the columns
     */
    record Table(List<Kind> columns, String form) implements Variadic {
        @Override
        public Checked check(List<String> words) {
            String text = String.join(" ", words).strip();
            String[] all = text.isEmpty() ? new String[0] : text.split("\\s+", -1);
            if (all.length % columns.size() != 0) {
                return new Bad("argument must be " + allowed());
            }
            for (int i = 0; i < all.length; i++) {
                switch (columns.get(i % columns.size()).check(List.of(all[i]))) {
                    case Good(String word) -> all[i] = word;
                    case Bad(String reason) -> {
                        return new Bad("'" + all[i] + "': " + reason);
                    }
                }
            }
            return new Good(merge("", String.join(" ", all)));
        }

        /** Combines the values of two consecutive lines. A row replaces an earlier one with the same first word. */
        public String merge(String before, String after) {
            Map<String, String> rows = new LinkedHashMap<>();
            rows(after.isEmpty() ? "" : (before + " " + after).strip(), columns.size())
                    .forEach(row -> rows.put(row.getFirst(), String.join(" ", row)));
            return String.join(" ", rows.values());
        }

        /** Splits a value that has been checked. */
        public static List<List<String>> rows(String value, int columns) {
            return value.isEmpty()
                    ? List.of()
                    : Stream.of(value.split(" ", -1))
                            .gather(Gatherers.windowFixed(columns))
                            .toList();
        }

        @Override
        public String allowed() {
            return form + ", repeated for each row";
        }
    }

    /** {@code client-output-buffer-limit}: class, hard limit, soft limit, seconds, repeated. */
    record OutputLimits() implements Variadic {
        private static final List<String> CLASSES = List.of("normal", "slave", "pubsub");
        private static final String FORM =
                "class hard-bytes soft-bytes soft-seconds, class one of normal, replica, pubsub";

        @Override
        public Checked check(List<String> words) {
            List<String> all =
                    words.size() == 1 ? List.of(words.getFirst().strip().split("\\s+", -1)) : words;
            if (all.size() % 4 != 0) {
                return new Bad("Wrong number of arguments in buffer limit configuration.");
            }
            List<String> shown = new ArrayList<>();
            for (int i = 0; i < all.size(); i += 4) {
                String name = all.get(i).toLowerCase(Locale.ROOT);
                name = name.equals("replica") ? "slave" : name;
                if (!CLASSES.contains(name)) {
                    return new Bad("Invalid client class specified in buffer limit configuration.");
                }
                long hard = Bytes.parse(all.get(i + 1));
                long soft = Bytes.parse(all.get(i + 2));
                long seconds = Bytes.parse(all.get(i + 3));
                if (hard < 0 || soft < 0 || seconds < 0) {
                    return new Bad("Error in hard, soft or soft_seconds setting in buffer limit configuration.");
                }
                shown.add(name + " " + hard + " " + soft + " " + seconds);
            }
            return new Good(merge("", String.join(" ", shown)));
        }

        /** Returns {@code before} overridden by {@code after}, each class once, in Redis' order. */
        public static String merge(String before, String after) {
            Map<String, String> limits = new LinkedHashMap<>();
            CLASSES.forEach(name -> limits.put(name, ""));
            for (String text : List.of(before, after)) {
                String[] words = text.isEmpty() ? new String[0] : text.split(" ");
                for (int i = 0; i < words.length; i += 4) {
                    limits.put(words[i], String.join(" ", words[i], words[i + 1], words[i + 2], words[i + 3]));
                }
            }
            limits.values().removeIf(String::isEmpty);
            return String.join(" ", limits.values());
        }

        @Override
        public String allowed() {
            return FORM;
        }
    }

    /** {@code user}: a name and its rules, as in Redis' ACL files; one line for each user. */
    record UserRules() implements Variadic {
        @Override
        public Checked check(List<String> words) {
            return new Good(String.join(" ", words));
        }

        @Override
        public String allowed() {
            return "user <name> <rule> [<rule> ...]";
        }
    }

    /** {@code notify-keyspace-events}: letters of classes, shown in Redis' order. */
    record KeyspaceEventClasses() implements Kind {
        private static final String IN_ALL = "g$lshzxetd";
        private static final String OTHERS = "KEmnocaSTIV";
        private static final String LETTERS = "A, g$lshzxetd, K, E, m, n, o, c, a, S, T, I, V";

        @Override
        public Checked check(List<String> words) {
            String given = words.getFirst().replace("A", IN_ALL);
            for (int i = 0; i < given.length(); i++) {
                if ((IN_ALL + OTHERS).indexOf(given.charAt(i)) < 0) {
                    return new Bad("Invalid event class character. Use 'Ag$lshzxeKEtmdnocaSTIV'.");
                }
            }
            String shown = (IN_ALL + OTHERS)
                    .chars()
                    .mapToObj(Character::toString)
                    .filter(given::contains)
                    .collect(Collectors.joining());
            return new Good(shown.replace(IN_ALL, "A"));
        }

        @Override
        public String allowed() {
            return LETTERS;
        }
    }

    /** {@code cluster-node}: id, host, port, cluster port, Raft port; one line for each member. */
    record Member() implements Kind {
        @Override
        public Checked check(List<String> words) {
            if (words.size() != 5) {
                return new Bad("expected five values");
            }
            if (!words.getFirst().matches("[0-9a-f]{40}")) {
                return new Bad("a node id is 40 hex digits in lower case");
            }
            for (String port : words.subList(2, 5)) {
                if (new Whole(0, 65_535).check(List.of(port)) instanceof Bad bad) {
                    return bad;
                }
            }
            return new Good(String.join(" ", words));
        }

        @Override
        public String allowed() {
            return "cluster-node <id of 40 hex digits> <host> <port> <cluster-port> <raft-port>";
        }

        @Override
        public int words() {
            return 5;
        }
    }
}
