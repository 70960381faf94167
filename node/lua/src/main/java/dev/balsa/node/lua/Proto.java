package dev.balsa.node.lua;

import dev.balsa.node.lua.syntax.Expr;
import org.jspecify.annotations.Nullable;

/**
 * A function prototype: the compiled function that all its closures share.
 *
 * @param code four words per instruction: {@link Op}, a, b, c
 * @param captures for each upvalue, the register of the enclosing function, or the complement (~) of its upvalue index
 * @param operands for each instruction, the expressions of its two operands, for error messages
 * @param compileState the function's execution count and JVM-compiled form
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record Proto(
        String source,
        int line,
        int parameters,
        boolean variadic,
        boolean needsArg,
        int registers,
        int[] code,
        Object[] constants,
        Proto[] children,
        int[] captures,
        int[] lines,
        @Nullable Expr[] operands,
        CompileState compileState) {
    private static final int CALL_COST = 8;

    int lineAt(int pc) {
        return lines[pc >> 2];
    }

    /** The cost of a call in instructions: creating a frame takes as long as that many loop instructions. */
    int entryCost() {
        return CALL_COST + (code.length >> 5);
    }
}
