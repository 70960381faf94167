package dev.balsa.node.command.server;

import static dev.balsa.node.command.call.Row.container;
import static dev.balsa.node.command.call.Row.elsewhere;
import static dev.balsa.node.command.call.Row.table;
import static dev.balsa.proto.command.CommandFlag.ADMIN;
import static dev.balsa.proto.command.CommandFlag.ALLOW_BUSY;
import static dev.balsa.proto.command.CommandFlag.FAST;
import static dev.balsa.proto.command.CommandFlag.LOADING;
import static dev.balsa.proto.command.CommandFlag.NOSCRIPT;
import static dev.balsa.proto.command.CommandFlag.NO_AUTH;
import static dev.balsa.proto.command.CommandFlag.STALE;

import dev.balsa.node.command.call.Command;
import java.util.List;

/** The rows of the connection commands, which the frontend serves. */
public final class ConnectionCommands {
    /** The filters that Valkey adds to both CLIENT KILL and CLIENT LIST. */
    private static final String FILTERS = "[NAME name] [IDLE idle:integer] [FLAGS flags] [LIB-NAME lib-name]"
            + " [LIB-VER lib-ver] [DB db:integer] [CAPA capa] [IP ip] [NOT-ID not-id:integer] [NOT-TYPE not-type]"
            + " [NOT-USER not-username] [NOT-ADDR not-addr] [NOT-LADDR not-laddr] [NOT-NAME not-name]"
            + " [NOT-FLAGS not-flags] [NOT-LIB-NAME not-lib-name] [NOT-LIB-VER not-lib-ver] [NOT-DB not-db:integer]"
            + " [NOT-CAPA not-capa] [NOT-IP not-ip]";

    public static final List<Command> TABLE = table(
            elsewhere("ping", -1, FAST)
                    .of("connection")
                    .tips("request_policy:all_shards", "response_policy:all_succeeded")
                    .syntax("[message]")
                    .doc("1.0.0", "O(1)", "Returns PONG or the given message."),
            elsewhere("echo", 2, LOADING, STALE, FAST)
                    .of("connection")
                    .syntax("message")
                    .doc("1.0.0", "O(1)", "Returns the given message."),
            elsewhere("hello", -1, NOSCRIPT, LOADING, STALE, FAST, NO_AUTH, ALLOW_BUSY)
                    .of("connection")
                    .syntax("[arguments=(protover:integer [AUTH username_password=(username password)] [SETNAME "
                            + "clientname])]")
                    .doc("6.0.0", "O(1)", "Selects the protocol version and optionally authenticates the connection."),
            elsewhere("auth", -2, NOSCRIPT, LOADING, STALE, FAST, NO_AUTH, ALLOW_BUSY)
                    .of("connection")
                    .syntax("[username^6.0.0] password")
                    .doc("1.0.0", "O(N), N = passwords of the user", "Authenticates the connection."),
            elsewhere("select", 2, LOADING, STALE, FAST)
                    .of("connection")
                    .syntax("index:integer")
                    .doc("1.0.0", "O(1)", "Selects the database of the connection."),
            elsewhere("reset", 1, NOSCRIPT, LOADING, STALE, FAST, NO_AUTH, ALLOW_BUSY)
                    .of("connection")
                    .doc("6.2.0", "O(1)", "Resets the connection to its initial state."),
            elsewhere("quit", -1, NOSCRIPT, LOADING, STALE, FAST, NO_AUTH, ALLOW_BUSY)
                    .of("connection")
                    .doc("1.0.0", "O(1)", "Closes the connection."),
            elsewhere("monitor", 1, ADMIN, NOSCRIPT, LOADING, STALE)
                    .group("server")
                    .doc("1.0.0", "O(1)", "Streams every command that clients of this process execute."),
            container("client", -2)
                    .group("connection")
                    .doc("2.4.0", "depends on the subcommand", "Inspects and manages client connections.")
                    .subs(
                            elsewhere("caching", 3, NOSCRIPT, LOADING, STALE)
                                    .of("connection")
                                    .syntax("mode=(YES | NO)")
                                    .doc("6.0.0", "O(1)", "Sets whether the keys of the next command are tracked."),
                            elsewhere("getname", 2, NOSCRIPT, LOADING, STALE)
                                    .of("connection")
                                    .doc("2.6.9", "O(1)", "Returns the name of the connection."),
                            elsewhere("getredir", 2, NOSCRIPT, LOADING, STALE)
                                    .of("connection")
                                    .doc(
                                            "6.0.0",
                                            "O(1)",
                                            "Returns the ID of the client to which invalidations are redirected."),
                            elsewhere("help", 2, LOADING, STALE)
                                    .of("connection")
                                    .doc("5.0.0", "O(1)", "Lists the subcommands."),
                            elsewhere("id", 2, NOSCRIPT, LOADING, STALE)
                                    .of("connection")
                                    .doc("5.0.0", "O(1)", "Returns the ID of the connection."),
                            elsewhere("info", 2, NOSCRIPT, LOADING, STALE)
                                    .of("connection")
                                    .tips("nondeterministic_output")
                                    .doc("6.2.0", "O(1)", "Returns information about the connection."),
                            elsewhere("kill", -3, ADMIN, NOSCRIPT, LOADING, STALE)
                                    .of("connection")
                                    .syntax("filter=(ip:port | new-format=([ID client-id:integer^2.8.12] | [TYPE"
                                            + " normal_master_slave_pubsub=(NORMAL | MASTER^3.2.0 | SLAVE |"
                                            + " REPLICA^5.0.0 | PUBSUB)^2.8.12] | [USER username] | [ADDR ip:port]"
                                            + " | [LADDR ip:port^6.2.0] | [SKIPME skipme=(YES | NO)] | [MAXAGE"
                                            + " maxage:integer^7.4.0] | "
                                            + filters(" | ") + ")...)")
                                    .doc("2.4.0", "O(N), N = connections", "Closes connections."),
                            elsewhere("list", -2, ADMIN, NOSCRIPT, LOADING, STALE)
                                    .of("connection")
                                    .tips("nondeterministic_output")
                                    .syntax("[TYPE normal_master_replica_pubsub=(NORMAL | MASTER | REPLICA |"
                                            + " PUBSUB)^5.0.0] [ID id=(client-id:integer...)^6.2.0] [USER"
                                            + " username^8.1.0] [ADDR ip:port^8.1.0] [LADDR ip:port^8.1.0] [SKIPME"
                                            + " skipme=(YES | NO)^8.1.0] [MAXAGE"
                                            + " maxage:integer^8.1.0] " + filters(" "))
                                    .doc("2.4.0", "O(N), N = connections", "Lists connections."),
                            elsewhere("no-evict", 3, ADMIN, NOSCRIPT, LOADING, STALE)
                                    .of("connection")
                                    .syntax("enabled=(ON | OFF)")
                                    .doc(
                                            "7.0.0",
                                            "O(1)",
                                            "Sets whether the connection is exempt from client eviction."),
                            elsewhere("no-touch", 3, NOSCRIPT, LOADING, STALE)
                                    .of("connection")
                                    .syntax("enabled=(ON | OFF)")
                                    .doc(
                                            "7.2.0",
                                            "O(1)",
                                            "Sets whether the connection's commands update the LRU and LFU"
                                                    + " statistics of keys."),
                            elsewhere("pause", -3, ADMIN, NOSCRIPT, LOADING, STALE)
                                    .of("connection")
                                    .syntax("timeout:integer [mode=(WRITE | ALL)^6.2.0]")
                                    .doc(
                                            "2.9.50",
                                            "O(1)",
                                            "Suspends the processing of client commands for a given time."),
                            elsewhere("reply", 3, NOSCRIPT, LOADING, STALE)
                                    .of("connection")
                                    .syntax("on_off_skip=(ON | OFF | SKIP)")
                                    .doc(
                                            "3.2.0",
                                            "O(1)",
                                            "Sets whether the server replies to the connection's commands."),
                            elsewhere("setinfo", 4, NOSCRIPT, LOADING, STALE)
                                    .of("connection")
                                    .tips("request_policy:all_nodes", "response_policy:all_succeeded")
                                    .syntax("attr=(LIB-NAME libname | LIB-VER libver)")
                                    .doc("7.2.0", "O(1)", "Sets the name or version of the client library."),
                            elsewhere("setname", 3, NOSCRIPT, LOADING, STALE)
                                    .of("connection")
                                    .tips("request_policy:all_nodes", "response_policy:all_succeeded")
                                    .syntax("connection-name")
                                    .doc("2.6.9", "O(1)", "Sets the name of the connection."),
                            elsewhere("tracking", -3, NOSCRIPT, LOADING, STALE)
                                    .of("connection")
                                    .syntax("status=(ON | OFF) [REDIRECT client-id:integer] [PREFIX prefix]... [BCAST]"
                                            + " [OPTIN] [OPTOUT] [NOLOOP]")
                                    .doc(
                                            "6.0.0",
                                            "O(1), plus the cost of the prefixes",
                                            "Enables or disables invalidation messages for client-side caching."),
                            elsewhere("trackinginfo", 2, NOSCRIPT, LOADING, STALE)
                                    .of("connection")
                                    .doc("6.2.0", "O(1)", "Returns the connection's client-side caching settings."),
                            elsewhere("unblock", -3, ADMIN, NOSCRIPT, LOADING, STALE)
                                    .of("connection")
                                    .syntax("client-id:integer [timeout_error=(TIMEOUT | ERROR)]")
                                    .doc(
                                            "5.0.0",
                                            "O(log(N)), N = connections",
                                            "Unblocks a client that is blocked by a blocking command."),
                            elsewhere("unpause", 2, ADMIN, NOSCRIPT, LOADING, STALE)
                                    .of("connection")
                                    .doc(
                                            "6.2.0",
                                            "O(N), N = paused connections",
                                            "Resumes the processing of client commands after CLIENT PAUSE.")));

    private ConnectionCommands() {}

    private static String filters(String separator) {
        return FILTERS.replace("] [", "]" + separator + "[").replace("]", "^9.0.0]");
    }
}
