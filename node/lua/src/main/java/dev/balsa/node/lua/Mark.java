package dev.balsa.node.lua;

/** A control signal that running a frame returns instead of results. It is not a Lua value. */
enum Mark {
    /** A different frame is on top of the stack. */
    SWITCH,
    /** The coroutine has yielded. */
    YIELD
}
