package dev.balsa.node.command.server;

import static dev.balsa.node.command.call.Row.elsewhere;
import static dev.balsa.proto.command.CommandFlag.ADMIN;
import static dev.balsa.proto.command.CommandFlag.ALLOW_BUSY;
import static dev.balsa.proto.command.CommandFlag.LOADING;
import static dev.balsa.proto.command.CommandFlag.NOSCRIPT;
import static dev.balsa.proto.command.CommandFlag.NO_MULTI;
import static dev.balsa.proto.command.CommandFlag.STALE;

import dev.balsa.node.command.call.Row;

/** Subcommands of BALSA for monitoring a cluster, from the console or directly. */
final class HistoryCommands {
    static final Row AT = elsewhere("at", -4, NOSCRIPT, NO_MULTI, LOADING, STALE)
            .of("server")
            .syntax("node:string command:string [arg:string...]")
            .doc("7.2.0", "depends on the command", "Runs a node-local command on one node or on all nodes.");

    static final Row BACKUP = elsewhere("backup", 2, ADMIN, NOSCRIPT)
            .of("server")
            .doc("7.2.0", "O(1)", "Starts a backup immediately. Must be sent to the node that writes the backups.");

    static final Row BACKUPS = elsewhere("backups", -2, NOSCRIPT, LOADING, STALE)
            .of("server")
            .syntax("[count:integer]")
            .doc("7.2.0", "O(N), N = backups", "Lists the backups that this node manages, newest first.");

    static final Row EVENTS = elsewhere("events", -2, NOSCRIPT, LOADING, STALE)
            .of("server")
            .syntax("[count:integer]")
            .doc("7.2.0", "O(N), N = events", "Returns this node's event log, newest first.");

    static final Row HEALTH = elsewhere("health", 2, NOSCRIPT, LOADING, STALE, ALLOW_BUSY)
            .of("server")
            .doc("7.4.0", "O(N), N = nodes", "Returns the health verdict of the cluster, with each problem's remedy.");
    static final Row HISTORY = elsewhere("history", -2, NOSCRIPT, LOADING, STALE)
            .of("server")
            .syntax("[seconds:integer]")
            .doc("7.2.0", "O(N), N = points", "Returns the metrics of the last hour, or of up to a day.");

    static final Row KEYS = elsewhere("keys", -2, NOSCRIPT, LOADING, STALE)
            .of("server")
            .syntax("[count:integer]")
            .doc("7.2.0", "O(N), N = prefixes", "Returns the memory usage by key prefix.");

    static final Row SLOW = elsewhere("slow", -2, NOSCRIPT, LOADING, STALE)
            .of("server")
            .syntax("[count:integer]")
            .doc("7.2.0", "O(N), N = requests", "Lists slow requests with their latency breakdown, newest first.");

    private HistoryCommands() {}
}
