package dev.balsa.node.lua;

import org.jspecify.annotations.Nullable;

/** A coroutine: its suspended frames and its status. */
public final class Coroutine {
    enum Status {
        SUSPENDED,
        RUNNING,
        NORMAL,
        DEAD
    }

    final @Nullable LuaFunction body;

    @Nullable
    Frame frame;

    @Nullable
    Coroutine resumer;

    boolean started;
    Status status = Status.SUSPENDED;
    /** The Java nesting level at which it was resumed. */
    int baseLevels;
    /** The values that it passed to yield. */
    Object[] yielded = LuaFunction.NONE;
    /** Bytes of frames that were charged for it. */
    long chargedBytes;

    private long id;

    Coroutine(@Nullable LuaFunction body) {
        this.body = body;
    }

    long id(LuaState x) {
        if (id == 0) {
            id = x.nextId();
        }
        return id;
    }
}
