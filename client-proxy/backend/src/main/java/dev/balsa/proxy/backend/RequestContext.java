package dev.balsa.proxy.backend;

import dev.balsa.proto.command.CommandSpec;
import io.netty.channel.EventLoop;

/** The facts about a request that a backend needs. The defaults are those of a command that no client has sent. */
public interface RequestContext {
    CommandSpec spec();

    /** Returns the event loop that owns the request. */
    EventLoop loop();

    default int database() {
        return 0;
    }

    /** Returns the RESP version of the reply. */
    default int protocol() {
        return 2;
    }

    /** Returns the tracking id of a client that has set NOLOOP, or 0. */
    default long origin() {
        return 0;
    }

    /** Returns the id of the client connection, or 0. */
    default long clientId() {
        return 0;
    }

    /** Returns the client session under which the group records the reply, or 0. */
    default long sessionId() {
        return 0;
    }

    /** Returns the sequence number within the session. */
    default long number() {
        return 0;
    }

    /** True if a follower may serve the request: a read in a {@code READONLY} session, or under a lease. */
    default boolean followerMayServe() {
        return false;
    }

    /** True if an earlier write of the connection to this group may be in flight; a read must not overtake it. */
    default boolean followsWrite() {
        return false;
    }

    /** True if an earlier read of the connection to this group may be in flight. */
    default boolean followsRead() {
        return false;
    }

    /** True if any earlier request of the connection to this group may be in flight. */
    default boolean isPipelined() {
        return followsWrite() || followsRead();
    }

    /** Returns the term in which a quorum has confirmed the group's local leader after the request arrived, or 0. */
    default long confirmedTerm() {
        return 0;
    }

    /** True if the command concerns all groups, and its frontend knows of this one only. */
    default boolean assumesOneGroup() {
        return false;
    }

    /** True if the client has enabled CLIENT TRACKING. */
    default boolean tracksKeys() {
        return false;
    }

    /** True if the client has enabled CLIENT NO-TOUCH. */
    default boolean isNoTouch() {
        return false;
    }

    /** Returns a recent value of {@code System.nanoTime()}, which saves the backend a call, or 0. */
    default long readNanos() {
        return 0;
    }

    /** Returns the {@code System.nanoTime()} of the request's arrival, or 0. */
    default long startedNanos() {
        return 0;
    }

    /** Returns how long a deposed leader tries to learn the outcome before it reports it as unknown. */
    default long outcomeTimeoutMillis() {
        return 0;
    }
}
