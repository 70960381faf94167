package dev.balsa.node.type.jsonpath;

import dev.balsa.node.engine.module.ModuleException;
import dev.balsa.node.type.json.JsonParser;
import dev.balsa.node.type.json.JsonValue;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A recursive-descent parser for the grammar of RFC 9535. Like Redis, it also accepts the operator {@code =~}, a dot
 * before a bracket, and most punctuation in a name after a dot. Used once.
 */
final class PathParser {
    private static final int NESTING_MAX = 64;
    private static final long INDEX_MAX = (1L << 53) - 1;
    private static final String BLANKS = " \t\r\n";
    private static final String ENDS_NAME = ".[]()*,=!<>&|'\"";
    private static final List<String> OPERATORS = List.of("==", "!=", "<=", ">=", "=~", "<", ">");
    private static final Selector WILDCARD = new Selector.Filter((_, _) -> true);

    private final String text;
    private final int prefixLength;
    private int at;
    private int nesting;

    private PathParser(String text, int prefixLength) {
        this.text = text;
        this.prefixLength = prefixLength;
    }

    /** @param prefixLength the number of characters that were put before a legacy path, which errors do not count */
    static Query parse(String text, int prefixLength) {
        PathParser parser = new PathParser(text, prefixLength);
        Query query = parser.query();
        if (parser.at < text.length()) {
            throw parser.expected("'.' or '['");
        }
        return query;
    }

    // -- segments ---------------------------------------------------------------------------------------------------

    private Query query() {
        boolean absolute = text.charAt(at++) == '$';
        List<Query.Segment> segments = new ArrayList<>();
        while (true) {
            int end = at;
            skipBlanks();
            boolean descends = takes("..");
            boolean dotted = descends || takes(".");
            if (takes("[")) {
                segments.add(new Query.Segment(descends, selectors()));
            } else if (dotted) {
                segments.add(new Query.Segment(descends, List.of(takes("*") ? WILDCARD : shorthand())));
            } else {
                at = end;
                return new Query(absolute, segments);
            }
        }
    }

    private Selector shorthand() {
        int start = at;
        while (peek() > ' ' && ENDS_NAME.indexOf(peek()) < 0) {
            at++;
        }
        if (at == start) {
            throw expected("a name");
        }
        return new Selector.Name(string(text.substring(start, at)));
    }

    private List<Selector> selectors() {
        List<Selector> selectors = new ArrayList<>();
        do {
            skipBlanks();
            selectors.add(
                    peek() == '"' || peek() == '\''
                            ? new Selector.Name(quoted())
                            : takes("*")
                                    ? WILDCARD
                                    : takes("?") ? new Selector.Filter(test(disjunction())) : indexOrSlice());
        } while (takesToken(","));
        require("]");
        return selectors;
    }

    private Selector indexOrSlice() {
        Long start = integer();
        if (!takesToken(":")) {
            if (start == null) {
                throw expected("a selector");
            }
            return new Selector.Index(start);
        }
        Long end = integer();
        Long step = takesToken(":") ? integer() : null;
        return new Selector.Slice(start, end, step == null ? 1 : step);
    }

    private @Nullable Long integer() {
        skipBlanks();
        int start = at;
        boolean negative = takes("-");
        long value = 0;
        int first = peek();
        for (; peek() >= '0' && peek() <= '9' && value <= INDEX_MAX; at++) {
            value = value * 10 + peek() - '0';
        }
        if (at == start) {
            return null;
        }
        if (value > INDEX_MAX || negative && value == 0 || first == '0' && at - start > 1) {
            at = start;
            throw expected("an integer below 2^53 without leading zeros");
        }
        return negative ? -value : value;
    }

    // -- filters ----------------------------------------------------------------------------------------------------

    private Expression disjunction() {
        if (++nesting > NESTING_MAX) {
            throw ModuleException.limit(
                    expected("at most " + NESTING_MAX + " nested expressions").line());
        }
        Expression result = chain("||", true, () -> chain("&&", false, this::basic));
        nesting--;
        return result;
    }

    /** @param decisive the outcome of an operand that decides the chain */
    private Expression chain(String operator, boolean decisive, Supplier<Expression> operand) {
        Expression first = operand.get();
        if (!takesToken(operator)) {
            return first;
        }
        List<Expression.Test> tests = new ArrayList<>(List.of(test(first)));
        do {
            tests.add(test(operand.get()));
        } while (takesToken(operator));
        return (Expression.Test) (current, scope) -> {
            for (Expression.Test test : tests) {
                if (test.holds(current, scope) == decisive) {
                    return decisive;
                }
            }
            return !decisive;
        };
    }

    private Expression basic() {
        if (takesToken("!")) {
            Expression.Test negated = test(primary());
            return (Expression.Test) (current, scope) -> !negated.holds(current, scope);
        }
        Expression left = primary();
        for (String operator : OPERATORS) {
            if (takesToken(operator)) {
                return operator.equals("=~")
                        ? new RegexMatch(operand(left), operand(primary()), RegexMatch.Form.OPERATOR)
                        : Expression.comparison(operand(left), operator, operand(primary()));
            }
        }
        return left;
    }

    private Expression primary() {
        if (takesToken("(")) {
            Expression.Test inner = test(disjunction());
            require(")");
            return inner;
        }
        if (peek() == '@' || peek() == '$') {
            return new Expression.Nodes(query());
        }
        if (peek() == '"' || peek() == '\'') {
            return literal(quoted());
        }
        int start = at;
        while (peek() < 0x80 && (Character.isLetterOrDigit(peek()) || "_+-.".indexOf(peek()) >= 0)) {
            at++;
        }
        String word = text.substring(start, at);
        if (takes("(")) {
            Expression call = function(word, start);
            require(")");
            return call;
        }
        return literal(json(word, start, "a query, a function or a literal"));
    }

    private Expression function(String name, int start) {
        return switch (name) {
            case "length" -> Expression.length(operand(disjunction()));
            case "count" -> Expression.count(nodes(disjunction()));
            case "value" -> Expression.only(nodes(disjunction()));
            case "match", "search" -> {
                Expression.Operand subject = operand(disjunction());
                require(",");
                yield new RegexMatch(
                        subject,
                        operand(disjunction()),
                        name.equals("match") ? RegexMatch.Form.MATCH : RegexMatch.Form.SEARCH);
            }
            default -> {
                at = start;
                throw expected("one of the functions length, count, value, match and search");
            }
        };
    }

    private static Expression.Operand literal(JsonValue value) {
        return (_, _) -> value;
    }

    private Expression.Test test(Expression expression) {
        return switch (expression) {
            case Expression.Test test -> test;
            case Expression.Nodes(Query query) ->
                (current, scope) -> !query.select(current, scope).isEmpty();
            default -> throw expected("a comparison");
        };
    }

    private Expression.Operand operand(Expression expression) {
        return switch (expression) {
            case Expression.Operand operand -> operand;
            case Expression.Nodes(Query query) when query.isSingular() -> Expression.only(query);
            default -> throw expected("a single value, not a test or a query with wildcards");
        };
    }

    private Query nodes(Expression expression) {
        if (expression instanceof Expression.Nodes(Query query)) {
            return query;
        }
        throw expected("a query");
    }

    // -- tokens -----------------------------------------------------------------------------------------------------

    /** Reads a string in either kind of quotes, by converting it to a JSON string. */
    private JsonValue quoted() {
        int start = at;
        char quote = text.charAt(at++);
        StringBuilder json = new StringBuilder("\"");
        for (; peek() != quote; at++) {
            if (peek() < 0) {
                throw expected("a closing quote");
            }
            if (quote == '\'' && (peek() == '"' || text.startsWith("\\'", at))) {
                json.append(peek() == '"' ? "\\\"" : text.charAt(++at));
            } else if (peek() == '\\' && at + 1 < text.length()) {
                json.append('\\').append(text.charAt(++at));
            } else {
                json.append(text.charAt(at));
            }
        }
        at++;
        return json(json.append('"').toString(), start, "a string with valid escapes");
    }

    private JsonValue json(String literal, int start, String wanted) {
        byte[] utf8 = literal.getBytes(StandardCharsets.UTF_8);
        try {
            return JsonParser.parse(utf8, 0, utf8.length);
        } catch (ModuleException e) {
            at = start;
            throw expected(wanted);
        }
    }

    private static JsonValue string(String name) {
        byte[] utf8 = name.getBytes(StandardCharsets.UTF_8);
        return JsonValue.of(utf8, 0, utf8.length);
    }

    /** Returns the next character, or -1 at the end. */
    private int peek() {
        return at < text.length() ? text.charAt(at) : -1;
    }

    private void skipBlanks() {
        while (peek() >= 0 && BLANKS.indexOf(peek()) >= 0) {
            at++;
        }
    }

    private boolean takes(String token) {
        boolean there = text.startsWith(token, at);
        at += there ? token.length() : 0;
        return there;
    }

    private boolean takesToken(String token) {
        skipBlanks();
        return takes(token);
    }

    private void require(String token) {
        if (!takesToken(token)) {
            throw expected("'" + token + "'");
        }
    }

    private ModuleException expected(String wanted) {
        return new ModuleException(
                "ERR invalid JSON path at position " + (at - prefixLength + 1) + ": expected " + wanted);
    }
}
