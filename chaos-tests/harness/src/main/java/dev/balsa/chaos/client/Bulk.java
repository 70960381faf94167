package dev.balsa.chaos.client;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/** A value that is too large to hold as a string and is generated while it is sent. */
public interface Bulk {
    int length();

    /** Writes exactly {@link #length} bytes. */
    void writeTo(OutputStream out) throws IOException;

    /** Consumes a value as it arrives. */
    @FunctionalInterface
    interface ChunkConsumer {
        /** Reads exactly {@code length} bytes. */
        void take(InputStream in, int length) throws IOException;
    }
}
