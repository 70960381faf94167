package dev.balsa.proxy.route;

import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.backend.Request;

/** The receiver of a {@link Pending}'s outcome. Called on the request's event loop, exactly once per submission. */
public interface ReplySink {
    /** Discards all outcomes. */
    ReplySink DISCARD = new ReplySink() {
        @Override
        public void replied(Pending pending, byte[] bytes, int offset, int length) {}

        @Override
        public void refused(Pending pending, Request.Refusal refusal, Args args) {}

        @Override
        public void unknown(Pending pending, String reason) {}
    };

    /** Receives the reply. The bytes are valid only during the call. */
    void replied(Pending pending, byte[] bytes, int offset, int length);

    /** The value for {@link Request#readNanos}; called on the sink's event loop. */
    default long readNanos() {
        return 0;
    }

    /** True if {@link #part} may be called. */
    default boolean takesParts() {
        return false;
    }

    /** Receives a part of the reply other than the last. The bytes are valid only during the call. */
    default void part(Pending pending, byte[] bytes, int offset, int length, Request.Rest rest) {
        throw new UnsupportedOperationException("this sink does not accept multipart replies");
    }

    /** Called if the request was not executed. {@code args} are valid only during the call. */
    void refused(Pending pending, Request.Refusal refusal, Args args);

    /** Called if the request may or may not have been executed. */
    void unknown(Pending pending, String reason);
}
