package dev.balsa.proxy.frontend;

import dev.balsa.proto.acl.User;
import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.resp.Args;
import org.jspecify.annotations.Nullable;

/** A client as the rest of its process sees it. Methods run on its event loop unless marked "any thread". */
public interface Client {
    /** Unique within the cluster, with high probability. Any thread. */
    default long id() {
        return peer().id();
    }

    /** The identity of the peer. Any thread. */
    ClientIdentity peer();

    /** The connection's state. Any thread may read it but may see stale values. */
    Session session();

    /** The state shared by all clients of the process. */
    Frontend frontend();

    /** The state shared by the clients of its event loop. */
    LoopState loop();

    /** The output side of the connection. */
    Outbox outbox();

    /**
     * Called when a script of this client reads the keys of a request. {@code args} are valid only during the call. Any
     * thread.
     */
    void readsByScript(CommandEntry entry, Args args);

    /** The command in which the client is blocked, or null. Any thread. */
    @Nullable
    Waiting waiting();

    /** The number of keys that the client watches. Any thread may call this but may see a stale value. */
    int watchedKeys();

    /** Its line in CLIENT LIST. Any thread. */
    String info();

    boolean closed();

    /** True if the connection is closing: it processes no input and only sends outstanding replies. Any thread. */
    boolean leaves();

    /** Schedules the connection's pending work for the end of this event loop iteration. */
    void markDirty();

    /** Stops reading, and closes the connection once all earlier requests are answered. */
    void closeWhenAnswered();

    /** Closes the connection. Any thread. */
    void kill();

    /**
     * Called when the rules of the client's user have changed. Any thread.
     *
     * @param before the previous rules
     */
    void userChanged(User before);

    /** Closes the connection for a graceful shutdown, if the client loses nothing by it. Any thread. */
    void takeLeave();
}
