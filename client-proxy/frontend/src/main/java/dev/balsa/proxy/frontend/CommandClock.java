package dev.balsa.proxy.frontend;

import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.resp.Args;

/**
 * Listener for the duration of commands that the frontend executes itself, which neither a group nor the administration
 * backend reports. Thread-safe; must be cheap.
 */
@FunctionalInterface
public interface CommandClock {
    /** Ignores all reports. */
    CommandClock NONE = (spec, clientId, args, nanos) -> {};

    /** @param args valid only during the call */
    void took(CommandSpec spec, long clientId, Args args, long nanos);
}
