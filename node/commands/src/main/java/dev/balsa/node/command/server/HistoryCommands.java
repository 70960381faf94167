package dev.balsa.node.command.server;

import static dev.balsa.node.command.call.Row.elsewhere;
import static dev.balsa.proto.command.CommandFlag.ADMIN;
import static dev.balsa.proto.command.CommandFlag.LOADING;
import static dev.balsa.proto.command.CommandFlag.NOSCRIPT;
import static dev.balsa.proto.command.CommandFlag.NO_MULTI;
import static dev.balsa.proto.command.CommandFlag.STALE;

import dev.balsa.node.command.call.Row;

/** Subcommands of BALSA for people who look at a cluster, with the console or without. */
final class HistoryCommands {
    static final Row AT = elsewhere("at", -4, NOSCRIPT, NO_MULTI, LOADING, STALE).of("server")
            .syntax("node:string command:string [arg:string...]")
            .doc("7.2.0", "that of the command", "Replies with what a node, or each, says of itself.");

    static final Row BACKUP = elsewhere("backup", 2, ADMIN, NOSCRIPT).of("server")
            .doc("7.2.0", "O(1)", "Has a backup begin at once, on the node that keeps them.");

    static final Row BACKUPS = elsewhere("backups", -2, NOSCRIPT, LOADING, STALE).of("server")
            .syntax("[count:integer]")
            .doc("7.2.0", "O(N), N = backups", "Lists the backups that this node keeps, the newest first.");

    static final Row EVENTS = elsewhere("events", -2, NOSCRIPT, LOADING, STALE).of("server")
            .syntax("[count:integer]")
            .doc("7.2.0", "O(N), N = events", "Lists what happened on this node, the newest first.");

    static final Row HISTORY = elsewhere("history", -2, NOSCRIPT, LOADING, STALE).of("server")
            .syntax("[seconds:integer]")
            .doc("7.2.0", "O(N), N = points", "Replies with figures of the last hour, or of up to a day.");

    static final Row KEYS = elsewhere("keys", -2, NOSCRIPT, LOADING, STALE).of("server")
            .syntax("[count:integer]")
            .doc("7.2.0", "O(N), N = prefixes", "Replies with the memory that keys take by how their names begin.");

    static final Row SLOW = elsewhere("slow", -2, NOSCRIPT, LOADING, STALE).of("server")
            .syntax("[count:integer]")
            .doc("7.2.0", "O(N), N = requests", "Lists slow requests and where their time went, the newest first.");

    private HistoryCommands() {}
}
