package dev.balsa.node.engine;

import dev.balsa.node.engine.value.LargeValue;

/** A large value whose key is gone. Its heap nodes count in used memory until they are let go. */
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
            // A command has failed in the middle of changing it: the rest of its memory is lost until the next start.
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
