package dev.balsa.node.type.vector;

import dev.balsa.node.engine.module.ModuleException;
import dev.balsa.node.engine.value.Score;
import dev.balsa.node.type.json.Entries;
import dev.balsa.node.type.json.JsonParser;
import dev.balsa.node.type.json.JsonValue;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/*
 * Precedence, from low to high:     or ||     and &&     == != < <= > >= in     + -     * / %     **     not !
 *
 * A value is a Double, a String with one char per byte, a List, or NULL. A condition is true if it is not 0 or empty.
 */

/** The FILTER expression of VSIM, over the top-level members of a JSON object. Immutable. */
public final class AttributeFilter {
    private static final Object NULL = new Object();
    private static final int DEPTH_MAX = 128;
    private static final int TOKENS_MAX = 100_000;
    private static final int SHOWN_MAX = 64;
    private static final List<List<String>> OPERATORS = List.of(
            List.of("or", "||"),
            List.of("and", "&&"),
            List.of("==", "!=", "<=", ">=", "<", ">", "in"),
            List.of("+", "-"),
            List.of("*", "/", "%"));

    private final Term root;

    /** Computes a value from the attributes. The result is null if a member is missing, which fails the filter. */
    private interface Term {
        @Nullable
        Object of(JsonValue attributes);
    }

    private record Step(String operator, Term operand) {}

    private AttributeFilter(Term root) {
        this.root = root;
    }

    /** @param text one char per byte */
    public static AttributeFilter parse(String text) {
        Parser parser = new Parser(text);
        Term root = parser.binary(0);
        parser.require(parser.peek() == 0);
        return new AttributeFilter(root);
    }

    /** An element without attributes, or with attributes that are not JSON, never matches. */
    public boolean matches(byte[] attributes) {
        try {
            Object value = attributes.length == 0 ? null : root.of(JsonParser.parse(attributes, 0, attributes.length));
            return value != null && isTrue(value);
        } catch (ModuleException _) {
            return false;
        }
    }

    private static @Nullable Object member(JsonValue object, JsonValue name) {
        Entries members = object.entries();
        return object.type() == JsonValue.Type.OBJECT && members.find(name) ? value(members.value()) : null;
    }

    private static @Nullable Object value(JsonValue json) {
        return switch (json.type()) {
            case NULL -> NULL;
            case BOOLEAN -> json.isTrue() ? 1.0 : 0.0;
            case INTEGER, NUMBER -> json.doubleValue();
            case STRING -> new String(json.utf8(), StandardCharsets.ISO_8859_1);
            case OBJECT -> null;
            case ARRAY -> {
                List<Object> elements = new ArrayList<>();
                for (Entries entries = json.entries(); entries.next(); ) {
                    elements.add(Objects.requireNonNullElse(value(entries.value()), NULL));
                }
                yield elements;
            }
        };
    }

    private static boolean isTrue(Object value) {
        return value instanceof Double number
                ? number != 0
                : value instanceof String text ? !text.isEmpty() : value instanceof List<?>;
    }

    private static double number(Object value) {
        if (value instanceof String text) {
            double parsed = Score.parse(text.getBytes(StandardCharsets.ISO_8859_1), 0, text.length());
            return Double.isNaN(parsed) ? 0 : parsed;
        }
        return value instanceof Double number ? number : 0;
    }

    private static boolean areEqual(Object a, Object b) {
        return a == NULL || b == NULL || a instanceof String && b instanceof String
                ? a.equals(b)
                : number(a) == number(b);
    }

    private static double apply(String operator, Object a, Object b) {
        return switch (operator) {
            case "+" -> number(a) + number(b);
            case "-" -> number(a) - number(b);
            case "*" -> number(a) * number(b);
            case "/" -> number(a) / number(b);
            case "%" -> number(a) % number(b);
            case "**" -> StrictMath.pow(number(a), number(b));
            default -> holds(operator, a, b) ? 1 : 0;
        };
    }

    private static boolean holds(String operator, Object a, Object b) {
        return switch (operator) {
            case "or", "||" -> isTrue(a) || isTrue(b);
            case "and", "&&" -> isTrue(a) && isTrue(b);
            case "==" -> areEqual(a, b);
            case "!=" -> !areEqual(a, b);
            case "<" -> number(a) < number(b);
            case "<=" -> number(a) <= number(b);
            case ">" -> number(a) > number(b);
            case ">=" -> number(a) >= number(b);
            default ->
                b instanceof List<?> list
                        ? list.stream().anyMatch(element -> areEqual(a, element))
                        : a instanceof String part && b instanceof String whole && whole.contains(part);
        };
    }

    /** A recursive descent parser. */
    private static final class Parser {
        private final String text;
        private int at;
        private int depth;
        private int tokens;

        Parser(String text) {
            this.text = text;
        }

        void require(boolean condition) {
            if (!condition) {
                int from = at < text.length() ? at : 0;
                throw new ModuleException("ERR syntax error in FILTER expression near: "
                        + text.substring(from, Math.min(text.length(), from + SHOWN_MAX)));
            }
        }

        char peek() {
            while (at < text.length() && text.charAt(at) <= ' ') {
                at++;
            }
            return at < text.length() ? text.charAt(at) : 0;
        }

        private boolean take(String token) {
            boolean found = peek() != 0 && text.startsWith(token, at);
            at += found ? token.length() : 0;
            return found;
        }

        /** Evaluates a chain of operators with a loop, so that its length is not limited by the stack. */
        Term binary(int level) {
            if (level == OPERATORS.size()) {
                return power();
            }
            Term first = binary(level + 1);
            List<Step> rest = new ArrayList<>();
            for (String operator = operator(level); operator != null; operator = operator(level)) {
                rest.add(new Step(operator, binary(level + 1)));
            }
            return rest.isEmpty()
                    ? first
                    : attributes -> {
                        Object value = first.of(attributes);
                        for (int i = 0; value != null && i < rest.size(); i++) {
                            Object operand = rest.get(i).operand.of(attributes);
                            value = operand == null ? null : (Object) apply(rest.get(i).operator, value, operand);
                        }
                        return value;
                    };
        }

        private @Nullable String operator(int level) {
            return OPERATORS.get(level).stream().filter(this::take).findFirst().orElse(null);
        }

        private Term power() {
            Term base = operand();
            if (!take("**")) {
                return base;
            }
            Term exponent = nested(this::power);
            return attributes -> {
                Object a = base.of(attributes);
                Object b = exponent.of(attributes);
                return a == null || b == null ? null : (Object) apply("**", a, b);
            };
        }

        private <T> T nested(Supplier<T> parse) {
            if (++depth > DEPTH_MAX) {
                throw ModuleException.limit("ERR a FILTER expression can be nested " + DEPTH_MAX + " levels deep");
            }
            T result = parse.get();
            depth--;
            return result;
        }

        private Term operand() {
            if (take("not") || take("!")) {
                Term negated = nested(this::operand);
                return attributes -> {
                    Object value = negated.of(attributes);
                    return value == null ? null : (Object) (isTrue(value) ? 0.0 : 1.0);
                };
            }
            if (take("(")) {
                Term inner = nested(() -> binary(0));
                require(take(")"));
                return inner;
            }
            if (peek() == '.' && at + 1 < text.length() && !isDigit(text.charAt(at + 1))) {
                int start = ++at;
                while (at < text.length() && isNamePart(text.charAt(at))) {
                    at++;
                }
                require(at > start);
                JsonValue name = JsonValue.of(text.getBytes(StandardCharsets.ISO_8859_1), start, at);
                count();
                return attributes -> member(attributes, name);
            }
            Object constant = constant();
            return _ -> constant;
        }

        private void count() {
            if (++tokens > TOKENS_MAX) {
                throw ModuleException.limit("ERR a FILTER expression can have " + TOKENS_MAX + " operands");
            }
        }

        private Object constant() {
            count();
            char first = peek();
            if (take("[")) {
                List<Object> elements = new ArrayList<>();
                while (!take("]")) {
                    require(elements.isEmpty() || take(","));
                    elements.add(nested(this::constant));
                }
                return elements;
            }
            if (first == '"' || first == '\'') {
                StringBuilder string = new StringBuilder();
                for (at++; at < text.length() && text.charAt(at) != first; at++) {
                    string.append(text.charAt(text.charAt(at) == '\\' && at + 1 < text.length() ? ++at : at));
                }
                require(at++ < text.length());
                return string.toString();
            }
            return take("null") ? NULL : take("true") ? (Object) 1.0 : take("false") ? (Object) 0.0 : numeral();
        }

        private Object numeral() {
            int end = at;
            while (end < text.length()
                    && (isDigit(text.charAt(end))
                            || ".eE".indexOf(text.charAt(end)) >= 0
                            || text.charAt(end) == '-' && (end == at || "eE".indexOf(text.charAt(end - 1)) >= 0))) {
                end++;
            }
            double number = Score.parse(text.substring(at, end).getBytes(StandardCharsets.ISO_8859_1), 0, end - at);
            require(!Double.isNaN(number));
            at = end;
            return number;
        }

        private static boolean isDigit(char c) {
            return c >= '0' && c <= '9';
        }

        private static boolean isNamePart(char c) {
            return isDigit(c) || c == '_' || c == '-' || (c | ' ') >= 'a' && (c | ' ') <= 'z' || c > Byte.MAX_VALUE;
        }
    }
}
