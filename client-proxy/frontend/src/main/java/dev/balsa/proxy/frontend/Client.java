package dev.balsa.proxy.frontend;

import dev.balsa.proto.acl.User;
import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.resp.Args;
import org.jspecify.annotations.Nullable;

/** A client as other parts of its process see it. Called on its event loop, but for what any thread may. */
public interface Client {
    /** Unique within the process. Any thread. */
    default long id() {
        return peer().id();
    }

    /** Who is at the other end. Any thread. */
    ClientIdentity peer();

    /** What it has set up. Any thread may read it, as it happens to be. */
    Session session();

    /** What it shares with all clients of the process. */
    Frontend frontend();

    /** What it shares with those of its event loop. */
    LoopState loop();

    /** The way back to it. */
    Outbox outbox();

    /** A script that it runs reads what the request names; {@code args} are valid during the call. Any thread. */
    void readsByScript(CommandEntry entry, Args args);

    /** What it waits for in a blocking command, null if in none. Any thread. */
    @Nullable Waiting waiting();

    /** Its line in CLIENT LIST. Any thread. */
    String info();

    boolean closed();

    /** Whether nothing more is taken from it, and it gets no more than what it has asked for. Any thread. */
    boolean leaves();

    /** Has the connection go on with what waits, when this turn of the loop ends. */
    void markDirty();

    /** Nothing more is read; the connection closes when everything before is answered. */
    void closeWhenAnswered();

    /** Closes the connection. Any thread. */
    void kill();

    /**
     * The rules of its user have changed. Any thread.
     *
     * @param before as they were
     */
    void userChanged(User before);

    /** Closes the connection if that costs the client nothing, because the process is about to end. Any thread. */
    void takeLeave();
}
