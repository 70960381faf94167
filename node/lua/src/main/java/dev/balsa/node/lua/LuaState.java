package dev.balsa.node.lua;

import dev.balsa.node.lua.syntax.Expr;
import dev.balsa.node.lua.value.Nil;
import dev.balsa.node.lua.value.Random48;
import java.util.ArrayList;
import java.util.List;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One run of a script: its globals, its remaining budget and its call stack. Used by one thread. A run is
 * deterministic: it depends only on the script, the environment and the values passed in here.
 */
public final class LuaState {
    /** The maximum nesting of calls from Java: library callbacks, metamethods and nested coroutines. */
    static final int JAVA_LEVELS_MAX = 200;
    /** The maximum number of functions that one run compiles; later runs compile the remaining hot functions. */
    private static final int COMPILATIONS_MAX = 64;

    private final Budget budget;
    private boolean legacyPower;
    private final LuaTable globals;
    private final @Nullable LuaTable stringMetatable;
    private final Random48 random;
    private final DoubleSupplier clockSeconds;
    private final int callDepth;
    private final boolean before72;
    private double secondsPerInstruction;
    private long hiddenInstructions;

    @Nullable
    Frame frame;

    int javaLevels;

    @Nullable
    Coroutine coroutine;
    /** The total call depth of the resumers of the running coroutine. */
    int depthBelow;

    private long ids;
    private final List<Object> kept = new ArrayList<>();
    private int compileAfter = CompileState.COMPILE_AFTER;
    private int compilationsLeft = COMPILATIONS_MAX;
    /** The current nesting of Lua functions on the Java stack. */
    int nested;

    /** {@code clockSeconds} supplies the result of os.clock. */
    public LuaState(Environment environment, Limits limits, long seed, DoubleSupplier clockSeconds) {
        this.budget = new Budget(limits);
        this.globals = environment.globals();
        this.stringMetatable = environment.stringMetatable();
        this.random = new Random48(seed);
        this.clockSeconds = clockSeconds;
        this.callDepth = limits.callDepth();
        this.ids = environment.lastId();
        this.before72 = environment.before72();
    }

    /**
     * The initial state of scripts: the globals and the string metatable.
     *
     * @param lastId the highest number assigned to an object of the environment
     * @param before72 true for log entries that predate the Redis 7.2 semantics: tables are then traversed in insertion
     *     order instead of C Lua's order
     */
    public record Environment(LuaTable globals, @Nullable LuaTable stringMetatable, long lastId, boolean before72) {}

    /** Prepares a table for a traversal of all its keys. */
    public LuaTable walked(LuaTable table) {
        if (!before72) {
            table.arrange(budget);
        }
        return table;
    }

    /** Creates a table with one field, cheaply enough for very many instances. */
    public LuaTable single(SharedNodes field) {
        if (!before72) {
            return new LuaTable(budget, field);
        }
        LuaTable table = new LuaTable(budget);
        table.set(budget, field.keys()[0], field.values()[0]);
        return table;
    }

    public Budget budget() {
        return budget;
    }

    /** Makes {@code 1 ^ math.huge} and the like NaN, as in the releases whose logs must replay unchanged. */
    public void useLegacyPower() {
        legacyPower = true;
    }

    public boolean hasLegacyPower() {
        return legacyPower;
    }

    public LuaTable globals() {
        return globals;
    }

    public @Nullable LuaTable stringMetatable() {
        return stringMetatable;
    }

    /** The number of instructions after which a function is compiled. */
    int compileAfter() {
        return compileAfter;
    }

    /** For tests; results must not depend on this setting. */
    void compileAfter(int instructions) {
        compileAfter = instructions;
        compilationsLeft = Integer.MAX_VALUE;
    }

    /** Takes one compilation from this run's allowance, if any is left. The budget does not count compilation time. */
    boolean mayCompile() {
        boolean may = compilationsLeft > 0;
        compilationsLeft -= may ? 1 : 0;
        return may;
    }

    /** The generator for math.random. */
    public Random48 random() {
        return random;
    }

    /** The result of os.clock. */
    public double clockSeconds() {
        return clockSeconds.getAsDouble() + (budget.used() - hiddenInstructions) * secondsPerInstruction;
    }

    /** Makes os.clock advance with the instructions, at about their real speed, so that every replica sees one time. */
    public void advanceClock() {
        secondsPerInstruction = 1e-8;
    }

    /** Excludes instructions that have been charged from os.clock. */
    public void hideFromClock(long instructions) {
        hiddenInstructions += instructions;
    }

    long nextId() {
        return ++ids;
    }

    /** Assigns the number that substitutes for the address of a function that outlives runs. */
    public static void fix(LuaFunction function, long id) {
        function.id(id);
    }

    /** Assigns the number that substitutes for the address of a table that outlives runs. */
    public static void fix(LuaTable table, long id) {
        table.id(id);
    }

    /** The number that substitutes for the address of an object. */
    public long idOf(Object value) {
        return switch (value) {
            case LuaTable table -> table.id(this);
            case LuaFunction function -> function.id(this);
            case Coroutine thread -> thread.id(this);
            default -> 0;
        };
    }

    /** Returns a library's per-run state under its own key, creating it on first use. */
    public Object kept(Object key, Supplier<Object> make) {
        for (int i = 0; i < kept.size(); i += 2) {
            if (kept.get(i).equals(key)) {
                return kept.get(i + 1);
            }
        }
        budget.allocate(64);
        Object made = make.get();
        kept.add(key);
        kept.add(made);
        return made;
    }

    /** Runs a chunk and returns its results. */
    public Object[] run(Chunk chunk, Object... args) {
        return call(Closure.of(chunk, globals), args);
    }

    /** Calls a function from Java. The callee sees a non-Lua level between itself and its callers. */
    public Object[] call(Object function, Object... args) {
        Frame before = frame;
        frame = new Frame(before, null, Frame.NO_REGISTERS);
        try {
            return several(invokeAny(function, args));
        } finally {
            frame = before;
        }
    }

    /** Pushes a frame for Java code that will call back into Lua. Pass the result to {@link #leave}. */
    public Object enterJava() {
        Frame before = frame;
        frame = new Frame(before, null, Frame.NO_REGISTERS);
        return before == null ? Nil.NIL : before;
    }

    /** Pops the frame that {@link #enterJava} pushed. */
    public void leave(Object entered) {
        frame = entered instanceof Frame before ? before : null;
    }

    /** Returns whether the running Java function was called by a statement, which discards its results. */
    public boolean discardsResults() {
        return frame != null && frame.discardsResults();
    }

    /** Results as an array. */
    public static Object[] several(Object results) {
        return results instanceof Object[] array ? array : new Object[] {results};
    }

    /** Calls any value; raises an error if it is not callable. */
    public Object invokeAny(Object function, Object... args) {
        if (function instanceof LuaFunction f) {
            return invoke(f, args);
        }
        LuaFunction handler = Metatables.callable(this, function);
        if (handler == null) {
            throw typeError("call", function, -1);
        }
        return invoke(handler, prepend(function, args));
    }

    static Object[] prepend(Object first, Object[] rest) {
        Object[] all = new Object[rest.length + 1];
        all[0] = first;
        System.arraycopy(rest, 0, all, 1, rest.length);
        return all;
    }

    /** Calls a function from Java without adding a stack level, as for metamethods. */
    Object invoke(LuaFunction function, Object... args) {
        budget.step(2);
        if (javaLevels >= JAVA_LEVELS_MAX) {
            throw runtimeError("C stack overflow");
        }
        javaLevels++;
        try {
            Object result = function.call(this, args);
            if (result == Mark.YIELD) {
                throw new LuaError("attempt to yield across metamethod/C-call boundary");
            }
            return result;
        } finally {
            javaLevels--;
        }
    }

    /** Runs a Lua function to completion. */
    Object enter(Closure function, Object[] args) {
        Frame before = frame;
        int nestedBefore = nested;
        Frame entered = push(function, args);
        entered.entry = true;
        try {
            return Interpreter.run(this, entered);
        } catch (LuaError e) {
            locate(e);
            throw e;
        } finally {
            frame = before;
            nested = nestedBefore;
        }
    }

    /** Records the error's position; an error of a Java function is attributed to its call site. */
    private void locate(LuaError error) {
        Frame at = frame != null && frame.function == null ? frame.caller : frame;
        if (at == null || at.function == null) {
            error.at("=[C]", -1);
        } else {
            error.at(at.function.proto.source(), at.line());
        }
    }

    /** Pushes a frame for a function and its arguments. */
    Frame push(Closure function, Object[] args) {
        Proto proto = function.proto;
        Object[] registers = new Object[proto.registers()];
        int given = Math.min(args.length, proto.parameters());
        System.arraycopy(args, 0, registers, 0, given);
        Frame made = pushFilled(function, registers, given);
        if (proto.variadic()) {
            int rest = args.length - given;
            made.varargs = rest == 0 ? LuaFunction.NONE : java.util.Arrays.copyOfRange(args, given, args.length);
            variadic(made);
        }
        return made;
    }

    /** Pushes a frame for a function whose first {@code given} parameters are already in the registers. */
    Frame pushFilled(Closure function, Object[] registers, int given) {
        Proto proto = function.proto;
        for (int i = given; i < proto.parameters(); i++) {
            registers[i] = Nil.NIL;
        }
        Frame made = new Frame(frame, function, registers);
        if (made.depth + depthBelow > callDepth) {
            throw runtimeError("stack overflow");
        }
        budget.step(proto.entryCost());
        frame = made;
        proto.compileState().grow(this, proto, proto.code().length / (2 * Op.SIZE));
        return made;
    }

    /** Gives a vararg function its legacy {@code arg} table, if it does not use {@code ...}. */
    void variadic(Frame made) {
        budget.allocate(made.varargs.length * 8L);
        Closure function = made.function;
        if (function == null || function.proto.line() == 0) {
            return;
        }
        Object arg = Nil.NIL;
        if (function.proto.needsArg()) {
            LuaTable table = new LuaTable(budget, made.varargs.length, 1);
            for (int i = 0; i < made.varargs.length; i++) {
                table.set(budget, i + 1, made.varargs[i]);
            }
            table.set(budget, "n", (double) made.varargs.length);
            arg = table;
        }
        made.registers[function.proto.parameters()] = arg;
    }

    /** The frame at a stack level, where 1 is the caller of the running Java function; null if there is none. */
    @Nullable
    Frame level(int level) {
        int left = level - 1;
        for (Frame f = frame; f != null; f = f.caller) {
            if (left == 0) {
                return f;
            }
            left -= 1 + f.tailCalls;
            if (left < 0) {
                return new Frame(null, null, Frame.NO_REGISTERS);
            }
        }
        return null;
    }

    /** The function at a stack level: null without such a level, nil for Java or a frame replaced by a tail call. */
    public @Nullable Object functionAt(int level) {
        Frame at = level(level);
        return at == null ? null : at.function == null ? Nil.NIL : at.function;
    }

    /** The position that error prepends to its message: {@code chunk:line: }, or an empty string. */
    public String where(int level) {
        Frame at = level(level);
        return at == null || at.function == null ? "" : at.function.proto.source() + ":" + at.line() + ": ";
    }

    /** A runtime error of the language, with the position if Lua code is running. */
    public LuaError runtimeError(String message) {
        Frame at = frame;
        return new LuaError(
                at == null || at.function == null
                        ? message
                        : at.function.proto.source() + ":" + at.line() + ": " + message);
    }

    /** An error of a Java function, with the position of its caller. */
    public LuaError error(String message) {
        return new LuaError(where(1) + message);
    }

    /** The error for an operation on a value of the wrong type. It includes the operand's name, if there is one. */
    LuaError typeError(String what, Object value, int operand) {
        Frame at = frame;
        Expr expr = null;
        if (at != null && at.function != null && operand >= 0) {
            expr = at.function.proto.operands()[at.pc / 2 + operand];
        }
        return typeError(what, value, expr);
    }

    private LuaError typeError(String what, Object value, @Nullable Expr expr) {
        String described = expr == null ? "" : expr.described();
        return runtimeError("attempt to " + what + described + (described.isEmpty() ? " a " : " (a ")
                + TypeNames.of(value) + " value" + (described.isEmpty() ? "" : ")"));
    }

    LuaError concatError(Object value, int part) {
        Frame at = frame;
        Expr whole =
                at == null || at.function == null ? null : at.function.proto.operands()[at.pc / 2];
        Expr expr = whole instanceof Expr.Concat concat ? concat.parts().get(part) : null;
        return typeError("concatenate", value, expr);
    }
}
