package dev.balsa.node.engine.module;

import java.io.IOException;
import java.nio.ByteBuffer;

/** Supplies the RDB fields of a module value. Each method throws if the next field is of another kind. */
public interface ModuleInput {
    long readUnsigned() throws IOException;

    /** Reads a field of the kind of doubles, without interpreting its 64 bits. */
    long readBits() throws IOException;

    default double readDouble() throws IOException {
        return Double.longBitsToDouble(readBits());
    }

    /** Returns a string, which is valid until the next read. */
    ByteBuffer readString() throws IOException;

    /** Reads a string that may be too long for the heap. */
    void readString(Parts parts) throws IOException;

    /** Receives a string in parts. */
    interface Parts {
        void begin(int length) throws IOException;

        void accept(int offset, ByteBuffer part);
    }

    /** Returns the exception for fields that are not a valid value. */
    IOException problem(String text);

    /** Reads a number that must lie between two bounds. */
    default long readUnsigned(String name, long least, long most) throws IOException {
        long value = readUnsigned();
        if (value < least || value > most) {
            throw problem("impossible " + name + ": " + Long.toUnsignedString(value));
        }
        return value;
    }
}
