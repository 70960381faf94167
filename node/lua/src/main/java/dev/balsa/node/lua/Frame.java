package dev.balsa.node.lua;

import dev.balsa.node.lua.syntax.Expr;
import org.jspecify.annotations.Nullable;

/** The activation of a Lua function or, if the function is null, of a Java function that calls back into Lua. */
final class Frame {
    static final Object[] NO_REGISTERS = {};
    private static final int BYTES = 80;

    final @Nullable Frame caller;
    final @Nullable Closure function;
    final Object[] registers;
    final int depth;
    /** The size of this frame and its callers. */
    final long bytes;
    /** The instruction that is executing or has made a call. */
    int pc;
    /** The values of {@code ...}. */
    Object[] varargs = LuaFunction.NONE;
    /** The results of an open call: one value, or an array of values. */
    Object open = LuaFunction.NONE;
    /** True if the caller is Java code. */
    boolean entry;
    /** The number of frames that tail calls have replaced. */
    int tailCalls;

    Frame(@Nullable Frame caller, @Nullable Closure function, Object[] registers) {
        this.caller = caller;
        this.function = function;
        this.registers = registers;
        this.depth = caller == null ? 1 : caller.depth + 1;
        this.bytes = (caller == null ? 0 : caller.bytes) + BYTES + 4L * registers.length;
    }

    /** The current line, or -1 for a Java function. */
    int line() {
        return function == null ? -1 : function.proto.lineAt(pc);
    }

    /** Returns whether the current instruction is a call whose results are discarded. */
    boolean discardsResults() {
        return function != null
                && function.proto.code()[pc] == Op.CALL
                && function.proto.code()[pc + 3] == 0;
    }

    /** The expression that the current instruction calls, or null. */
    @Nullable
    Expr called() {
        if (function == null) {
            return null;
        }
        int op = function.proto.code()[pc];
        return op == Op.CALL || op == Op.TAIL_CALL ? function.proto.operands()[pc / 2] : null;
    }
}
