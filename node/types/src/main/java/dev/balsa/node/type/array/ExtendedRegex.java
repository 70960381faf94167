package dev.balsa.node.type.array;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import dev.balsa.node.engine.module.ModuleException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Predicate;

/*
 * RE2 cannot look at a neighboring character, which the start and the end of a word need. For an expression with one,
 * each character of the text is put in a frame, whose edges RE2 can tell apart with \b and its anchors for lines:
 *
 *     text       a-       ->     w a w  \n - \n
 *     pattern    \<a      ->     \b(?m:^)  . a .
 */

/**
 * Translates a POSIX extended regular expression over bytes, with the extensions that Redis allows, for RE2, which
 * matches in linear time. Bytes above 127 become characters for private use, which have no case. Used once.
 */
public final class ExtendedRegex {
    private static final int SOURCE_MAX_BYTES = 2_048;
    private static final int REPETITIONS_MAX = 255;

    /** The limit for an expression with its counted repetitions written out. It bounds the time and stack of RE2. */
    private static final int EXPANDED_MAX = 2_500;

    private static final int PRIVATE_USE = 0xe000;
    private static final List<String> CLASSES = List.of(
            "alnum", "alpha", "blank", "cntrl", "digit", "graph", "lower", "print", "punct", "space", "upper",
            "xdigit");

    /** The start of an atom in the translation, and the expanded size of all that precedes it. */
    private record Mark(int at, long expanded) {}

    private final String source;
    /** What matches either side of a character's frame; empty if the text has no frames. */
    private final String frame;

    private final StringBuilder out = new StringBuilder();
    private final Deque<Mark> groups = new ArrayDeque<>();
    private Mark atom = new Mark(0, 0);
    private long expanded;
    private int at;

    private ExtendedRegex(String source, boolean isFramed) {
        this.source = source;
        this.frame = isFramed ? "." : "";
    }

    /**
     * Returns the test whether a text contains a match, or throws {@link ModuleException}.
     *
     * @param source one character for each byte, as in the texts
     * @param hasWordEdges false if the start and the end of a word both match either
     */
    public static Predicate<String> compile(String source, boolean ignoresCase, boolean hasWordEdges) {
        if (source.isEmpty()) {
            throw new ModuleException("ERR regular expression is empty");
        } else if (source.length() > SOURCE_MAX_BYTES) {
            throw new ModuleException("ERR regular expression is too long, maximum is " + SOURCE_MAX_BYTES + " bytes");
        }
        boolean isFramed = hasWordEdges && (source.contains("\\<") || source.contains("\\>"));
        String translation = new ExtendedRegex(source, isFramed).translate();
        try {
            Pattern pattern = Pattern.compile(
                    isFramed ? "^(?:...)*(?:" + translation + ")" : translation,
                    Pattern.DOTALL | (ignoresCase ? Pattern.CASE_INSENSITIVE : 0));
            return text -> pattern.matcher(isFramed ? framed(mapped(text)) : mapped(text))
                    .find();
        } catch (PatternSyntaxException e) {
            throw invalid("Invalid regexp");
        }
    }

    private static String framed(String text) {
        StringBuilder framed = new StringBuilder(3 * text.length());
        text.chars().forEach(c -> {
            char side = c == '_' || c <= Byte.MAX_VALUE && Character.isLetterOrDigit(c) ? 'w' : '\n';
            framed.append(side).append((char) c).append(side);
        });
        return framed.toString();
    }

    private static String mapped(String text) {
        char[] chars = text.toCharArray();
        for (int i = 0; i < chars.length; i++) {
            chars[i] = (char) mapped(chars[i]);
        }
        return new String(chars);
    }

    private static int mapped(int c) {
        return c > Byte.MAX_VALUE ? PRIVATE_USE + c : c;
    }

    private static ModuleException invalid(String reason) {
        return new ModuleException("ERR invalid regular expression: " + reason);
    }

    private String translate() {
        while (at < source.length()) {
            char c = source.charAt(at++);
            if (c == '*' || c == '+' || c == '?' || c == '{') {
                repeat(c);
            } else {
                atom = new Mark(out.length(), expanded++);
                atom(c);
            }
            if (expanded > EXPANDED_MAX) {
                throw ModuleException.limit("ERR regular expression is longer than " + EXPANDED_MAX
                        + " characters with its repetitions written out");
            }
        }
        if (!groups.isEmpty()) {
            throw invalid("Missing ')'");
        }
        return out.toString();
    }

    private boolean skips(String text) {
        boolean found = source.startsWith(text, at);
        at += found ? text.length() : 0;
        return found;
    }

    private void atom(char c) {
        switch (c) {
            case '^', '$' -> out.append(c);
            case '.' -> character(".");
            case '|' -> begin("|");
            case '[' -> bracket();
            case '\\' -> escape();
            case '(' -> group();
            default -> {
                if (c == ')' && !groups.isEmpty()) {
                    atom = groups.pop();
                    out.append(c);
                } else {
                    literal(c);
                }
            }
        }
    }

    /** Appends a text after which a repetition applies to the empty string. */
    private void begin(String text) {
        atom = new Mark(out.append(text).length(), expanded);
    }

    /** Appends an expression that matches one character. */
    private void character(String expression) {
        out.append(frame).append(expression).append(frame);
    }

    private void literal(int c) {
        character(escaped(c));
    }

    private static String escaped(int c) {
        return "\\x{" + Integer.toHexString(mapped(c)) + "}";
    }

    private void group() {
        String flags = !skips("?") ? ":" : skips("i") ? "i" : skips("-i") ? "-i" : "";
        if (flags.endsWith("i") && skips(")")) {
            begin("(?" + flags + ")");
            return;
        } else if (!flags.equals(":") && !skips(":")) {
            throw invalid("Invalid regexp");
        }
        groups.push(atom);
        begin(flags.equals(":") ? "(?:" : "(?" + flags + ":");
    }

    private void repeat(char c) {
        String operator = c == '{' ? bounds() : String.valueOf(c);
        // A lazy repetition finds a match in the same texts.
        if (!skips("?") && (skips("*") || skips("+"))) {
            throw invalid("Invalid use of repetition operators");
        }
        out.insert(atom.at, "(?:").append(')').append(operator);
        expanded++;
    }

    private String bounds() {
        int least = count();
        int most = skips(",") ? count() : least;
        if (least > REPETITIONS_MAX || most > REPETITIONS_MAX) {
            throw invalid("Maximum repetition in {} larger than " + REPETITIONS_MAX);
        } else if (at == source.length()) {
            throw invalid("Missing '}'");
        } else if (source.charAt(at - 1) == '{' || most >= 0 && most < least || !skips("}")) {
            throw invalid("Invalid contents of {}");
        }
        expanded += (expanded - atom.expanded) * Math.max(0, Math.max(least, most) - 1);
        return "{" + Math.max(0, least) + "," + (most < 0 ? "" : most) + "}";
    }

    /** Returns -1 if there are no digits. */
    private int count() {
        int count = -1;
        for (; at < source.length() && source.charAt(at) >= '0' && source.charAt(at) <= '9'; at++) {
            count = Math.min(REPETITIONS_MAX + 1, Math.max(0, count) * 10 + source.charAt(at) - '0');
        }
        return count;
    }

    private void escape() {
        if (at == source.length()) {
            throw invalid("Trailing backslash");
        }
        char c = source.charAt(at++);
        switch (c) {
            case '0', '1', '2', '3', '4', '5', '6', '7', '8', '9' ->
                throw new ModuleException("ERR regular expression backreferences are not supported");
            case 'd', 'D', 'w', 'W', 't', 'n', 'r', 'f', 'a' -> character("\\" + c);
            case 's' -> character("[[:space:]]");
            case 'S' -> character("[^[:space:]]");
            case 'b', 'B' -> out.append('\\').append(c);
            case '<' -> out.append(frame.isEmpty() ? "\\b" : "\\b(?m:^)");
            case '>' -> out.append(frame.isEmpty() ? "\\b" : "\\b(?m:$)");
            case 'e' -> literal(0x1b);
            case 'x' -> literal(hexadecimal());
            case 'Q' -> {
                for (; at < source.length() && !skips("\\E"); at++) {
                    atom = new Mark(out.length(), expanded++);
                    literal(source.charAt(at));
                }
            }
            default -> literal(c);
        }
    }

    private int hexadecimal() {
        boolean braced = skips("{");
        int value = 0;
        for (int i = 0; (braced || i < 2) && at < source.length() && HexFormat.isHexDigit(source.charAt(at)); i++) {
            value = Math.min(0x100, value * 16 + HexFormat.fromHexDigit(source.charAt(at++)));
        }
        if (braced && !skips("}")) {
            throw invalid("Missing '}'");
        }
        return value;
    }

    /** In brackets, a backslash stands for itself, and so does a closing bracket that comes first. */
    private void bracket() {
        out.append(frame).append(skips("^") ? "[^" : "[");
        do {
            if (at == source.length()) {
                throw invalid("Missing ']'");
            } else if (skips("[.") || skips("[=")) {
                throw invalid("Unknown collating element");
            } else if (skips("[:")) {
                String name = CLASSES.stream()
                        .filter(known -> source.startsWith(known + ":]", at))
                        .findFirst()
                        .orElseThrow(() -> invalid("Unknown character class name"));
                at += name.length() + 2;
                out.append("[:").append(name).append(":]");
            } else {
                range();
            }
        } while (!skips("]"));
        out.append(']').append(frame);
    }

    private void range() {
        char low = source.charAt(at++);
        out.append(escaped(low));
        if (at + 1 < source.length() && source.charAt(at + 1) != ']' && skips("-")) {
            if (source.charAt(at) < low) {
                throw invalid("Invalid character range");
            }
            out.append('-').append(escaped(source.charAt(at++)));
        }
    }
}
