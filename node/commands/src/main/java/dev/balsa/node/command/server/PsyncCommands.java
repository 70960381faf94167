package dev.balsa.node.command.server;

import static dev.balsa.node.command.call.Row.elsewhere;
import static dev.balsa.node.command.call.Row.table;
import static dev.balsa.proto.command.CommandFlag.ADMIN;
import static dev.balsa.proto.command.CommandFlag.ALLOW_BUSY;
import static dev.balsa.proto.command.CommandFlag.LOADING;
import static dev.balsa.proto.command.CommandFlag.NOSCRIPT;
import static dev.balsa.proto.command.CommandFlag.NO_ASYNC_LOADING;
import static dev.balsa.proto.command.CommandFlag.NO_MULTI;
import static dev.balsa.proto.command.CommandFlag.STALE;

import dev.balsa.node.command.call.Command;
import dev.balsa.node.command.call.Row;
import java.util.List;

/** What a redis-server says that follows a node. */
public final class PsyncCommands {
    public static final List<Command> TABLE = table(
            elsewhere("psync", -3, ADMIN, NOSCRIPT, NO_ASYNC_LOADING, NO_MULTI).of("server")
                    .syntax("replicationid offset:integer")
                    .doc("2.8.0", "O(N), N = keys", "Sends a copy of all data, or what was missed, then each change."),
            elsewhere("sync", 1, ADMIN, NOSCRIPT, NO_ASYNC_LOADING, NO_MULTI).of("server")
                    .doc("1.0.0", "O(N), N = keys", "Sends a copy of all data, and then each change."),
            elsewhere("replconf", -1, ADMIN, NOSCRIPT, LOADING, STALE, ALLOW_BUSY).of("server").internal()
                    .doc("3.0.0", "O(1)", "Hears what a server that is about to follow says of itself."));

    /** For a moment that all groups have in common. */
    static final Row HOLD = elsewhere("hold", -3, ADMIN, NOSCRIPT, NO_MULTI).of("server").internal()
            .doc("7.2.0", "O(N), N = groups", "Holds up writes of the groups led here for some milliseconds.");

    static final Row FEEDS = elsewhere("feeds", 2, NOSCRIPT).of("server")
            .doc("7.2.0", "O(N), N = groups", "Names the streams of changes, with the id where each goes on.");

    private PsyncCommands() {}
}
