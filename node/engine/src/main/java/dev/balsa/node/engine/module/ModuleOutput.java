package dev.balsa.node.engine.module;

import java.io.IOException;
import java.lang.foreign.MemorySegment;

/** Receives the RDB fields of a module value. */
public interface ModuleOutput {
    void writeUnsigned(long value) throws IOException;

    void writeDouble(double value) throws IOException;

    /** Begins a string. Calls of {@link #append} must supply exactly {@code length} bytes. */
    void beginString(long length) throws IOException;

    void append(MemorySegment from, long offset, int length) throws IOException;

    default void writeString(byte[] bytes, int length) throws IOException {
        beginString(length);
        append(MemorySegment.ofArray(bytes), 0, length);
    }
}
