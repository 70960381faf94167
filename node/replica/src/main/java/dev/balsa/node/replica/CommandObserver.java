package dev.balsa.node.replica;

import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.backend.Request;

/**
 * Hears of each command that a client had executed here: for SLOWLOG and INFO commandstats. Called on the group's loop;
 * must be cheap.
 */
@FunctionalInterface
public interface CommandObserver {
    /**
     * @param args valid during the call
     * @param nanos how long the command itself ran
     */
    void ran(Request request, Args args, long nanos);

    /**
     * As the other, of a command that has not waited for what other clients do.
     *
     * @param now the running clock
     * @param times know how the request came here
     */
    default void ran(Request request, Args args, long nanos, long now, GroupTimes times) {
        ran(request, args, nanos);
    }
}
