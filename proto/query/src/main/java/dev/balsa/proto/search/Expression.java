package dev.balsa.proto.search;

import java.util.Set;
import java.util.function.Function;

/** An expression of APPLY or FILTER over the fields of a row. Immutable. */
public record Expression(Term term, Set<String> fields) {
    /** Computes a value from the fields, which are {@link Value#NIL} if they are missing. */
    public interface Term {
        Value of(Function<String, Value> fields);
    }

    public static Expression parse(String text) {
        return new ExpressionParser(text).parse();
    }
}
