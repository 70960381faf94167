package dev.balsa.proto.command;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * The tokens of Lua source text, with enough structure to find where expressions end. A string literal is a double
 * quote followed by its content. Any text is accepted; the result for invalid Lua has no meaning. Immutable.
 */
final class LuaTokens {

    private static final List<String> LONG_SYMBOLS = List.of("...", "..", "==", "~=", "<=", ">=");
    private static final List<String> UNARY = List.of("not", "-", "#");
    private static final List<String> BINARY =
            List.of("+", "-", "*", "/", "%", "^", "..", "==", "~=", "<", "<=", ">", ">=", "and", "or");
    private static final List<String> OPENING = List.of("(", "[", "{");
    private static final List<String> CLOSING = List.of(")", "]", "}");

    private final String source;
    private final List<String> tokens = new ArrayList<>();
    /** For a bracket, the position of its counterpart; for any other token, its own position. */
    private final int[] partners;
    /** The tokens whose innermost bracket is that of a table constructor. */
    private final BitSet inTable = new BitSet();
    /** The tokens {@code [from, to)}. */
    record Span(int from, int to) {

        int length() {
            return to - from;
        }
    }

    LuaTokens(String source) {
        this.source = source;
        int at = source.startsWith("#!") ? after("\n", 0) : 0;
        while (at < source.length()) {
            at = read(at);
        }
        partners = new int[tokens.size()];
        ArrayDeque<Integer> open = new ArrayDeque<>();
        for (int i = 0; i < partners.length; i++) {
            partners[i] = i;
            inTable.set(i, !open.isEmpty() && are(open.getFirst(), "{"));
            if (OPENING.contains(get(i))) {
                open.push(i);
            } else if (CLOSING.contains(get(i)) && !open.isEmpty()) {
                partners[i] = open.pop();
                partners[partners[i]] = i;
            }
        }
    }

    /** Reads a token, a comment or a space, and returns its end. */
    private int read(int at) {
        char first = source.charAt(at);
        if (source.startsWith("--", at)) {
            String close = longBracket(at + 2);
            return after(close.isEmpty() ? "\n" : close, at);
        }
        if (!longBracket(at).isEmpty()) {
            tokens.add("\"");
            return after(longBracket(at), at);
        }
        int end = at + 1;
        if (first == '"' || first == '\'') {
            while (end < source.length() && source.charAt(end) != first) {
                end += source.charAt(end) == '\\' ? 2 : 1;
            }
            tokens.add('"' + source.substring(at + 1, Math.min(end, source.length())));
            return end + 1;
        }
        boolean number = isDigit(at) || first == '.' && isDigit(end);
        if (number || isLetter(at)) {
            while (isLetter(end) || isDigit(end) || number && source.startsWith(".", end)) {
                end++;
            }
        } else if (first > ' ') {
            end = at
                    + LONG_SYMBOLS.stream()
                            .filter(symbol -> source.startsWith(symbol, at))
                            .mapToInt(String::length)
                            .findFirst()
                            .orElse(1);
        }
        if (first > ' ') {
            tokens.add(source.substring(at, end));
        }
        return end;
    }

    /** Returns the bracket that closes a long string which starts here; empty if none starts. */
    private String longBracket(int at) {
        if (!source.startsWith("[", at)) {
            return "";
        }
        int end = at + 1;
        while (source.startsWith("=", end)) {
            end++;
        }
        return source.startsWith("[", end) ? "]" + source.substring(at + 1, end) + "]" : "";
    }

    private int after(String text, int from) {
        int at = source.indexOf(text, from);
        return at < 0 ? source.length() : at + text.length();
    }

    private boolean isDigit(int at) {
        return at < source.length() && source.charAt(at) >= '0' && source.charAt(at) <= '9';
    }

    private boolean isLetter(int at) {
        char c = at < source.length() ? source.charAt(at) : ' ';
        return c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c == '_';
    }

    int size() {
        return tokens.size();
    }

    /** Returns a token; empty outside the source. */
    String get(int at) {
        return at >= 0 && at < tokens.size() ? tokens.get(at) : "";
    }

    /** Returns whether these tokens start at a position. */
    boolean are(int at, String... expected) {
        for (int i = 0; i < expected.length; i++) {
            if (!get(at + i).equals(expected[i])) {
                return false;
            }
        }
        return true;
    }

    /** Returns whether a name is that of a field or a method, and not of a variable. */
    boolean isField(int at) {
        return are(at - 1, ".") || are(at - 1, ":");
    }

    boolean isInTable(int at) {
        return inTable.get(at);
    }

    /** Returns the position after a token or, for an opening bracket, after its counterpart. */
    int skip(int at) {
        return (OPENING.contains(get(at)) ? partners[at] : at) + 1;
    }

    /** Returns the comma-separated expressions that start here. A function literal extends to the end of the source. */
    List<Span> expressions(int from) {
        List<Span> all = new ArrayList<>(List.of(new Span(from, expressionEnd(from))));
        for (int end = all.getLast().to; are(end, ","); end = all.getLast().to) {
            all.add(new Span(end + 1, expressionEnd(end + 1)));
        }
        return all;
    }

    private int expressionEnd(int from) {
        int at = from - 1;
        do {
            do {
                at++;
            } while (UNARY.contains(get(at)));
            if (are(at, "function")) {
                return size();
            }
            at = skip(at);
            while (isField(at + 1) || OPENING.contains(get(at)) || get(at).startsWith("\"")) {
                at = isField(at + 1) ? at + 2 : skip(at);
            }
        } while (BINARY.contains(get(at)));
        return at;
    }

    /** Returns the comma-separated variables that end before a position, such as the targets of an assignment. */
    List<Span> variablesBefore(int end) {
        List<Span> all = new ArrayList<>();
        int to = end;
        do {
            int at = to - 1;
            while (CLOSING.contains(get(at)) || isField(at)) {
                at = CLOSING.contains(get(at)) ? partners[at] - 1 : at - 2;
            }
            all.add(new Span(at, to));
            to = at - 1;
        } while (are(to, ","));
        return all.reversed();
    }
}
