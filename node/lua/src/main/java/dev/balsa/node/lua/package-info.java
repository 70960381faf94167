/**
 * A Lua 5.1 implementation that is deterministic, always terminates, and can access only what it is given.
 *
 * <p><b>From source to instructions.</b> {@link dev.balsa.node.lua.parse.Lexer} and
 * {@link dev.balsa.node.lua.parse.Parser} build a syntax tree ({@link dev.balsa.node.lua.syntax.Expr},
 * {@link dev.balsa.node.lua.syntax.Statement}). {@link dev.balsa.node.lua.parse.Generator} turns each function into a
 * {@link dev.balsa.node.lua.Proto}: instructions ({@link dev.balsa.node.lua.Op}) for a register machine.
 *
 * <p><b>The interpreter</b> ({@link dev.balsa.node.lua.Interpreter}, {@link dev.balsa.node.lua.Dispatch}) keeps the
 * whole state of a call in a heap-allocated {@link dev.balsa.node.lua.Frame}. Deep recursion therefore does not use the
 * Java stack, and a coroutine is a suspended frame.
 *
 * <p><b>Compiled code.</b> A function that has run enough instructions ({@link dev.balsa.node.lua.CompileState}) is
 * compiled to a Java class with one method, {@link dev.balsa.node.lua.Code#run}, which has the same effect on a frame
 * as {@code Dispatch.run}:
 *
 * <pre>
 * Proto ── Liveness      the registers that will still be read
 *   │      NumberTypes   the registers known to hold numbers
 *   ▼
 * Translator ── Emitter  a register is a JVM local variable: a double or an Object
 *   │           Calling  calls, returns
 *   │           Exits    the exits to the interpreter
 *   ▼
 * Compiler               a hidden class, unloaded with its Proto
 * </pre>
 *
 * <p>The frame is stale while compiled code runs. The code reads the frame's registers on entry, at the start of a
 * function or at the end of a loop iteration (on-stack replacement), and writes them back if it exits early. Either
 * form can continue a frame of the other, so rare cases are left to the interpreter: a coroutine that yields, recursion
 * too deep for the Java stack, arithmetic on non-numbers, and functions too long for the JIT compiler.
 *
 * <p>Arithmetic is speculated to produce numbers, which makes most loop variables doubles. If an operand has another
 * type, the interpreter executes the instruction, and the function is recompiled without that assumption.
 *
 * <p><b>Determinism.</b> Replicas may compile a function at different times. That is not observable, because both forms
 * call the same methods for everything that can fail, allocate or be charged, at the same instructions and in the same
 * order, and record the current instruction first. Budgets, messages and line numbers are therefore identical.
 */
@NullMarked
package dev.balsa.node.lua;

import org.jspecify.annotations.NullMarked;
