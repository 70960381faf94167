package dev.balsa.proxy.backend;

import dev.balsa.proto.command.CommandEntry;
import org.jspecify.annotations.Nullable;

/**
 * Consecutive {@linkplain CommandEntry#isPlain plain} commands of one connection for one group. They are admitted
 * together, but each has its own request and outcome. All requests must be completed on their event loop.
 */
public interface Run {
    /** Longer runs would save little more, and their keys would not all stay in the CPU cache. */
    int SIZE_MAX = 64;

    /** Returns the number of commands. */
    int size();

    /** Returns the number of commands that are writes. */
    int writes();

    /** Returns all commands as RESP arrays. The bytes never change. */
    byte[] bytes();

    /** Returns true if the commands must keep their order with writes, and false for reads that follow no write. */
    boolean isOrdered();

    /** Returns the request of a command, which {@linkplain Request#isInRun keeps its arguments}. */
    Request request(int i);

    /** Copies all requests into an array, which is faster than storing them one by one. */
    void copyRequests(@Nullable Request[] to, int at);

    /** Called by the backend that takes the run, before it completes any request. */
    void accept();

    /**
     * Completes the requests from {@code first} on with {@code count} adjacent replies, none of which is an error.
     * Returns false if they must be completed one by one instead.
     */
    boolean tryReply(int first, int count, byte[] replies, int offset, int length);
}
