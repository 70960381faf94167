package dev.balsa.proto.search;

/** The arithmetic and the comparisons of expressions. Stateless. */
final class Operators {
    private Operators() {}

    static Value apply(String operator, Value a, Value b) {
        return switch (operator) {
            case "==", "!=", "<", "<=", ">", ">=" -> Value.of(holds(operator, a, b));
            default -> a.isNil() || b.isNil() ? Value.NIL : Value.of(compute(operator, operand(a), operand(b)));
        };
    }

    /** Like {@link Value#number}, but the empty string is 0. */
    static double numberOf(Value value) {
        return value.equals(Value.of("")) ? 0 : value.number();
    }

    private static double operand(Value value) {
        double number = numberOf(value);
        SearchException.require(
                value instanceof Value.Real || !Double.isNaN(number), "Could not convert value to a number");
        return number;
    }

    private static double compute(String operator, double a, double b) {
        return switch (operator) {
            case "+" -> a + b;
            case "-" -> a - b;
            case "*" -> a * b;
            case "/" -> b == 0 ? Double.NaN : a / b;
            case "%" -> a % b;
            default -> a == 1 || a == -1 && Double.isInfinite(b) ? 1 : StrictMath.pow(a, b);
        };
    }

    /** A number is compared with a text as a number if the text is one. Nil is less than any other value. */
    private static boolean holds(String operator, Value a, Value b) {
        int order;
        if (a.isNil() || b.isNil()) {
            order = Boolean.compare(b.isNil(), a.isNil());
        } else if (a instanceof Value.Real || b instanceof Value.Real) {
            boolean numeric = (a instanceof Value.Real || !Double.isNaN(a.number()))
                    && (b instanceof Value.Real || !Double.isNaN(b.number()));
            order = !numeric
                    ? a.text().compareTo(b.text())
                    : a.number() < b.number() ? -1 : a.number() > b.number() ? 1 : 0;
        } else {
            order = Value.compare(a, b);
        }
        return switch (operator) {
            case "==" -> order == 0;
            case "!=" -> order != 0;
            case "<" -> order < 0;
            case "<=" -> order <= 0;
            case ">" -> order > 0;
            default -> order >= 0;
        };
    }
}
