package dev.balsa.proxy.frontend;

import dev.balsa.proxy.backend.Request.Unblock;
import dev.balsa.proxy.route.Pending;
import dev.balsa.proxy.route.ReplySink;
import java.util.function.Consumer;

/**
 * What goes back to a client: replies in the order of the requests, and between them what nobody asked for. Called on
 * its event loop, but for what any thread may.
 */
public interface Outbox extends ReplySink {
    /**
     * From now on nothing else is executed until a request that is awaited already is answered. Within a transaction it
     * is EXEC that is awaited.
     */
    void alone(Pending pending);

    /**
     * Ends the waiting of a blocking command, if there is one.
     *
     * @param heard told whether that, and nothing else, ended it
     */
    void unblock(Unblock how, Consumer<Boolean> heard);

    /** Requests without a reply. */
    int unanswered();

    /** Where the oldest request without a reply stands; places count up for ever. */
    long firstPlace();

    /** Where the newest request stands, answered or not. */
    long lastPlace();

    /** Whether all that is unanswered are messages to channels, which do not wait for each other. */
    boolean onlyMessagesAwaited();

    /**
     * Sends something that is no reply, such as a message of a channel: after the replies that are complete or have
     * begun, with this turn's flush or when the reply that has begun is complete. {@code bytes} are copied. CLIENT
     * REPLY OFF does not hold it back.
     */
    void push(byte[] bytes, int offset, int length);

    /**
     * As {@link #push}, after the replies to all that the client has asked for by now: a command's own messages come
     * after its reply. Who waits for other clients gets them at once.
     */
    void pushInTurn(byte[] bytes);

    /** As {@link #push}, from any thread; the bytes must not change any more. */
    void pushFromAnyThread(byte[] bytes);

    /** What is pushed from now on waits for {@link #releasePushes}: a client's own message comes after its reply. */
    void holdPushes();

    void releasePushes();

    /** What was given to it leaves now, not at the end of the turn. */
    void flush();
}
