package dev.balsa.node.engine;

/** Keeps a large value unchanged for a reader until it is closed. Close it only once. Owned by the engine thread. */
@FunctionalInterface
public interface Held extends AutoCloseable {
    @Override
    void close();
}
