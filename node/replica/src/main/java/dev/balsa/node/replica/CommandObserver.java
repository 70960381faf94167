package dev.balsa.node.replica;

import dev.balsa.proto.resp.Args;
import dev.balsa.proxy.backend.Request;
import dev.balsa.proxy.backend.Run;

/**
 * Listener for each client command executed on this replica, used for SLOWLOG and INFO commandstats. It is called on
 * the group's loop and must be cheap.
 */
@FunctionalInterface
public interface CommandObserver {
    /**
     * @param args valid only during the call
     * @param nanos the execution time of the command itself
     */
    void ran(Request request, Args args, long nanos);

    /**
     * Variant for a command that did not block.
     *
     * @param now the monotonic clock
     * @param times the source of the request's latency breakdown
     */
    default void ran(Request request, Args args, long nanos, long now, GroupTimes times) {
        ran(request, args, nanos);
    }

    /**
     * Records the first commands of a run, which were timed together. Returns false if one of them needs attention, for example
     * because it was slow; {@link #ran} must then be called for each.
     */
    default boolean tryRecord(Run run, int count, long nanosEach, long now) {
        return false;
    }

    /** Returns whether commands of at most these sizes must be reported to {@link #replied}. */
    default boolean observesTraffic(long requestBytes, long replyBytes) {
        return false;
    }

    /** Reports the size of a complete reply, in addition to {@link #ran}. */
    default void replied(Request request, Args args, long nanos, long replyBytes) {}
}
