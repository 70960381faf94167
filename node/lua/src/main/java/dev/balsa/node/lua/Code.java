package dev.balsa.node.lua;

/** The compiled form of a function. It has the same effect on a frame as {@link Dispatch#run}, but is faster. */
abstract class Code {
    /** Runs until the frame calls, returns or yields; the result is as for {@link Dispatch#run}. */
    abstract Object run(LuaState x, Frame f);
}
