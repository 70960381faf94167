package dev.balsa.node.engine.value;

import java.lang.foreign.MemorySegment;

/** Counts the bytes of the blobs that one value has in a {@link ValueSpace}. Owned by one thread. */
final class CountingSpace implements BlobSpace {
    private final ValueSpace space;
    long bytes;

    CountingSpace(ValueSpace space) {
        this.space = space;
    }

    @Override
    public MemorySegment memory() {
        return space.memory();
    }

    @Override
    public long allocate(long size) {
        long ref = space.allocate(size);
        bytes += space.capacity(ref);
        return ref;
    }

    @Override
    public long capacity(long ref) {
        return space.capacity(ref);
    }

    @Override
    public void free(long ref) {
        bytes -= space.capacity(ref);
        space.free(ref);
    }

    @Override
    public boolean changeable(long ref) {
        return space.changeable(ref);
    }

    @Override
    public boolean isEditable(long ref) {
        return space.isEditable(ref);
    }

    @Override
    public void editing(long ref, long offset, int length) {
        space.editing(ref, offset, length);
    }
}
