package dev.balsa.node.command.call;

import dev.balsa.node.engine.Held;
import dev.balsa.proto.resp.RespWriter;

/**
 * The remainder of a reply that is too long for one event loop iteration: elements of a large value as of the time the
 * command ran. Owned by the group's engine thread.
 *
 * @param elements the elements not yet written
 * @param value held unchanged until {@link #close}
 */
public record SlicedReply(Slices elements, Held value) implements AutoCloseable {
    /** An ordered iterator over the elements of a value, positioned after those already written. */
    @FunctionalInterface
    public interface Slices {
        /**
         * Writes further elements until about {@code bytes} are written; returns false if they were the last.
         *
         * @param bytes the target size; reading the elements costs about as much again
         */
        boolean next(RespWriter reply, int bytes);
    }

    /** Writes the next slice; returns false if it was the last. */
    public boolean next(RespWriter reply) {
        return elements.next(reply, Call.SLICE_BYTES);
    }

    /** Releases the value, which may then be modified in place again. */
    @Override
    public void close() {
        value.close();
    }
}
