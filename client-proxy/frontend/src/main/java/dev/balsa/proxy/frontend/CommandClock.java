package dev.balsa.proxy.frontend;

import dev.balsa.proto.command.CommandSpec;
import dev.balsa.proto.resp.Args;

/**
 * Hears how long the commands took that the frontend carries out itself: no group and no administration tells of them.
 * Thread-safe; must be cheap.
 */
@FunctionalInterface
public interface CommandClock {
    /** Nobody wants to know. */
    CommandClock NONE = (spec, clientId, args, nanos) -> {};

    /** @param args valid during the call */
    void took(CommandSpec spec, long clientId, Args args, long nanos);
}
