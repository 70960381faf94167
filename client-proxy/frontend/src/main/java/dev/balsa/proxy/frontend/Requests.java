package dev.balsa.proxy.frontend;

import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.route.Pending;
import dev.balsa.proxy.route.ReplySink;
import java.util.function.Consumer;

/** The dispatch operations for components that answer or forward a client's requests. Called on its loop. */
public interface Requests {
    /** Replies locally and immediately. */
    void answer(CommandEntry entry, Consumer<RespWriter> write);

    /** Registers a request that is answered later. Nothing else is executed until then. */
    Pending alone(CommandEntry entry);

    /** Registers a request that is answered later, or immediately. The following requests do not wait for it. */
    Pending later(CommandEntry entry);

    /** Sends a request to a group. Returns false if it must wait for earlier requests of this connection. */
    boolean toGroup(CommandEntry entry, Args args, int group, int slot, ReplySink sink);

    /** Returns whether CLIENT PAUSE delays the command. If so, a retry is scheduled. */
    boolean pauses(CommandEntry entry);

    /** Registers an EXEC that is not executed by a group. Nothing else is executed until it is answered. */
    Pending exec(CommandEntry entry, ReplySink sink);

    /** Executes a transaction's command that no group executes; its reply goes to {@code sink}. */
    void within(CommandEntry entry, Args args, ReplySink sink);

    /** True while a command of a transaction executes. All requests before the transaction have been answered then. */
    boolean isWithin();

    /** Returns whether a transaction has memory for a command of this size. If not, it is decoded again later. */
    boolean mayQueue(long bytes);

    /** The maximum size of a request, in bytes. */
    long longestBytes();
}
