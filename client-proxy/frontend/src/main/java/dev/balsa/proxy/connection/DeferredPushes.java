package dev.balsa.proxy.connection;

import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.flow.OutputBuffer;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/** The push messages that must follow a reply which has not been sent yet. Owned by the connection's event loop. */
final class DeferredPushes {
    private final OutputBuffer output;
    private final ArrayDeque<Message> inTurn = new ArrayDeque<>(1);
    private @Nullable RespWriter held;

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Message(long place, byte[] bytes) {}

    DeferredPushes(OutputBuffer output) {
        this.output = output;
    }

    /** Defers a message until the request at a position has been answered. */
    void add(long place, byte[] bytes) {
        output.waiting(bytes.length);
        inTurn.add(new Message(place, bytes));
    }

    /** Returns whether any message waits for a position. */
    boolean hasAny() {
        return !inTurn.isEmpty();
    }

    /** Removes and returns the first message that waits for a position before {@code place}, or returns null. */
    byte @Nullable [] pollBefore(long place) {
        if (inTurn.isEmpty() || inTurn.getFirst().place >= place) {
            return null;
        }
        byte[] bytes = inTurn.removeFirst().bytes;
        output.waiting(-bytes.length);
        return bytes;
    }

    /** Makes {@link #tryHold} take all messages until {@link #release}. */
    void hold() {
        held = held == null ? new RespWriter(0) : held;
    }

    boolean tryHold(byte[] bytes, int offset, int length) {
        if (held != null) {
            held.raw(bytes, offset, length);
        }
        return held != null;
    }

    /** Returns the messages that were held, or null if there are none. */
    @Nullable
    RespWriter release() {
        RespWriter messages = held;
        held = null;
        return messages == null || messages.length() == 0 ? null : messages;
    }
}
