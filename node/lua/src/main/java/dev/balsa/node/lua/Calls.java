package dev.balsa.node.lua;

import dev.balsa.node.lua.value.Nil;
import org.jspecify.annotations.Nullable;

/**
 * Call support for compiled code. A Lua callee gets an ordinary frame but runs on the Java stack, so the caller's
 * variables can stay in place. If the callee yields, or if the Java stack is already deep, the call returns a
 * {@link Mark}. The caller then saves its variables in its frame and propagates the mark, and the interpreter resumes
 * the caller when the callee has returned.
 */
@SuppressWarnings("ReferenceEquality") // functions and frames are compared by identity
final class Calls {
    /** The maximum nesting of Lua functions on the Java stack; deeper calls use only frames. */
    private static final int NESTED_MAX = 100;

    private Calls() {}

    /** An array for {@code count} arguments; for most Lua functions it becomes the registers of their frame. */
    static Object[] argumentArray(Object callee, int count) {
        if (callee instanceof Closure closure && isFrame(closure.proto, count)) {
            return new Object[closure.proto.registers()];
        }
        return count == 0 ? LuaFunction.NONE : new Object[count];
    }

    private static boolean isFrame(Proto p, int count) {
        return !p.variadic() && count <= p.registers();
    }

    /** Calls a function with such an argument array; returns the results as {@link LuaFunction} does, or a mark. */
    static Object call(LuaState x, Frame f, Object callee, Object[] args, int count) {
        if (callee instanceof Closure closure && isFrame(closure.proto, count)) {
            return nested(x, f, x.pushFilled(closure, args, Math.min(count, closure.proto.parameters())));
        }
        return call(x, f, callee, args);
    }

    private static Object call(LuaState x, Frame f, Object callee, Object[] args) {
        LuaFunction function = Interpreter.function(x, callee);
        Object[] given = function == callee ? args : LuaState.prepend(callee, args);
        if (function instanceof Closure closure) {
            return nested(x, f, x.push(closure, given));
        }
        x.budget().step(2);
        return function.call(x, given);
    }

    private static Object nested(LuaState x, Frame f, Frame callee) {
        if (x.nested >= NESTED_MAX) {
            return Mark.SWITCH;
        }
        x.nested++;
        callee.entry = true;
        Object end = Interpreter.run(x, callee);
        x.nested--;
        if (end == Mark.YIELD) {
            detach(x.frame, f);
        }
        return end;
    }

    /** Makes the callee of a frame return to it through the interpreter. */
    private static void detach(@Nullable Frame top, Frame caller) {
        for (Frame f = top; f != null; f = f.caller) {
            if (f.caller == caller) {
                f.entry = false;
                return;
            }
        }
        throw new IllegalStateException("a coroutine was left, and its frames are gone");
    }

    /** Calls a function with the arguments in registers, followed by {@code ...} or the results of another call. */
    static Object callOpen(LuaState x, Frame f, int a, int count) {
        return call(x, f, f.registers[a], Interpreter.values(f, a + 1, count));
    }

    /** Performs a tail call; returns a mark, or null if the results are left open. */
    static @Nullable Object tailCall(LuaState x, Frame f, int a, int count) {
        if (!Interpreter.tailCall(x, f, a, count)) {
            return null;
        }
        if (f.open == Mark.YIELD) {
            f.open = LuaFunction.NONE;
            return Mark.YIELD;
        }
        return Mark.SWITCH;
    }

    /** The first result, or nil. */
    static Object one(Object results) {
        return results instanceof Object[] several ? several.length == 0 ? Nil.NIL : several[0] : results;
    }

    /** Returns from a frame; gives the results if the caller is Java, otherwise a mark. */
    static Object leave(LuaState x, Frame f, Object results) {
        return Interpreter.leave(x, f, results) ? results : Mark.SWITCH;
    }

    static Object leaveOpen(LuaState x, Frame f, int a, int count) {
        return leave(x, f, Interpreter.values(f, a, count));
    }

    /** Performs one step of a generic for loop on the frame's registers. */
    static boolean iterate(LuaState x, Frame f, int a, int variables) {
        return Interpreter.iterate(x, f.registers, a, variables);
    }

    static Object table(LuaState x, int elements, int nodes) {
        return new LuaTable(x.budget(), elements, nodes);
    }

    static Object closure(LuaState x, Frame f, int child) {
        return Interpreter.closure(x, f, Interpreter.proto(f).children()[child]);
    }
}
