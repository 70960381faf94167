package dev.balsa.node.lua;

import dev.balsa.node.lua.syntax.Expr;
import dev.balsa.node.lua.value.LuaString;
import dev.balsa.node.lua.value.Nil;
import dev.balsa.node.lua.value.Numbers;
import org.jspecify.annotations.Nullable;

/** Checks the arguments of Java functions, with Lua's error messages. Arguments are numbered from 1. */
public final class Arguments {
    private Arguments() {}

    /** The error for an argument with an invalid value. */
    public static LuaError bad(LuaState x, int n, String why) {
        Frame at = x.frame;
        Expr called = at == null ? null : at.called();
        String kind = called == null ? "" : called.kind();
        int shown = n;
        if (kind.equals("method") && --shown == 0) {
            return x.error("calling '" + name(called, kind) + "' on bad self (" + why + ")");
        }
        return x.error("bad argument #" + shown + " to '" + name(called, kind) + "' (" + why + ")");
    }

    private static String name(@Nullable Expr called, String kind) {
        return called == null || kind.isEmpty() ? "?" : called.shownName();
    }

    /** The error for an argument of the wrong type. */
    public static LuaError wrongType(LuaState x, Object[] args, int n, String expected) {
        return bad(x, n, expected + " expected, got " + (n > args.length ? "no value" : TypeNames.of(args[n - 1])));
    }

    /** An optional argument; nil if it is missing. */
    public static Object value(Object[] args, int n) {
        return n > args.length ? Nil.NIL : args[n - 1];
    }

    /** A required argument, which may be nil. */
    public static Object any(LuaState x, Object[] args, int n) {
        if (n > args.length) {
            throw bad(x, n, "value expected");
        }
        return args[n - 1];
    }

    public static boolean isAbsent(Object[] args, int n) {
        return n > args.length || args[n - 1] == Nil.NIL;
    }

    public static LuaTable table(LuaState x, Object[] args, int n) {
        if (value(args, n) instanceof LuaTable table) {
            return table;
        }
        throw wrongType(x, args, n, "table");
    }

    public static LuaFunction function(LuaState x, Object[] args, int n) {
        if (value(args, n) instanceof LuaFunction function) {
            return function;
        }
        throw wrongType(x, args, n, "function");
    }

    /** A string, or a number as its text. */
    public static LuaString string(LuaState x, Object[] args, int n) {
        Object value = value(args, n);
        if (value instanceof LuaString s) {
            return s;
        }
        if (value instanceof Double d) {
            return Numbers.format(d);
        }
        throw wrongType(x, args, n, "string");
    }

    public static LuaString string(LuaState x, Object[] args, int n, LuaString absent) {
        return isAbsent(args, n) ? absent : string(x, args, n);
    }

    /** A number, or a string converted to a number. */
    public static double number(LuaState x, Object[] args, int n) {
        Object value = value(args, n);
        if (value instanceof Double d) {
            return d;
        }
        Double parsed = Numbers.toNumber(value);
        if (parsed == null) {
            throw wrongType(x, args, n, "number");
        }
        return parsed;
    }

    public static double number(LuaState x, Object[] args, int n, double absent) {
        return isAbsent(args, n) ? absent : number(x, args, n);
    }

    /** A number truncated to 64 bits, as in C. */
    public static long integer(LuaState x, Object[] args, int n) {
        return toLong(number(x, args, n));
    }

    public static long integer(LuaState x, Object[] args, int n, long absent) {
        return isAbsent(args, n) ? absent : toLong(number(x, args, n));
    }

    /** Converts as x86 does: a value out of range becomes Long.MIN_VALUE. */
    public static long toLong(double d) {
        return d >= -0x1p63 && d < 0x1p63 ? (long) d : Long.MIN_VALUE;
    }
}
