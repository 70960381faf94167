package dev.balsa.node.lua;

/** A function that is written in Java. */
public final class Builtin extends LuaFunction {
    /** The implementation of the function. */
    @FunctionalInterface
    public interface Body {
        /** Returns one value, or an {@code Object[]} for none or several. */
        Object call(LuaState x, Object[] args);
    }

    private final String name;
    private final Body body;
    private final Steps steps;

    /** Identifies the iterator functions that loops can inline. */
    enum Steps {
        NONE,
        NEXT,
        INDEX
    }

    /** {@code name} appears in argument errors. */
    public Builtin(String name, Body body) {
        this.name = name;
        this.body = body;
        this.steps = Steps.NONE;
    }

    private Builtin(String name, Steps steps, Body body) {
        this.name = name;
        this.body = body;
        this.steps = steps;
    }

    /** Creates the function next. Loops over it traverse the table directly. */
    public static Builtin next(Body body) {
        return new Builtin("next", Steps.NEXT, body);
    }

    /** Creates the iterator function of ipairs. Loops over it traverse the table directly. */
    public static Builtin ipairsStep(Body body) {
        return new Builtin("ipairs", Steps.INDEX, body);
    }

    Steps steps() {
        return steps;
    }

    public String name() {
        return name;
    }

    @Override
    public Object call(LuaState x, Object[] args) {
        return body.call(x, args);
    }
}
