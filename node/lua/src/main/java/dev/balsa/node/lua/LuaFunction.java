package dev.balsa.node.lua;

/**
 * A callable value. A call returns a single value as itself, and none or several as an {@code Object[]}, which is not a
 * Lua value.
 */
public abstract class LuaFunction {
    /** No values. */
    public static final Object[] NONE = {};

    private long id;

    /** Calls the function, which takes ownership of the argument array. */
    public abstract Object call(LuaState x, Object[] args);

    /** The number that substitutes for an address; assigned on first use. */
    long id(LuaState x) {
        if (id == 0) {
            id = x.nextId();
        }
        return id;
    }

    /** Assigns a permanent number to an object that outlives a run. */
    void id(long fixed) {
        id = fixed;
    }
}
