package dev.balsa.node.command.server;

import static dev.balsa.node.command.call.Row.container;
import static dev.balsa.node.command.call.Row.elsewhere;
import static dev.balsa.node.command.call.Row.refused;
import static dev.balsa.node.command.call.Row.table;
import static dev.balsa.proto.command.CommandFlag.ADMIN;
import static dev.balsa.proto.command.CommandFlag.ASKING;
import static dev.balsa.proto.command.CommandFlag.DENYOOM;
import static dev.balsa.proto.command.CommandFlag.LOADING;
import static dev.balsa.proto.command.CommandFlag.MOVABLEKEYS;
import static dev.balsa.proto.command.CommandFlag.NOSCRIPT;
import static dev.balsa.proto.command.CommandFlag.NO_ASYNC_LOADING;
import static dev.balsa.proto.command.CommandFlag.STALE;
import static dev.balsa.proto.command.CommandFlag.WRITE;

import dev.balsa.node.command.call.Command;
import dev.balsa.proto.command.KeySpec;
import java.util.List;

/** Redis commands that do not apply to Balsa. Each error gives the reason and the alternative. */
public final class RefusedCommands {
    private static final String RAFT = "replication uses Raft. Use 'balsa node --join HOST:PORT' to add a node to a"
            + " cluster, or 'balsa migrate' to copy the data of a running Redis";
    private static final String NO_MODULES = "native modules cannot run in a Java process. Use the built-in commands";

    public static final List<Command> TABLE = table(
            refused(
                            "migrate",
                            -6,
                            "slots migrate as a whole, not key by key. Use DUMP and RESTORE, or 'balsa import'",
                            WRITE,
                            MOVABLEKEYS)
                    .of("generic")
                    .acl("dangerous")
                    .key("RW ACCESS DELETE", 3)
                    .keys(new KeySpec("RW ACCESS DELETE INCOMPLETE", "KEYS", -2, new KeySpec.Range(-1, 1, 0)))
                    .silent()
                    .tips("nondeterministic_output")
                    .since("2.6.0"),
            refused("replicaof", 3, RAFT, ADMIN, NOSCRIPT, STALE, NO_ASYNC_LOADING)
                    .of("server")
                    .since("5.0.0"),
            refused("slaveof", 3, RAFT, ADMIN, NOSCRIPT, STALE, NO_ASYNC_LOADING)
                    .of("server")
                    .replaced("5.0.0", "REPLICAOF")
                    .since("1.0.0"),
            refused("restore-asking", -4, "slots migrate atomically. Use RESTORE", WRITE, DENYOOM, ASKING)
                    .of("server")
                    .key("OW UPDATE", 1)
                    .silent()
                    .acl("keyspace", "dangerous")
                    .internal()
                    .since("3.0.0"),
            container("module", -2)
                    .of("server")
                    .doc(
                            "4.0.0",
                            "depends on the subcommand",
                            "Lists the built-in modules. Native modules cannot be loaded.")
                    .subs(
                            refused("load", -3, NO_MODULES, ADMIN, NOSCRIPT, NO_ASYNC_LOADING)
                                    .of("server")
                                    .since("4.0.0"),
                            refused("loadex", -3, NO_MODULES, ADMIN, NOSCRIPT, NO_ASYNC_LOADING)
                                    .of("server")
                                    .since("7.0.0"),
                            refused("unload", 3, NO_MODULES, ADMIN, NOSCRIPT, NO_ASYNC_LOADING)
                                    .of("server")
                                    .since("4.0.0"),
                            elsewhere("list", 2, ADMIN, NOSCRIPT)
                                    .of("server")
                                    .tips("nondeterministic_output_order")
                                    .doc(
                                            "4.0.0",
                                            "O(N), N = modules",
                                            "Lists the Redis modules whose commands are built in."),
                            elsewhere("help", 2, LOADING, STALE)
                                    .of("server")
                                    .doc("5.0.0", "O(1)", "Lists the subcommands.")));

    private RefusedCommands() {}
}
