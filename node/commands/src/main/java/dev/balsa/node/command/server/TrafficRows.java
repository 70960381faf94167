package dev.balsa.node.command.server;

import static dev.balsa.node.command.call.Row.container;
import static dev.balsa.node.command.call.Row.elsewhere;
import static dev.balsa.proto.command.CommandFlag.ADMIN;
import static dev.balsa.proto.command.CommandFlag.LOADING;
import static dev.balsa.proto.command.CommandFlag.NOSCRIPT;
import static dev.balsa.proto.command.CommandFlag.STALE;

import dev.balsa.node.command.call.Row;
import dev.balsa.proto.log.Feature;

/** The rows of COMMANDLOG and HOTKEYS, which the node serves. */
final class TrafficRows {
    static final Row COMMANDLOG = container("commandlog", -2)
            .of("server")
            .requires(Feature.SERVER_FEATURES)
            .doc("8.1.0", "depends on the subcommand", "Inspects the logs of slow and large commands.")
            .subs(
                    elsewhere("get", 4, ADMIN, LOADING, STALE)
                            .of("server")
                            .tips("request_policy:all_nodes", "nondeterministic_output")
                            .syntax("count:integer type")
                            .doc("8.1.0", "O(N), N = entries returned", "Returns entries of a command log."),
                    elsewhere("help", 2, LOADING, STALE).of("server").doc("8.1.0", "O(1)", "Lists the subcommands."),
                    elsewhere("len", 3, ADMIN, LOADING, STALE)
                            .of("server")
                            .tips("request_policy:all_nodes", "response_policy:agg_sum", "nondeterministic_output")
                            .syntax("type")
                            .doc("8.1.0", "O(1)", "Returns the number of entries in a command log."),
                    elsewhere("reset", 3, ADMIN, LOADING, STALE)
                            .of("server")
                            .tips("request_policy:all_nodes", "response_policy:all_succeeded")
                            .syntax("type")
                            .doc("8.1.0", "O(N), N = entries", "Clears a command log."));

    static final Row HOTKEYS = container("hotkeys", -2)
            .of("server")
            .requires(Feature.SERVER_FEATURES)
            .doc("8.6.0", "depends on the subcommand", "Finds the keys that take the most time or traffic.")
            .subs(
                    elsewhere("get", 2, ADMIN, NOSCRIPT)
                            .of("server")
                            .tips("nondeterministic_output", "request_policy:special", "response_policy:special")
                            .doc("8.6.0", "O(N), N = keys tracked", "Returns the results of a tracking session."),
                    elsewhere("help", 2, LOADING, STALE).of("server").doc("8.6.0", "O(1)", "Lists the subcommands."),
                    elsewhere("reset", 2, ADMIN, NOSCRIPT)
                            .of("server")
                            .tips("request_policy:special")
                            .doc("8.6.0", "O(1)", "Discards the results of a tracking session."),
                    elsewhere("start", -2, ADMIN, NOSCRIPT)
                            .of("server")
                            .tips("request_policy:special")
                            .syntax("metrics=(METRICS count:integer [CPU] [NET]) [COUNT k:integer]"
                                    + " [DURATION seconds:integer] [SAMPLE ratio:integer]"
                                    + " [slots=(SLOTS number:integer slot:integer...)]")
                            .doc("8.6.0", "O(1)", "Starts a tracking session."),
                    elsewhere("stop", 2, ADMIN, NOSCRIPT)
                            .of("server")
                            .tips("request_policy:special")
                            .doc("8.6.0", "O(1)", "Ends a tracking session."));

    private TrafficRows() {}
}
