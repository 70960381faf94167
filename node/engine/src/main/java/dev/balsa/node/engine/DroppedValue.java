package dev.balsa.node.engine;

import dev.balsa.node.engine.value.LargeValue;

/** A large value whose key was removed. Its heap nodes count as used memory until they are freed. */
final class DroppedValue implements Dropped {
    private final LargeValue value;
    private boolean broken;

    DroppedValue(LargeValue value) {
        this.value = value;
    }

    @Override
    public int free(int limit) {
        try {
            return value.free(limit);
        } catch (RuntimeException bug) {
            // A command failed while changing the value: its remaining memory leaks until the next restart.
            broken = true;
            return 1;
        }
    }

    @Override
    public boolean isEmpty() {
        return broken || value.isFreed();
    }

    @Override
    public long bytes() {
        return 0;
    }
}
