package dev.balsa.node.engine.module;

import dev.balsa.node.engine.value.SplitMix64;
import dev.balsa.node.engine.value.Xxh3;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.MemorySegment;

/** Hashes RDB fields in blocks of a fixed size, so that the result does not depend on how a string is cut. */
final class FieldDigest implements ModuleOutput {
    private static final int BLOCK_BYTES = 1024;

    private final MemorySegment block = MemorySegment.ofArray(new byte[BLOCK_BYTES]);
    private int used;
    private long state;

    private FieldDigest() {}

    static long of(ModuleView value) {
        FieldDigest digest = new FieldDigest();
        digest.writeUnsigned(value.type().name().hashCode());
        try {
            value.type().write(value, digest);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        digest.flush();
        return digest.state;
    }

    @Override
    public void writeUnsigned(long value) {
        flush();
        state = SplitMix64.mixed(state + 1) ^ value;
    }

    @Override
    public void writeDouble(double value) {
        writeUnsigned(Double.doubleToLongBits(value));
    }

    @Override
    public void beginString(long length) {
        writeUnsigned(length);
    }

    @Override
    public void append(MemorySegment from, long offset, int length) {
        for (int done = 0; done < length; ) {
            int count = Math.min(length - done, BLOCK_BYTES - used);
            MemorySegment.copy(from, offset + done, block, used, count);
            done += count;
            used += count;
            if (used == BLOCK_BYTES) {
                flush();
            }
        }
    }

    private void flush() {
        if (used > 0) {
            state = SplitMix64.mixed(state + 1) ^ Xxh3.hash(block, 0, used);
            used = 0;
        }
    }
}
