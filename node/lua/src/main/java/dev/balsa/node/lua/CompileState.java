package dev.balsa.node.lua;

import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * The JIT state of a function: how much of it the interpreter has run, and its compiled form once that reaches the
 * threshold. Compilation affects only speed, because both forms behave identically. Owned by the thread that runs the
 * function.
 */
public final class CompileState {
    /** The number of interpreted instructions after which compilation pays off. */
    static final int COMPILE_AFTER = Integer.getInteger("balsa.lua.compile.after", 20_000);

    /** The number of deoptimizations after which no arithmetic is assumed to operate on numbers. */
    private static final int SURPRISES_MAX = 2;

    private static final int COMPILED_MAX = 8;
    private static final int NEVER = Integer.MIN_VALUE;

    private @Nullable Code code;
    private int ran;
    private int compiled;
    private int surprises;
    private boolean generic;
    private @Nullable Throwable failure;
    private final BitSet genericAt = new BitSet();

    @Nullable
    Code code() {
        return code;
    }

    /** Records that about this many instructions have run. Returns true if a compiled form exists. */
    boolean grow(LuaState x, Proto p, int instructions) {
        return code != null || (ran += instructions) >= x.compileAfter() && isCompiled(x, p);
    }

    private boolean isCompiled(LuaState x, Proto p) {
        if (!x.mayCompile()) {
            ran = 0;
            return false;
        }
        code = compiled < COMPILED_MAX ? Compiler.compile(p, this) : null;
        compiled++;
        if (code == null) {
            ran = NEVER;
        }
        return code != null;
    }

    /** True if the arithmetic at {@code pc} may produce a value of any type. */
    boolean isGeneric(int pc) {
        return generic || genericAt.get(pc / Op.SIZE);
    }

    /** Deoptimizes after arithmetic found a non-number: the interpreter continues, and recompilation adapts. */
    static Object surprised(LuaState x, Frame f) {
        CompileState compileState = Interpreter.proto(f).compileState();
        if (!compileState.isGeneric(f.pc)) {
            compileState.genericAt.set(f.pc / Op.SIZE);
            compileState.generic = ++compileState.surprises > SURPRISES_MAX;
            compileState.forget();
        }
        return Dispatch.run(x, f);
    }

    /** Deoptimizes because an interpreter frame holds a non-number where the compiled form expects a number. */
    static Object refused(LuaState x, Frame f) {
        CompileState compileState = Interpreter.proto(f).compileState();
        compileState.generic = true;
        compileState.forget();
        return Dispatch.run(x, f);
    }

    /** Records a compilation failure, which should never happen. */
    @Nullable
    Code failed(Throwable why) {
        failure = why;
        return null;
    }

    /** The cause of the compilation failure, or null. */
    @Nullable
    Throwable failure() {
        return failure;
    }

    private void forget() {
        code = null;
        ran = 0;
    }
}
