package dev.balsa.node.lua.library;

/** The Lua 5.1 libraries that have no access to the outside world. */
public final class StandardLibrary {
    private StandardLibrary() {}

    /** Globals with base, string, table, math, coroutine, and os.clock. */
    public static Library open() {
        return open(true);
    }

    private static Library open(boolean dumps) {
        Library g = Library.globals();
        BaseLibrary.open(g);
        StringLibrary.open(g.library("string"), dumps);
        TableLibrary.open(g.library("table"));
        MathLibrary.open(g.library("math"));
        CoroutineLibrary.open(g.library("coroutine"));
        g.library("os").function("clock", (x, _) -> x.clockSeconds());
        return g;
    }

    /**
     * As {@link #open()}, plus cjson, cmsgpack, struct and bit.
     *
     * @param dumps if false, string.dump rejects every function
     */
    public static Library openWithRedis(boolean dumps) {
        Library g = open(dumps);
        JsonLibrary.open(g.library("cjson"));
        MessagePackLibrary.open(g.library("cmsgpack"));
        StructLibrary.open(g.library("struct"));
        BitLibrary.open(g.library("bit"));
        return g;
    }
}
