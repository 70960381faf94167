package dev.balsa.node.lua.value;

/** Lua's nil, so that Java's null is never a value. */
public final class Nil {
    public static final Nil NIL = new Nil();

    private Nil() {}

    @Override
    public String toString() {
        return "nil";
    }
}
