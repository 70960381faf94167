package dev.balsa.node.lua;

/** A compiled script. It holds no run state, so it may be cached and run any number of times. */
public final class Chunk {
    private final Proto main;

    public Chunk(Proto main) {
        this.main = main;
    }

    Proto main() {
        return main;
    }
}
