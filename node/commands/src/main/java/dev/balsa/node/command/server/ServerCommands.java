package dev.balsa.node.command.server;

import static dev.balsa.node.command.call.CommandError.SYNTAX;
import static dev.balsa.node.command.call.Row.container;
import static dev.balsa.node.command.call.Row.elsewhere;
import static dev.balsa.node.command.call.Row.read;
import static dev.balsa.node.command.call.Row.table;
import static dev.balsa.node.engine.Keyspace.MISSING;
import static dev.balsa.proto.command.CommandFlag.ADMIN;
import static dev.balsa.proto.command.CommandFlag.ALLOW_BUSY;
import static dev.balsa.proto.command.CommandFlag.BLOCKING;
import static dev.balsa.proto.command.CommandFlag.FAST;
import static dev.balsa.proto.command.CommandFlag.LOADING;
import static dev.balsa.proto.command.CommandFlag.NOSCRIPT;
import static dev.balsa.proto.command.CommandFlag.NO_ASYNC_LOADING;
import static dev.balsa.proto.command.CommandFlag.NO_MULTI;
import static dev.balsa.proto.command.CommandFlag.READONLY;
import static dev.balsa.proto.command.CommandFlag.SKIP_MONITOR;
import static dev.balsa.proto.command.CommandFlag.SKIP_SLOWLOG;
import static dev.balsa.proto.command.CommandFlag.STALE;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.Command;
import dev.balsa.node.command.call.LocalState;
import dev.balsa.node.command.key.KeyCommands;
import dev.balsa.node.command.script.ScriptCommands;
import dev.balsa.node.command.search.SearchCommands;
import dev.balsa.node.command.series.SeriesCommands;
import dev.balsa.node.command.stream.StreamReadCommands;
import dev.balsa.proto.resp.Args;
import java.util.List;

/** The rows of the server commands. The node's admin backend serves them, except for the few that inspect a key. */
public final class ServerCommands {
    public static final List<Command> TABLE = table(
            container("command", -1, LOADING, STALE)
                    .of("server")
                    .acl("connection")
                    .tips("nondeterministic_output_order")
                    .doc("2.8.13", "O(N), N = commands", "Returns details of all commands.")
                    .subs(
                            elsewhere("count", 2, LOADING, STALE)
                                    .of("server")
                                    .acl("connection")
                                    .doc("2.8.13", "O(1)", "Returns the number of commands."),
                            elsewhere("docs", -2, LOADING, STALE)
                                    .of("server")
                                    .acl("connection")
                                    .tips("nondeterministic_output_order")
                                    .syntax("[command-name...]")
                                    .doc(
                                            "7.0.0",
                                            "O(N), N = commands requested",
                                            "Returns the documentation of commands."),
                            elsewhere("getkeys", -3, LOADING, STALE)
                                    .of("server")
                                    .acl("connection")
                                    .syntax("command [arg...]")
                                    .doc("2.8.13", "O(N), N = arguments", "Extracts the key names from a command."),
                            elsewhere("getkeysandflags", -3, LOADING, STALE)
                                    .of("server")
                                    .acl("connection")
                                    .syntax("command [arg...]")
                                    .doc(
                                            "7.0.0",
                                            "O(N), N = arguments",
                                            "Extracts the key names and their access flags from a command."),
                            elsewhere("help", 2, LOADING, STALE)
                                    .of("server")
                                    .acl("connection")
                                    .doc("5.0.0", "O(1)", "Lists the subcommands."),
                            elsewhere("info", -2, LOADING, STALE)
                                    .of("server")
                                    .acl("connection")
                                    .tips("nondeterministic_output_order")
                                    .syntax("[command-name...]")
                                    .doc(
                                            "2.8.13",
                                            "O(N), N = commands requested",
                                            "Returns the arity, flags and key specifications of commands."),
                            elsewhere("list", -2, LOADING, STALE)
                                    .of("server")
                                    .acl("connection")
                                    .tips("nondeterministic_output_order")
                                    .syntax("[FILTERBY filterby=(MODULE module-name | ACLCAT category | PATTERN"
                                            + " pattern)]")
                                    .doc("7.0.0", "O(N), N = commands", "Lists the names of commands.")),
            elsewhere("info", -1, LOADING, STALE)
                    .of("server")
                    .acl("dangerous")
                    .tips("nondeterministic_output", "request_policy:all_shards", "response_policy:special")
                    .syntax("[section...]")
                    .doc("1.0.0", "O(1)", "Returns information and statistics about the server."),
            container("config", -2)
                    .of("server")
                    .doc("2.0.0", "depends on the subcommand", "Reads and changes the configuration.")
                    .subs(
                            elsewhere("get", -3, ADMIN, NOSCRIPT, LOADING, STALE)
                                    .of("server")
                                    .syntax("parameter=(parameter)...")
                                    .doc(
                                            "2.0.0",
                                            "O(N), N = parameters",
                                            "Returns the values of configuration parameters."),
                            elsewhere("help", 2, LOADING, STALE)
                                    .of("server")
                                    .doc("5.0.0", "O(1)", "Lists the subcommands."),
                            elsewhere("resetstat", 2, ADMIN, NOSCRIPT, LOADING, STALE)
                                    .of("server")
                                    .tips("request_policy:all_nodes", "response_policy:all_succeeded")
                                    .doc("2.0.0", "O(1)", "Resets the server's statistics."),
                            elsewhere("rewrite", 2, ADMIN, NOSCRIPT, LOADING, STALE)
                                    .of("server")
                                    .tips("request_policy:all_nodes", "response_policy:all_succeeded")
                                    .doc(
                                            "2.8.0",
                                            "O(1)",
                                            "Writes the effective configuration to the configuration file."),
                            elsewhere("set", -4, ADMIN, NOSCRIPT, LOADING, STALE)
                                    .of("server")
                                    .tips("request_policy:all_nodes", "response_policy:all_succeeded")
                                    .syntax("parameter_value=(parameter value)...")
                                    .doc("2.0.0", "O(N), N = parameters", "Sets configuration parameters.")),
            elsewhere("time", 1, LOADING, STALE, FAST)
                    .of("server")
                    .tips("nondeterministic_output")
                    .doc("2.6.0", "O(1)", "Returns the server's time."),
            elsewhere("lastsave", 1, LOADING, STALE, FAST)
                    .of("server")
                    .acl("dangerous", "admin")
                    .tips("nondeterministic_output")
                    .doc("1.0.0", "O(1)", "Returns the Unix time of this node's last dump."),
            elsewhere("save", 1, ADMIN, NOSCRIPT, NO_ASYNC_LOADING, NO_MULTI)
                    .of("server")
                    .doc(
                            "1.0.0",
                            "O(N), N = keys",
                            "Writes all keys of this node to an RDB dump and waits for completion."),
            elsewhere("bgsave", -1, ADMIN, NOSCRIPT, NO_ASYNC_LOADING)
                    .of("server")
                    .syntax("[operation=(SCHEDULE^3.2.2 | CANCEL^8.1.0)]")
                    .doc("1.0.0", "O(1)", "Writes all keys of this node to an RDB dump in the background."),
            elsewhere("bgrewriteaof", 1, ADMIN, NOSCRIPT, NO_ASYNC_LOADING)
                    .of("server")
                    .doc(
                            "1.0.0",
                            "O(1)",
                            "Replaces the log of every replica on this node by a snapshot, which removes deleted values from the disk."),
            elsewhere("shutdown", -1, ADMIN, NOSCRIPT, LOADING, STALE, NO_MULTI, ALLOW_BUSY)
                    .of("server")
                    .syntax("[nosave_save=(NOSAVE | SAVE)] [NOW^7.0.0] [FORCE^7.0.0]"
                            + " [SAFE^9.0.0] [FAILOVER^9.0.0] [ABORT^7.0.0]")
                    .doc("1.0.0", "O(1)", "Transfers leadership and shuts down the server."),
            DebugRows.DEBUG,
            container("latency", -2)
                    .of("server")
                    .doc("2.8.13", "depends on the subcommand", "Inspects latency events.")
                    .subs(
                            elsewhere("doctor", 2, ADMIN, NOSCRIPT, LOADING, STALE)
                                    .of("server")
                                    .tips(
                                            "nondeterministic_output",
                                            "request_policy:all_nodes",
                                            "response_policy:special")
                                    .doc("2.8.13", "O(1)", "Returns a human-readable latency report."),
                            elsewhere("graph", 3, ADMIN, NOSCRIPT, LOADING, STALE)
                                    .of("server")
                                    .tips(
                                            "nondeterministic_output",
                                            "request_policy:all_nodes",
                                            "response_policy:special")
                                    .syntax("event")
                                    .doc("2.8.13", "O(1)", "Returns a latency graph for an event."),
                            elsewhere("help", 2, LOADING, STALE)
                                    .of("server")
                                    .doc("2.8.13", "O(1)", "Lists the subcommands."),
                            elsewhere("histogram", -2, ADMIN, NOSCRIPT, LOADING, STALE)
                                    .of("server")
                                    .tips(
                                            "nondeterministic_output",
                                            "request_policy:all_nodes",
                                            "response_policy:special")
                                    .syntax("[command...]")
                                    .doc(
                                            "7.0.0",
                                            "O(N), N = commands",
                                            "Returns the latency distributions of commands."),
                            elsewhere("history", 3, ADMIN, NOSCRIPT, LOADING, STALE)
                                    .of("server")
                                    .tips(
                                            "nondeterministic_output",
                                            "request_policy:all_nodes",
                                            "response_policy:special")
                                    .syntax("event")
                                    .doc("2.8.13", "O(1)", "Returns the latency samples of an event."),
                            elsewhere("latest", 2, ADMIN, NOSCRIPT, LOADING, STALE)
                                    .of("server")
                                    .tips(
                                            "nondeterministic_output",
                                            "request_policy:all_nodes",
                                            "response_policy:special")
                                    .doc("2.8.13", "O(1)", "Returns the latest latency sample of every event."),
                            elsewhere("reset", -2, ADMIN, NOSCRIPT, LOADING, STALE)
                                    .of("server")
                                    .tips("request_policy:all_nodes", "response_policy:agg_sum")
                                    .syntax("[event...]")
                                    .doc("2.8.13", "O(1)", "Resets the latency samples of events.")),
            TrafficRows.COMMANDLOG,
            TrafficRows.HOTKEYS,
            container("slowlog", -2)
                    .of("server")
                    .doc("2.2.12", "depends on the subcommand", "Inspects the log of slow commands.")
                    .subs(
                            elsewhere("get", -2, ADMIN, LOADING, STALE)
                                    .of("server")
                                    .tips("request_policy:all_nodes", "nondeterministic_output")
                                    .syntax("[count:integer]")
                                    .doc("2.2.12", "O(N), N = entries returned", "Returns entries of the slow log."),
                            elsewhere("help", 2, LOADING, STALE)
                                    .of("server")
                                    .doc("6.2.0", "O(1)", "Lists the subcommands."),
                            elsewhere("len", 2, ADMIN, LOADING, STALE)
                                    .of("server")
                                    .tips(
                                            "request_policy:all_nodes",
                                            "response_policy:agg_sum",
                                            "nondeterministic_output")
                                    .doc("2.2.12", "O(1)", "Returns the number of entries in the slow log."),
                            elsewhere("reset", 2, ADMIN, LOADING, STALE)
                                    .of("server")
                                    .tips("request_policy:all_nodes", "response_policy:all_succeeded")
                                    .doc("2.2.12", "O(N), N = entries", "Clears the slow log.")),
            container("memory", -2)
                    .of("server")
                    .doc("4.0.0", "depends on the subcommand", "Inspects memory usage.")
                    .subs(
                            elsewhere("doctor", 2)
                                    .of("server")
                                    .tips(
                                            "nondeterministic_output",
                                            "request_policy:all_shards",
                                            "response_policy:special")
                                    .doc("4.0.0", "O(1)", "Returns a human-readable report of memory problems."),
                            elsewhere("help", 2, LOADING, STALE)
                                    .of("server")
                                    .doc("4.0.0", "O(1)", "Lists the subcommands."),
                            elsewhere("malloc-stats", 2)
                                    .of("server")
                                    .tips(
                                            "nondeterministic_output",
                                            "request_policy:all_shards",
                                            "response_policy:special")
                                    .doc("4.0.0", "O(1)", "Returns the statistics of the allocator."),
                            elsewhere("purge", 2)
                                    .of("server")
                                    .tips("request_policy:all_shards", "response_policy:all_succeeded")
                                    .doc("4.0.0", "depends on the heap", "Requests the release of unused memory."),
                            elsewhere("stats", 2)
                                    .of("server")
                                    .tips(
                                            "nondeterministic_output",
                                            "request_policy:all_shards",
                                            "response_policy:special")
                                    .doc("4.0.0", "O(1)", "Returns memory usage statistics."),
                            read("usage", -3, ServerCommands::memoryUsage)
                                    .of("server")
                                    .key("RO", 2)
                                    .observes(LocalState.LARGE_VALUE_INTERNALS)
                                    .syntax("key [SAMPLES count:integer]")
                                    .doc(
                                            "4.0.0",
                                            "O(1)",
                                            "Estimates the memory usage of a key and its value in bytes.")),
            elsewhere("role", 1, NOSCRIPT, LOADING, STALE, FAST)
                    .of("server")
                    .acl("dangerous", "admin")
                    .doc("2.8.12", "O(1)", "Returns the replication role of the node."),
            elsewhere("wait", 3, BLOCKING)
                    .group("generic")
                    .acl("connection")
                    .tips("request_policy:all_shards", "response_policy:agg_min")
                    .syntax("numreplicas:integer timeout:integer")
                    .doc("3.0.0", "O(1)", "Blocks until the connection's writes have been replicated."),
            elsewhere("waitaof", 4, NOSCRIPT, BLOCKING)
                    .group("generic")
                    .acl("connection")
                    .tips("request_policy:all_shards", "response_policy:agg_min")
                    .syntax("numlocal:integer numreplicas:integer timeout:integer")
                    .doc("7.2.0", "O(1)", "Blocks until the connection's writes are on disk, locally and on replicas."),
            elsewhere("sentinel", -2, NOSCRIPT, NO_MULTI, LOADING, STALE)
                    .of("server")
                    .acl("connection")
                    .syntax("subcommand [master-name]")
                    .doc("2.8.4", "O(N), N = nodes", "Tells a Sentinel client the address of a node."),
            elsewhere("failover", -1, ADMIN, NOSCRIPT, STALE)
                    .of("server")
                    .syntax("[TO target=(host port:integer [FORCE])] [ABORT] [TIMEOUT milliseconds:integer]")
                    .doc("6.2.0", "O(1)", "Transfers the leadership of every group that this node leads."),
            elsewhere("lolwut", -1, READONLY, FAST)
                    .of("server")
                    .syntax("[VERSION version:integer]")
                    .doc("5.0.0", "O(1)", "Displays computer art and the version."),
            container("balsa", -2)
                    .of("server")
                    .doc(
                            "7.2.0",
                            "depends on the subcommand",
                            "Provides Balsa's administrative commands and the"
                                    + " internal commands of nodes and proxies.")
                    .subs(
                            ScriptCommands.AS,
                            SearchCommands.AS_USER,
                            SearchCommands.AS_USER_READ,
                            ScriptCommands.ASREAD,
                            WaitingCommands.AWAIT,
                            HistoryCommands.BACKUP,
                            HistoryCommands.BACKUPS,
                            elsewhere("config", -3, ADMIN, NOSCRIPT, LOADING, STALE, SKIP_SLOWLOG)
                                    .of("server")
                                    .doc(
                                            "7.4.0",
                                            "O(N), N = settings",
                                            "Lists or resets the cluster's settings, or sets those of one node."),
                            ConfigCommand.SETCONFIG,
                            ConfigCommand.IDENTIFY,
                            elsewhere("change", -5, ADMIN, NOSCRIPT, NO_MULTI)
                                    .of("server")
                                    .internal()
                                    .doc(
                                            "7.4.0",
                                            "O(N), N = nodes and groups",
                                            "Plans, applies or follows a change of the cluster."),
                            elsewhere("digest", -2, ADMIN, NOSCRIPT)
                                    .of("server")
                                    .doc("7.2.0", "O(1)", "Returns the digest of every group on this node."),
                            KeyCommands.EVICT,
                            SourceCommands.APPLY,
                            SourceCommands.FOLLOW,
                            HistoryCommands.HEALTH,
                            elsewhere("generation", 2, NOSCRIPT, NO_MULTI, LOADING, STALE, SKIP_MONITOR, SKIP_SLOWLOG)
                                    .of("server")
                                    .doc("7.4.0", "O(1)", "Returns the number of recoveries from a lost quorum."),
                            elsewhere("extrawait", 2, NOSCRIPT, NO_MULTI, LOADING, STALE, SKIP_MONITOR, SKIP_SLOWLOG)
                                    .of("server")
                                    .internal()
                                    .doc("7.4.0", "O(1)", "Returns the time by which slowness prolongs an election."),
                            elsewhere("recover", 3, ADMIN, NOSCRIPT, NO_MULTI, LOADING, STALE)
                                    .of("server")
                                    .internal()
                                    .doc(
                                            "7.4.0",
                                            "O(N), N = keys",
                                            "Restarts this node as a survivor of a lost quorum."),
                            elsewhere("rejoin", 3, ADMIN, NOSCRIPT, NO_MULTI, LOADING, STALE)
                                    .of("server")
                                    .internal()
                                    .doc("7.4.0", "O(1)", "Tells a node without data the address of its cluster."),
                            HistoryCommands.AT,
                            HistoryCommands.EVENTS,
                            HistoryCommands.HISTORY,
                            HistoryCommands.KEYS,
                            TransactionCommands.EXEC,
                            TransactionCommands.EXECFREE,
                            TransactionCommands.EXECREAD,
                            PsyncCommands.FEEDS,
                            elsewhere("from", -4, NOSCRIPT, NO_MULTI)
                                    .of("server")
                                    .internal()
                                    .doc(
                                            "7.2.0",
                                            "depends on the command",
                                            "Runs a command for a client that has key tracking enabled."),
                            ScriptCommands.FULL,
                            UserCommands.GETUSERS,
                            elsewhere("group", -4, NOSCRIPT, NO_MULTI)
                                    .of("server")
                                    .doc(
                                            "7.2.0",
                                            "depends on the command",
                                            "Runs a command without keys in one group that this node leads."),
                            elsewhere("help", 2, LOADING, STALE)
                                    .of("server")
                                    .doc("7.2.0", "O(1)", "Lists the subcommands."),
                            elsewhere("acked", 4, NOSCRIPT, SKIP_MONITOR)
                                    .of("server")
                                    .internal()
                                    .doc("7.4.0", "O(N), N = members", "Returns how many followers have a log entry."),
                            elsewhere("heat", 4, NOSCRIPT)
                                    .of("server")
                                    .internal()
                                    .doc(
                                            "7.2.0",
                                            "O(N), N = slots",
                                            "Returns the load by slot of a group that this node leads."),
                            elsewhere("hotkeys", -3, NOSCRIPT)
                                    .of("server")
                                    .internal()
                                    .doc(
                                            "7.2.0",
                                            "O(N), N = keys",
                                            "Keeps the values that a leader's clients read in a follower's memory."),
                            SearchCommands.PART,
                            SeriesCommands.PART,
                            SearchCommands.GET_CATALOG,
                            SearchCommands.SET_CATALOG,
                            SlotCommands.HELD,
                            elsewhere("leads", 3, NOSCRIPT, LOADING, STALE)
                                    .of("server")
                                    .internal()
                                    .doc(
                                            "7.2.0",
                                            "O(N), N = groups",
                                            "Returns the groups that this node leads and the owners of slots."),
                            elsewhere("level", 3, ADMIN, NOSCRIPT)
                                    .of("server")
                                    .doc(
                                            "7.2.0",
                                            "O(1)",
                                            "Raises this node's cluster version, which prevents a downgrade."),
                            PsyncCommands.HOLD,
                            PsyncCommands.ARCHIVE,
                            elsewhere("map", -2, NOSCRIPT, LOADING, STALE, ALLOW_BUSY)
                                    .of("server")
                                    .doc("7.2.0", "O(N), N = groups", "Returns the cluster map as a protobuf message."),
                            ScriptCommands.KEEP,
                            RestartLeaseCommand.LEASE,
                            TwoPhaseCommitCommands.PREPARE,
                            TwoPhaseCommitCommands.OUTCOME,
                            TwoPhaseCommitCommands.PEEK,
                            TwoPhaseCommitCommands.RETURN,
                            ScriptCommands.SCRIPT,
                            ClientSessionCommands.SESSION,
                            MapCommand.SETGROUPS,
                            MapCommand.SETMAP,
                            TwoPhaseCommitCommands.COMMIT,
                            TwoPhaseCommitCommands.COMMITTED,
                            TwoPhaseCommitCommands.SETTLEFREE,
                            UserCommands.SETUSERS,
                            UserCommands.SETDBUSERS,
                            SlotCommands.SLOTIN,
                            SlotRunCommand.SLOTRUN,
                            TwoPhaseCommitCommands.BRANCH_PREPARE,
                            TwoPhaseCommitCommands.BRANCH_PREPARE_FREE,
                            TwoPhaseCommitCommands.BRANCH_COMMIT,
                            TwoPhaseCommitCommands.BRANCH_COMMIT_FREE,
                            SlotCommands.SLOTS,
                            HistoryCommands.SLOW,
                            elsewhere(
                                            "peer",
                                            -3,
                                            NOSCRIPT,
                                            NO_MULTI,
                                            LOADING,
                                            STALE,
                                            ALLOW_BUSY,
                                            SKIP_SLOWLOG,
                                            SKIP_MONITOR)
                                    .of("server")
                                    .internal()
                                    .doc(
                                            "7.4.0",
                                            "O(N), N = bytes",
                                            "Carries Pub/Sub messages and queries between processes."),
                            elsewhere("status", 2, NOSCRIPT, LOADING, STALE, ALLOW_BUSY, SKIP_MONITOR)
                                    .of("server")
                                    .doc(
                                            "7.2.0",
                                            "O(N), N = groups",
                                            "Returns the status of this node and its replicas."),
                            elsewhere("track", -2, NOSCRIPT, LOADING, STALE)
                                    .of("server")
                                    .internal()
                                    .doc("7.2.0", "O(N), N = prefixes", "Subscribes a process to key invalidations."),
                            WaitingCommands.UNBLOCK,
                            WaitingCommands.RECHECK,
                            RewindCommand.REWIND,
                            TransactionCommands.UNWATCH,
                            elsewhere("users", -2, NOSCRIPT, LOADING, STALE)
                                    .of("server")
                                    .internal()
                                    .doc("7.2.0", "O(N), N = users", "Returns the ACL users known to this node."),
                            ScriptCommands.VERDICT,
                            TransactionCommands.WATCH,
                            elsewhere(
                                            "witness",
                                            5,
                                            NOSCRIPT,
                                            NO_MULTI,
                                            LOADING,
                                            STALE,
                                            ALLOW_BUSY,
                                            SKIP_SLOWLOG,
                                            SKIP_MONITOR)
                                    .of("server")
                                    .internal()
                                    .doc(
                                            "7.4.0",
                                            "O(1)",
                                            "States the term of a follower for the reads that it forwards."),
                            StreamReadCommands.XFROM));

    private ServerCommands() {}

    // MEMORY USAGE key [SAMPLES count]
    private static void memoryUsage(Call call) {
        Args args = call.args();
        for (int i = 3; i < args.count(); i++) {
            if (!args.is(i, "SAMPLES") || i + 1 == args.count()) {
                call.reply().error(SYNTAX);
                return;
            }
            if (!call.readsWithin(++i, 0, Long.MAX_VALUE, SYNTAX)) {
                return;
            }
        }
        long ref = call.peek(2);
        if (ref == MISSING) {
            call.reply().nil();
        } else if (call.isInReproducibleScript() && !call.db().isLarge(ref)) {
            call.reply().integer(call.db().fittedMemoryBytes(ref));
        } else {
            call.reply().integer(call.db().memoryBytes(ref));
        }
    }
}
