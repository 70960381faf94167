package dev.balsa.node.type.jsonpath;

import dev.balsa.node.type.json.JsonValue;
import dev.balsa.node.type.json.Node;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An expression in a filter. Its interface is its type in the sense of RFC 9535, section 2.4.1. */
interface Expression {
    /** An expression of the logical type. */
    @FunctionalInterface
    interface Test extends Expression {
        boolean holds(Node current, Query.Scope scope);
    }

    /** An expression of the value type. */
    @FunctionalInterface
    interface Operand extends Expression {
        /** Returns the value, or null for "Nothing". */
        @Nullable
        JsonValue value(Node current, Query.Scope scope);
    }

    /** An expression of the nodes type. */
    record Nodes(Query query) implements Expression {}

    /** Returns the test for an operator other than {@code =~}. */
    static Test comparison(Operand left, String operator, Operand right) {
        return (current, scope) -> {
            scope.budget().spend(1);
            JsonValue a = left.value(current, scope);
            JsonValue b = right.value(current, scope);
            return switch (operator) {
                case "==" -> isEqual(a, b, scope);
                case "!=" -> !isEqual(a, b, scope);
                case "<" -> isLess(a, b, scope);
                case ">" -> isLess(b, a, scope);
                case "<=" -> isLess(a, b, scope) || isEqual(a, b, scope);
                default -> isLess(b, a, scope) || isEqual(a, b, scope);
            };
        };
    }

    private static boolean isEqual(@Nullable JsonValue a, @Nullable JsonValue b, Query.Scope scope) {
        return a == null || b == null ? a == null && b == null : a.isEqual(b, true, scope.budget()::spend);
    }

    private static boolean isLess(@Nullable JsonValue a, @Nullable JsonValue b, Query.Scope scope) {
        if (a == null || b == null) {
            return false;
        }
        return a.isNumeric() && b.isNumeric()
                ? a.compareNumber(b) < 0
                : a.type() == JsonValue.Type.STRING
                        && b.type() == JsonValue.Type.STRING
                        && Arrays.compareUnsigned(utf8(a, scope), utf8(b, scope)) < 0;
    }

    private static byte[] utf8(JsonValue string, Query.Scope scope) {
        scope.budget().spend(string.size() / Long.SIZE);
        return string.utf8();
    }

    /** The function {@code length}, which counts the code points of a string. */
    static Operand length(Operand argument) {
        return (current, scope) -> {
            JsonValue value = argument.value(current, scope);
            if (value == null || value.type() != JsonValue.Type.STRING) {
                return value == null || !value.isContainer() ? null : JsonValue.of(value.size());
            }
            long points = 0;
            for (byte b : utf8(value, scope)) {
                points += (b & 0xc0) == 0x80 ? 0 : 1;
            }
            return JsonValue.of(points);
        };
    }

    /** The function {@code count}. */
    static Operand count(Query query) {
        return (current, scope) -> JsonValue.of(query.select(current, scope).size());
    }

    /** The function {@code value}, which is also the meaning of a singular query in a comparison. */
    static Operand only(Query query) {
        return (current, scope) -> {
            List<Node> nodes = query.select(current, scope);
            return nodes.size() == 1 ? nodes.getFirst().value() : null;
        };
    }
}
