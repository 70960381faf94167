package dev.balsa.proxy.route;

import io.netty.channel.EventLoop;

/**
 * The state of a client at the moment when it sent a request. {@link dev.balsa.proxy.backend.RequestContext} describes
 * the components.
 */
public record Sender(
        EventLoop loop,
        int database,
        int protocol,
        long clientId,
        long origin,
        boolean tracksKeys,
        boolean isNoTouch,
        long startedNanos) {
    /** Returns the sender of a request that the frontend makes itself, on behalf of a client or with ID 0. */
    public static Sender internal(EventLoop loop, int database, int protocol, long clientId) {
        return new Sender(loop, database, protocol, clientId, 0, false, false, 0);
    }
}
