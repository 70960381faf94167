package dev.balsa.proxy.frontend;

import dev.balsa.proxy.backend.Request.Unblock;
import dev.balsa.proxy.route.Pending;
import dev.balsa.proxy.route.ReplySink;
import java.util.function.Consumer;

/**
 * The output side of a connection: replies in request order, interleaved with push messages. Methods must be called on
 * its event loop unless they allow any thread.
 */
public interface Outbox extends ReplySink {
    /**
     * Suspends execution until the given request, which is already registered, is answered. Within a transaction,
     * execution waits for EXEC instead.
     */
    void alone(Pending pending);

    /**
     * Unblocks the client if it is in a blocking command.
     *
     * @param callback receives true if this call, and nothing else, unblocked the client
     */
    void unblock(Unblock how, Consumer<Boolean> callback);

    /** The number of unanswered requests. */
    int unanswered();

    /** The position of the oldest unanswered request. Positions increase monotonically. */
    long firstPlace();

    /** The position of the newest request, answered or not. */
    long lastPlace();

    /** True if all unanswered requests are Pub/Sub commands, which do not wait for each other. */
    boolean onlyMessagesAwaited();

    /**
     * Sends a push message, such as a Pub/Sub message, after the replies that are complete or partially sent. It goes
     * out with this iteration's flush, or when the partial reply completes. {@code bytes} are copied. CLIENT REPLY OFF
     * does not suppress it.
     */
    void push(byte[] bytes, int offset, int length);

    /**
     * Like {@link #push}, but after the replies to all requests received so far, so that a command's own messages
     * follow its reply. A blocked client receives the message immediately.
     */
    void pushInTurn(byte[] bytes);

    /** Like {@link #push}, from any thread. The bytes must not be modified afterwards. */
    void pushFromAnyThread(byte[] bytes);

    /** Defers push messages until {@link #releasePushes}, so that a client's own message follows its reply. */
    void holdPushes();

    void releasePushes();

    /** Sends the buffered output immediately instead of at the end of the iteration. */
    void flush();
}
