package dev.balsa.node.command.server;

import static dev.balsa.node.command.call.Row.elsewhere;
import static dev.balsa.node.command.call.Row.table;
import static dev.balsa.proto.command.CommandFlag.ADMIN;
import static dev.balsa.proto.command.CommandFlag.ALLOW_BUSY;
import static dev.balsa.proto.command.CommandFlag.LOADING;
import static dev.balsa.proto.command.CommandFlag.NOSCRIPT;
import static dev.balsa.proto.command.CommandFlag.NO_ASYNC_LOADING;
import static dev.balsa.proto.command.CommandFlag.NO_MULTI;
import static dev.balsa.proto.command.CommandFlag.SKIP_MONITOR;
import static dev.balsa.proto.command.CommandFlag.SKIP_SLOWLOG;
import static dev.balsa.proto.command.CommandFlag.STALE;

import dev.balsa.node.command.call.Command;
import dev.balsa.node.command.call.Row;
import java.util.List;

/** The commands that a Redis replica sends to a node. */
public final class PsyncCommands {
    public static final List<Command> TABLE = table(
            elsewhere("psync", -3, ADMIN, NOSCRIPT, NO_ASYNC_LOADING, NO_MULTI)
                    .of("server")
                    .syntax("replicationid offset:integer")
                    .doc(
                            "2.8.0",
                            "O(N), N = keys",
                            "Starts a full or partial resynchronization of a Redis replica, then streams all changes."),
            elsewhere("sync", 1, ADMIN, NOSCRIPT, NO_ASYNC_LOADING, NO_MULTI)
                    .of("server")
                    .doc(
                            "1.0.0",
                            "O(N), N = keys",
                            "Starts a full synchronization of a Redis replica, then streams all changes."),
            elsewhere("replconf", -1, ADMIN, NOSCRIPT, LOADING, STALE, ALLOW_BUSY)
                    .of("server")
                    .internal()
                    .doc("3.0.0", "O(1)", "Configures the replication stream of a Redis replica."));

    /** Used to obtain a consistent cut across all groups. */
    static final Row HOLD = elsewhere("hold", -3, ADMIN, NOSCRIPT, NO_MULTI)
            .of("server")
            .internal()
            .doc("7.2.0", "O(N), N = groups", "Briefly pauses writes in the groups that this node leads.");

    static final Row ARCHIVE = elsewhere("archive", -4, ADMIN, NOSCRIPT, NO_MULTI, SKIP_SLOWLOG, SKIP_MONITOR)
            .of("server")
            .internal()
            .doc("7.4.0", "O(N), N = bytes", "Serves the changes and the data of this node's replicas for backups.");

    static final Row FEEDS = elsewhere("feeds", -2, NOSCRIPT)
            .of("server")
            .syntax("[GROUPS]")
            .doc(
                    "7.2.0",
                    "O(N), N = groups",
                    "Returns the key of each change feed and the ID from which to read new changes.");

    private PsyncCommands() {}
}
