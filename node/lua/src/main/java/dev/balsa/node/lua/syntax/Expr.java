package dev.balsa.node.lua.syntax;

import dev.balsa.node.lua.value.LuaString;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An expression with resolved names. Its line is the one reported in errors of its instruction. */
public sealed interface Expr {
    /** nil, true, false, a number or a string. */
    record Constant(Object value) implements Expr {}

    /** {@code ...}. */
    record Varargs() implements Expr {}

    record Function(FunctionBody body) implements Expr {}

    record LocalName(Local local) implements Expr {}

    record UpvalueName(int index, String name) implements Expr {}

    record GlobalName(LuaString name, int line) implements Expr {}

    /** {@code table[key]}, {@code table.key}. */
    record Index(Expr table, Expr key, int line) implements Expr {}

    /** {@code function(arguments)}; with a name {@code function:name(arguments)}. */
    record Call(Expr function, @Nullable LuaString method, List<Expr> arguments, int line) implements Expr {}

    /** Arithmetic or comparison. */
    record Binary(Operator operator, Expr left, Expr right, int line) implements Expr {}

    /** {@code a .. b .. c}. */
    record Concat(List<Expr> parts, int line) implements Expr {}

    /** {@code a and b and c}, or the same with or. */
    record Logical(boolean and, List<Expr> parts) implements Expr {}

    /** {@code -}, {@code not}, {@code #}. */
    record Unary(Operator operator, Expr operand, int line) implements Expr {}

    /** A parenthesized expression, which has exactly one value. */
    record Paren(Expr inner) implements Expr {}

    /** A table constructor, with {@code items} in source order. */
    record Table(List<Item> items, int line) implements Expr {}

    /** A field of a constructor; a field without a key is the next array element. */
    record Item(@Nullable Expr key, Expr value, int line) {}

    /** A function and its captures: locals or upvalues of the enclosing function. */
    record FunctionBody(
            int line,
            List<Local> parameters,
            boolean variadic,
            boolean needsArg,
            List<Capture> captures,
            List<Statement> body,
            int endLine) {}

    /** The source of an upvalue. */
    record Capture(@Nullable Local local, int upvalue) {}

    /** True if the expression may produce any number of values. */
    default boolean isMulti() {
        return this instanceof Call || this instanceof Varargs;
    }

    /** The description of this expression in error messages, with a leading space; empty if it has no name. */
    default String described() {
        String kind = kind();
        return kind.isEmpty() ? "" : " " + kind + " '" + shownName() + "'";
    }

    /** One of global, local, upvalue, field and method, or empty. */
    default String kind() {
        return switch (this) {
            case LocalName _ -> "local";
            case UpvalueName _ -> "upvalue";
            case GlobalName _ -> "global";
            case Index _ -> "field";
            case Call call when call.method() != null -> "method";
            case Paren paren -> paren.inner().isMulti() ? "" : paren.inner().kind();
            default -> "";
        };
    }

    /** The name that follows the kind in error messages. */
    default String shownName() {
        return switch (this) {
            case LocalName local -> local.local().name();
            case UpvalueName upvalue -> upvalue.name();
            case GlobalName global -> global.name().toString();
            case Index index -> index.key() instanceof Constant(LuaString key) ? key.toString() : "?";
            case Call call -> String.valueOf(call.method());
            case Paren paren -> paren.inner().shownName();
            default -> "?";
        };
    }
}
