package dev.balsa.chaos.client;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/** A value too large to be held as text: it is made while it is sent. */
public interface Bulk {
    int length();

    /** Writes exactly {@link #length} bytes. */
    void writeTo(OutputStream out) throws IOException;

    /** Takes a value while it comes. */
    @FunctionalInterface
    interface ChunkConsumer {
        /** Reads exactly so many bytes. */
        void take(InputStream in, int length) throws IOException;
    }
}
