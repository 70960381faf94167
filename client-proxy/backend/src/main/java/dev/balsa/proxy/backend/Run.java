package dev.balsa.proxy.backend;

import dev.balsa.proto.command.CommandEntry;

/**
 * Consecutive {@linkplain CommandEntry#isPlain plain} commands of one connection for one group. They are admitted
 * together, but each has its own request and outcome. All requests must be completed on their event loop.
 */
public interface Run {
    /** Returns the number of commands. */
    int size();

    /** Returns the length of all commands in bytes. */
    int bytes();

    /** Returns true if the commands must keep their order with writes, and false for reads that follow no write. */
    boolean isOrdered();

    /** Returns the request of a command, which {@linkplain Request#keepsArgs keeps its arguments}. */
    Request request(int i);

    /** Called by the backend that takes the run, before it completes any request. */
    void accept();
}
