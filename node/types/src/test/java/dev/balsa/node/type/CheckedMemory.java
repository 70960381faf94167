package dev.balsa.node.type;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.engine.memory.Slabs;
import dev.balsa.node.engine.value.ValueSpace;

/** Memory that detects invalid accesses, for the model test of a structure. */
public final class CheckedMemory implements AutoCloseable {
    private final Slabs slabs = new Slabs(256 << 20, true);
    private final ValueSpace space = new ValueSpace(slabs, slabs::free);

    public ValueSpace space() {
        return space;
    }

    /** Returns the bytes that are allocated outside the heap. */
    public long usedBytes() {
        return slabs.usedBytes();
    }

    public void assertNothingHasLeaked() {
        assertThat(slabs.usedBytes()).as("bytes outside the heap").isZero();
        assertThat(space.heapBytes()).as("bytes on the heap").isZero();
    }

    @Override
    public void close() {
        slabs.close();
    }
}
