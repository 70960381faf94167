package dev.balsa.node.search;

import dev.balsa.proto.search.Numbers;
import dev.balsa.proto.search.SearchException;
import java.util.Map;

/** The lexical level of a query: a cursor that reads its tokens and substitutes its parameters. Used once. */
final class QueryText {
    /** The other punctuation marks separate words, like spaces. */
    private static final String OPERATORS = "@|()\"':;-~*%$[]{}";

    private final String text;
    private final Map<String, String> parameters;
    private final int dialect;
    private int at;

    QueryText(String text, Map<String, String> parameters, int dialect) {
        this.dialect = dialect;
        this.text = text;
        this.parameters = parameters;
    }

    SearchException error(String problem) {
        int offset = Math.min(at, text.length());
        return new SearchException(
                problem + " at offset " + offset + " near " + SearchException.shown(text.substring(offset)));
    }

    void require(boolean condition) {
        if (!condition) {
            throw error("Syntax error");
        }
    }

    int position() {
        return at;
    }

    void position(int earlier) {
        at = earlier;
    }

    /** Skips spaces, and returns the next character; 0 at the end. */
    char peek() {
        while (at < text.length() && text.charAt(at) <= ' ') {
            at++;
        }
        return current();
    }

    /** Like {@link #peek}, but also skips the punctuation that has no meaning. */
    char peekOperand() {
        while (peek() != 0 && Analyzer.isSeparator(current()) && OPERATORS.indexOf(current()) < 0 && !sees("=>")
                || current() == '\'' && (dialect == 1 || at > 0 && !Analyzer.isSeparator(text.charAt(at - 1)))) {
            at++;
        }
        return current();
    }

    /** Returns the next character without skipping spaces. */
    char current() {
        return at < text.length() ? text.charAt(at) : 0;
    }

    boolean sees(String token) {
        return peek() != 0 && text.regionMatches(true, at, token, 0, token.length());
    }

    boolean take(String token) {
        boolean found = sees(token);
        at += found ? token.length() : 0;
        return found;
    }

    /** Consumes a character that follows without a space. */
    boolean takeAdjacent(char c) {
        boolean found = current() == c;
        at += found ? 1 : 0;
        return found;
    }

    void expect(String token) {
        require(take(token));
    }

    boolean atWord() {
        return !Analyzer.isSeparator(current()) || current() == '$';
    }

    /** Reads a name, without its backslashes. */
    String name() {
        StringBuilder name = new StringBuilder();
        for (; !Analyzer.isSeparator(current()); at++) {
            name.append(text.charAt(current() == '\\' && at + 1 < text.length() ? ++at : at));
        }
        require(!name.isEmpty());
        return name.toString();
    }

    /** Reads a word, or the value of a parameter. */
    String word() {
        if (!takeAdjacent('$')) {
            return name();
        }
        String name = name();
        String value = parameters.get(name);
        if (value == null) {
            throw new SearchException("No such parameter `" + SearchException.shown(name) + "`");
        }
        return value;
    }

    /** Reads up to one of some characters that is not escaped, and keeps the backslashes. */
    String upTo(String ends) {
        int start = at;
        while (at < text.length() && ends.indexOf(text.charAt(at)) < 0) {
            at += text.charAt(at) == '\\' ? 2 : 1;
        }
        require(at < text.length());
        return text.substring(start, at);
    }

    /** Reads the text between two quotation marks, the first of which is the next character. */
    String quoted() {
        String content = upTo(String.valueOf(text.charAt(at++)));
        at++;
        return content;
    }

    /** Reads an argument in brackets or an attribute: a parameter, or the text up to a space or a delimiter. */
    String argument() {
        String argument = peek() == '$' ? word() : upTo(" \t\r\n,;]}");
        require(!argument.isEmpty());
        return argument;
    }

    double number() {
        boolean negative = take("-");
        int start = at;
        while (peek() == '+') {
            at++;
        }
        double number;
        if (peek() == '$') {
            number = Numbers.parse(word());
        } else {
            int from = at;
            while (!Analyzer.isSeparator(current())
                    || current() == '.'
                    || "+-".indexOf(current()) >= 0 && at > from && "eE".indexOf(text.charAt(at - 1)) >= 0) {
                at++;
            }
            number = Numbers.parse(text.substring(from, at));
        }
        if (Double.isNaN(number)) {
            at = start;
            throw error("Expecting a number");
        }
        return negative ? -number : number;
    }

    int integer(int least, int most) {
        double number = number();
        if (number < least || number > most || number != Math.rint(number)) {
            throw error("Expecting an integer from " + least + " to " + most);
        }
        return (int) number;
    }

    static String unescape(String escaped) {
        StringBuilder plain = new StringBuilder();
        for (int i = 0; i < escaped.length(); i++) {
            plain.append(escaped.charAt(escaped.charAt(i) == '\\' && i + 1 < escaped.length() ? ++i : i));
        }
        return plain.toString();
    }
}
