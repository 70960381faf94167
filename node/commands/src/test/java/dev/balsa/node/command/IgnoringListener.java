package dev.balsa.node.command;

import dev.balsa.node.engine.rdb.RdbListener;

/** Ignores everything in a file but its keys. */
final class IgnoringListener implements RdbListener {
    @Override
    public void field(String name, byte[] value) {}

    @Override
    public void moved(long bytes, long keys) {}
}
