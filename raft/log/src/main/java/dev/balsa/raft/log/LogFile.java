package dev.balsa.raft.log;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;

/** One open file, addressed by position. Reads may run concurrently with a write. */
interface LogFile extends Closeable {
    /** Fills the buffer, or reads up to the end of the file. */
    void read(ByteBuffer into, long position) throws IOException;

    /** Writes the whole buffer. After an exception, the buffer's position shows how much may have been written. */
    void write(ByteBuffer from, long position) throws IOException;

    /** Returns when all written data is on disk (fdatasync). */
    void force() throws IOException;

    long size() throws IOException;

    /** Extends the file to this length if it is shorter; the new bytes read as zeros. */
    void extend(long bytes) throws IOException;

    @Override
    void close() throws IOException;
}
