package dev.balsa.proto.search;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A recursive descent parser for an {@link Expression}. Used once. */
final class ExpressionParser {
    private static final int DEPTH_MAX = 128;
    private static final int OPERANDS_MAX = 10_000;
    /** The binary operators, from the lowest precedence to the highest. */
    private static final List<List<String>> OPERATORS = List.of(
            List.of("||"),
            List.of("&&"),
            List.of("==", "!="),
            List.of("<=", ">=", "<", ">"),
            List.of("+", "-"),
            List.of("*", "/", "%"),
            List.of("^"));

    private final String text;
    private final Set<String> fields = new LinkedHashSet<>();
    private int at;
    private int depth;
    private int operands;

    ExpressionParser(String text) {
        this.text = text;
    }

    Expression parse() {
        Expression.Term term = binary(0);
        require(!hasMore());
        return new Expression(term, fields);
    }

    private void require(boolean condition) {
        if (!condition) {
            int offset = Math.min(at, text.length());
            throw new SearchException("Syntax error at offset " + offset + " near '"
                    + SearchException.shown(text.substring(offset)) + "'");
        }
    }

    private boolean hasMore() {
        while (at < text.length() && text.charAt(at) <= ' ') {
            at++;
        }
        return at < text.length();
    }

    private boolean take(String token) {
        boolean found = hasMore() && text.startsWith(token, at);
        at += found ? token.length() : 0;
        return found;
    }

    /** Evaluates a chain of operators with a loop, so that its length is not limited by the stack. */
    private Expression.Term binary(int level) {
        if (level == OPERATORS.size()) {
            return unary();
        }
        Expression.Term first = binary(level + 1);
        List<Map.Entry<String, Expression.Term>> rest = new ArrayList<>();
        for (String operator = operator(level); operator != null; operator = operator(level)) {
            rest.add(Map.entry(operator, binary(level + 1)));
        }
        return rest.isEmpty()
                ? first
                : row -> {
                    Value value = first.of(row);
                    for (Map.Entry<String, Expression.Term> step : rest) {
                        value = switch (step.getKey()) {
                            case "||" ->
                                Value.of(value.isTrue()
                                        || step.getValue().of(row).isTrue());
                            case "&&" ->
                                Value.of(value.isTrue()
                                        && step.getValue().of(row).isTrue());
                            default ->
                                Operators.apply(
                                        step.getKey(), value, step.getValue().of(row));
                        };
                    }
                    return value;
                };
    }

    private @Nullable String operator(int level) {
        return OPERATORS.get(level).stream().filter(this::take).findFirst().orElse(null);
    }

    private Expression.Term unary() {
        SearchException.requireWithin(
                ++depth <= DEPTH_MAX, "ERR an expression can be nested " + DEPTH_MAX + " levels deep");
        SearchException.requireWithin(
                ++operands <= OPERANDS_MAX, "ERR an expression can have " + OPERANDS_MAX + " operands");
        Expression.Term term;
        if (take("!")) {
            Expression.Term negated = unary();
            term = row -> Value.of(!negated.of(row).isTrue());
        } else if (take("-")) {
            Expression.Term negated = unary();
            term = row -> Operators.apply("*", Value.of(-1), negated.of(row));
        } else {
            term = take("+") ? unary() : operand();
        }
        depth--;
        return term;
    }

    private Expression.Term operand() {
        if (take("(")) {
            Expression.Term inner = binary(0);
            require(take(")"));
            return inner;
        }
        if (take("@")) {
            String name = name();
            fields.add(name);
            return row -> row.apply(name);
        }
        require(hasMore());
        char first = text.charAt(at);
        if (first == '"' || first == '\'') {
            return constant(Value.of(string(first)));
        }
        if (first == '.' || first >= '0' && first <= '9') {
            return constant(Value.of(number()));
        }
        String name = name();
        if (take("(")) {
            List<Expression.Term> arguments = new ArrayList<>();
            while (!take(")")) {
                require(arguments.isEmpty() || take(","));
                arguments.add(binary(0));
            }
            return Functions.call(name, arguments);
        }
        SearchException.require(
                name.equalsIgnoreCase("inf") || name.equals("NULL"),
                "Unknown symbol '" + SearchException.shown(name) + "'");
        return constant(name.equals("NULL") ? Value.NIL : Value.of(Double.POSITIVE_INFINITY));
    }

    private static Expression.Term constant(Value value) {
        return _ -> value;
    }

    private String name() {
        StringBuilder name = new StringBuilder();
        for (; at < text.length(); at++) {
            char c = text.charAt(at);
            if (c == '\\' && at + 1 < text.length()) {
                c = text.charAt(++at);
            } else if (c != '_' && c <= Byte.MAX_VALUE && !Character.isLetterOrDigit(c)) {
                break;
            }
            name.append(c);
        }
        require(!name.isEmpty());
        return name.toString();
    }

    private String string(char quote) {
        StringBuilder string = new StringBuilder();
        for (at++; at < text.length() && text.charAt(at) != quote; at++) {
            string.append(text.charAt(text.charAt(at) == '\\' && at + 1 < text.length() ? ++at : at));
        }
        require(at++ < text.length());
        return string.toString();
    }

    private double number() {
        int end = at + 1;
        while (end < text.length()
                && ("0123456789.eE".indexOf(text.charAt(end)) >= 0
                        || "+-".indexOf(text.charAt(end)) >= 0 && "eE".indexOf(text.charAt(end - 1)) >= 0)) {
            end++;
        }
        double number = Numbers.parse(text.substring(at, end));
        require(!Double.isNaN(number));
        at = end;
        return number;
    }
}
