package dev.balsa.proxy.route;

import dev.balsa.proxy.backend.Request;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The part of a reply that has arrived before its turn. Owned by the request's event loop. */
public final class KeptReply {
    private static final byte[] EMPTY = {};

    private byte[] bytes = EMPTY;
    private int length;
    private Request.@Nullable Rest rest;

    public void append(byte[] part, int offset, int size) {
        if (bytes.length - length < size) {
            bytes = Arrays.copyOf(bytes, Math.max(Math.addExact(length, size), bytes.length * 2));
        }
        System.arraycopy(part, offset, bytes, length, size);
        length += size;
    }

    public byte[] bytes() {
        return bytes;
    }

    public int length() {
        return length;
    }

    /** Discards the bytes after they were sent. */
    public void clear() {
        length = 0;
    }

    /** Returns the handle for the next part of a streamed reply, or null if that part has been requested. */
    public Request.@Nullable Rest rest() {
        return rest;
    }

    public void rest(Request.@Nullable Rest next) {
        rest = next;
    }
}
