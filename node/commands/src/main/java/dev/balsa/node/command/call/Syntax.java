package dev.balsa.node.command.call;

import dev.balsa.proto.command.Argument;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Parses the arguments of a command from a one-line synopsis. Used only during class initialization.
 *
 * <pre>
 *   key value [condition=(NX | XX)^2.6.12] [GET] [EX seconds:integer] [LIMIT range=(offset:integer count:integer)]
 *
 *   key            a lower-case word: an argument; its type follows from its name (key, pattern) or is string
 *   seconds:integer    an explicit type; destination:key@1 is located by key specification 1
 *   NX             a word without lower-case letters: a pure token, named nx; change=CH sets another name
 *   EX seconds     a token before an argument
 *   name=(a b)     a block of arguments;  name=(a | b)  one of the alternatives
 *   [a]            optional
 *   a...           one or more;  [GET a]...  the token is repeated with each
 *   a^6.2.0        available since this version
 * </pre>
 */
public final class Syntax {
    private final String text;
    private int at;

    private Syntax(String text) {
        this.text = text;
    }

    /** @throws IllegalArgumentException if the synopsis is malformed; the message gives the position */
    public static List<Argument> parse(String text) {
        Syntax syntax = new Syntax(text);
        List<Argument> arguments = syntax.sequence();
        if (syntax.at < text.length()) {
            throw syntax.wrong("end of input");
        }
        return arguments;
    }

    /** Items up to a bar, a closing bracket or the end. */
    private List<Argument> sequence() {
        List<Argument> items = new ArrayList<>();
        while (!startsWith("|") && !startsWith(")") && !startsWith("]") && at < text.length()) {
            items.add(item());
        }
        return items;
    }

    private Argument item() {
        if (!tryConsume("[")) {
            return plain();
        }
        Argument inner = item();
        if (!tryConsume("]")) {
            throw wrong("]");
        }
        boolean repeated = tryConsume("...");
        return new Argument(
                inner.name(),
                inner.type(),
                inner.keySpec(),
                inner.token(),
                inner.since(),
                true,
                inner.multiple() || repeated,
                repeated,
                inner.arguments());
    }

    private Argument plain() {
        String word = word();
        String name = "";
        int equals = word.indexOf('=');
        if (equals > 0) {
            name = word.substring(0, equals);
            word = word.substring(equals + 1);
        }
        if (word.isEmpty()) {
            return group(name);
        }
        if (hasSmallLetter(word)) {
            return ended(value(word));
        }
        String token = word;
        if (name.isEmpty() && at < text.length() && followedByArgument()) {
            Argument inner = plain();
            return new Argument(
                    inner.name(),
                    inner.type(),
                    inner.keySpec(),
                    token,
                    inner.since(),
                    false,
                    inner.multiple(),
                    false,
                    inner.arguments());
        }
        String shown = name.isEmpty() ? token.toLowerCase(Locale.ROOT) : name;
        return ended(new Argument(shown, Argument.Type.PURE_TOKEN, -1, token, "", false, false, false, List.of()));
    }

    /** Returns whether an argument follows the token: a word with a lower-case letter, or a named group. */
    private boolean followedByArgument() {
        int start = at;
        boolean more = text.charAt(at) == ' '
                && !startsWith("[")
                && !startsWith("|")
                && !startsWith(")")
                && !startsWith("]")
                && !startsWith("(")
                && at < text.length();
        String next = more ? word() : "";
        at = start;
        int equals = next.indexOf('=');
        return equals > 0 ? equals == next.length() - 1 : hasSmallLetter(next);
    }

    private Argument group(String name) {
        if (!tryConsume("(")) {
            throw wrong("(");
        }
        List<List<Argument>> choices = new ArrayList<>(List.of(sequence()));
        while (tryConsume("|")) {
            choices.add(sequence());
        }
        if (!tryConsume(")")) {
            throw wrong(")");
        }
        boolean oneof = choices.size() > 1;
        if (oneof && choices.stream().anyMatch(choice -> choice.size() != 1)) {
            throw wrong("one argument for each choice");
        }
        List<Argument> inner = oneof ? choices.stream().map(List::getFirst).toList() : choices.getFirst();
        Argument.Type type = oneof ? Argument.Type.ONEOF : Argument.Type.BLOCK;
        return ended(new Argument(name, type, -1, "", "", false, false, false, inner));
    }

    private static Argument value(String word) {
        String name = word;
        int keySpec = 0;
        int specAt = name.lastIndexOf('@');
        if (specAt > 0) {
            keySpec = Integer.parseInt(name.substring(specAt + 1));
            name = name.substring(0, specAt);
        }
        Argument.Type type = switch (name) {
            case "key" -> Argument.Type.KEY;
            case "pattern" -> Argument.Type.PATTERN;
            default -> Argument.Type.STRING;
        };
        for (Argument.Type each : Argument.Type.values()) {
            if (name.endsWith(":" + each.shown())) {
                type = each;
                name = name.substring(0, name.length() - each.shown().length() - 1);
            }
        }
        boolean found = type == Argument.Type.KEY || specAt > 0;
        return new Argument(name, type, found ? keySpec : -1, "", "", false, false, false, List.of());
    }

    /** Parses the optional suffixes of an item: a version and an ellipsis. */
    private Argument ended(Argument item) {
        String since = "";
        if (takesHere("^")) {
            int start = at;
            while (at < text.length()
                    && (Character.isDigit(text.charAt(at)) || text.charAt(at) == '.' && !text.startsWith("...", at))) {
                at++;
            }
            since = text.substring(start, at);
        }
        boolean multiple = takesHere("...");
        return new Argument(
                item.name(),
                item.type(),
                item.keySpec(),
                item.token(),
                since,
                false,
                multiple,
                false,
                item.arguments());
    }

    private String word() {
        skipBlanks();
        int start = at;
        while (at < text.length() && "()[]|^ ".indexOf(text.charAt(at)) < 0 && !text.startsWith("...", at)) {
            at++;
        }
        if (at == start) {
            throw wrong("a word");
        }
        return text.substring(start, at);
    }

    private static boolean hasSmallLetter(String word) {
        return word.chars().anyMatch(Character::isLowerCase);
    }

    private boolean startsWith(String sign) {
        skipBlanks();
        return text.startsWith(sign, at);
    }

    private boolean tryConsume(String sign) {
        skipBlanks();
        return takesHere(sign);
    }

    private boolean takesHere(String sign) {
        boolean there = text.startsWith(sign, at);
        at += there ? sign.length() : 0;
        return there;
    }

    private void skipBlanks() {
        while (at < text.length() && text.charAt(at) == ' ') {
            at++;
        }
    }

    private IllegalArgumentException wrong(String wanted) {
        return new IllegalArgumentException("at " + at + " of '" + text + "': expected " + wanted);
    }
}
