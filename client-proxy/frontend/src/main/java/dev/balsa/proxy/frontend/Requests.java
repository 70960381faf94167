package dev.balsa.proxy.frontend;

import dev.balsa.proto.command.CommandEntry;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.route.Pending;
import dev.balsa.proxy.route.ReplySink;
import java.util.function.Consumer;

/** A client's requests, as those see it who answer them here or send them on. Called on the client's event loop. */
public interface Requests {
    /** Answers by itself. */
    void answer(CommandEntry entry, Consumer<RespWriter> write);

    /** A request that is answered later, before anything else is executed. */
    Pending alone(CommandEntry entry);

    /** Sends a request to a group. False: it has to wait for others of this connection. */
    boolean toGroup(CommandEntry entry, Args args, int group, int slot, ReplySink sink);

    /** Whether CLIENT PAUSE holds the command up; then the connection goes on by itself. */
    boolean pauses(CommandEntry entry);

    /** EXEC of what no group executes: answered later, before anything else is executed. */
    Pending exec(CommandEntry entry, ReplySink sink);

    /** Executes a command of a transaction that no group executes; its reply goes to {@code sink}. */
    void within(CommandEntry entry, Args args, ReplySink sink);

    /** Whether a command of a transaction is executed: what came before the transaction was answered. */
    boolean isWithin();

    /** Whether a transaction has memory for a command of so many bytes; else it is decoded again later. */
    boolean mayQueue(long bytes);

    /** No request may have more bytes. */
    long longestBytes();
}
