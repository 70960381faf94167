package dev.balsa.node.command.server;

import static dev.balsa.node.command.call.Row.container;
import static dev.balsa.node.command.call.Row.elsewhere;
import static dev.balsa.node.command.call.Row.refused;
import static dev.balsa.node.command.call.Row.table;
import static dev.balsa.proto.command.CommandFlag.ADMIN;
import static dev.balsa.proto.command.CommandFlag.FAST;
import static dev.balsa.proto.command.CommandFlag.LOADING;
import static dev.balsa.proto.command.CommandFlag.NOSCRIPT;
import static dev.balsa.proto.command.CommandFlag.NO_ASYNC_LOADING;
import static dev.balsa.proto.command.CommandFlag.STALE;

import dev.balsa.node.command.call.Command;
import dev.balsa.node.command.call.Row;
import dev.balsa.proto.log.Feature;
import java.util.List;

/** The rows of CLUSTER and related commands, which the node's admin backend and the frontend serve or reject. */
public final class ClusterCommands {
    private static final String SLOTS = "every slot always belongs to a group. Use 'balsa cluster move SLOTS --to"
            + " GROUP' or CLUSTER MIGRATION IMPORT";
    private static final String REMOVE = "membership is managed by the cluster. Use 'balsa cluster remove NODE'";
    private static final String PLACES = "replicas are placed automatically. Use 'balsa cluster replicas N'";
    private static final String EPOCHS = "epochs are Raft terms, which advance automatically";

    public static final List<Command> TABLE = table(
            container("cluster", -2)
                    .of("cluster")
                    .doc("3.0.0", "depends on the subcommand", "Inspects and manages the cluster.")
                    .subs(
                            fixed(SLOTS, "addslots", -3, "3.0.0"),
                            fixed(SLOTS, "addslotsrange", -4, "7.0.0"),
                            fixed(EPOCHS, "bumpepoch", 2, "3.0.0").tips("nondeterministic_output"),
                            elsewhere("cancelslotmigrations", 2, ADMIN, STALE, NO_ASYNC_LOADING)
                                    .of("cluster")
                                    .doc(
                                            "9.0.0",
                                            "O(N), N = groups",
                                            "Cancels the slot migrations that were requested on this node."),
                            elsewhere("count-failure-reports", 3, ADMIN, STALE)
                                    .of("cluster")
                                    .tips("nondeterministic_output")
                                    .syntax("node-id")
                                    .doc(
                                            "3.0.0",
                                            "O(1)",
                                            "Returns the number of failure reports for a node. Always 0, because there"
                                                    + " is no gossip."),
                            elsewhere("countkeysinslot", 3, STALE)
                                    .of("cluster")
                                    .syntax("slot:integer")
                                    .doc("3.0.0", "O(1)", "Returns the number of keys in a hash slot."),
                            elsewhere("slot-stats", -4, LOADING, STALE)
                                    .of("cluster")
                                    .requires(Feature.SERVER_FEATURES)
                                    .tips("nondeterministic_output", "request_policy:all_shards")
                                    .syntax("filter=(range=(SLOTSRANGE start-slot:integer end-slot:integer)"
                                            + " | order=(ORDERBY metric [LIMIT limit:integer]"
                                            + " [direction=(ASC | DESC)]))")
                                    .doc(
                                            "8.2.0",
                                            "O(N), N = slots",
                                            "Returns statistics of the slots that this node leads."),
                            fixed(SLOTS, "delslots", -3, "3.0.0"),
                            fixed(SLOTS, "delslotsrange", -4, "7.0.0"),
                            elsewhere("failover", -2, ADMIN, STALE, NO_ASYNC_LOADING)
                                    .of("cluster")
                                    .syntax("[options=(FORCE | TAKEOVER)]")
                                    .doc("3.0.0", "O(1)", "Transfers leadership to this node."),
                            fixed(SLOTS, "flushslots", 2, "3.0.0"),
                            elsewhere("forget", 3, ADMIN, STALE, NO_ASYNC_LOADING)
                                    .of("cluster")
                                    .syntax("node-id")
                                    .doc("3.0.0", "O(1)", "Removes a drained or unreachable node from the cluster."),
                            elsewhere("getkeysinslot", 4, STALE)
                                    .of("cluster")
                                    .tips("nondeterministic_output")
                                    .syntax("slot:integer count:integer")
                                    .doc("3.0.0", "O(N), N = keys returned", "Returns key names in a hash slot."),
                            elsewhere("getslotmigrations", 2, ADMIN, STALE)
                                    .of("cluster")
                                    .tips("nondeterministic_output")
                                    .doc(
                                            "9.0.0",
                                            "O(N), N = groups",
                                            "Lists the slot migrations that were requested on this node."),
                            elsewhere("help", 2, LOADING, STALE)
                                    .of("cluster")
                                    .doc("5.0.0", "O(1)", "Lists the subcommands."),
                            elsewhere("info", 2, STALE)
                                    .of("cluster")
                                    .tips("nondeterministic_output")
                                    .doc("3.0.0", "O(1)", "Returns information about the state of the cluster."),
                            elsewhere("keyslot", 3, STALE)
                                    .of("cluster")
                                    .syntax("key:string")
                                    .doc("3.0.0", "O(N), N = bytes of the key", "Returns the hash slot of a key."),
                            elsewhere("links", 2, STALE)
                                    .of("cluster")
                                    .tips("nondeterministic_output")
                                    .doc(
                                            "7.0.0",
                                            "O(1)",
                                            "Lists the cluster bus links. Always empty, because there is no gossip."),
                            elsewhere("meet", -4, ADMIN, STALE, NO_ASYNC_LOADING)
                                    .of("cluster")
                                    .syntax("ip:string port:integer [cluster-bus-port:integer^4.0.0]")
                                    .doc("3.0.0", "O(1)", "Makes an empty standalone server join a cluster."),
                            elsewhere("migrateslots", -7, ADMIN, STALE, NO_ASYNC_LOADING)
                                    .of("cluster")
                                    .syntax("move=(SLOTSRANGE range=(start-slot:integer end-slot:integer)... NODE"
                                            + " node-id)...")
                                    .doc(
                                            "9.0.0",
                                            "O(N), N = groups",
                                            "Migrates slots to a group that the given node leads."),
                            elsewhere("migration", -3, ADMIN, STALE, NO_ASYNC_LOADING)
                                    .of("cluster")
                                    .syntax("subcommand=(IMPORT range=(start-slot:integer end-slot:integer)... |"
                                            + " CANCEL cancelled=(ID task-id | ALL) | STATUS shown=(ID task-id |"
                                            + " ALL))")
                                    .doc(
                                            "8.4.0",
                                            "O(N), N = groups",
                                            "Migrates slots to a group that this node leads."),
                            elsewhere("myid", 2, STALE)
                                    .of("cluster")
                                    .doc("3.0.0", "O(1)", "Returns the ID of the node."),
                            elsewhere("myshardid", 2, STALE)
                                    .of("cluster")
                                    .tips("nondeterministic_output")
                                    .doc("7.2.0", "O(1)", "Returns the ID of the node's shard."),
                            elsewhere("nodes", 2, STALE)
                                    .of("cluster")
                                    .tips("nondeterministic_output")
                                    .doc(
                                            "3.0.0",
                                            "O(N), N = nodes",
                                            "Returns the nodes of the cluster and their configuration."),
                            elsewhere("replicas", 3, ADMIN, STALE)
                                    .of("cluster")
                                    .tips("nondeterministic_output")
                                    .syntax("node-id")
                                    .doc("5.0.0", "O(N), N = nodes", "Lists the replicas of a node."),
                            fixed(PLACES, "replicate", 3, "3.0.0"),
                            refused("reset", -2, REMOVE, ADMIN, NOSCRIPT, STALE)
                                    .of("cluster")
                                    .since("3.0.0"),
                            refused(
                                            "saveconfig",
                                            2,
                                            "there is no nodes.conf. Membership changes are persisted immediately",
                                            ADMIN,
                                            STALE,
                                            NO_ASYNC_LOADING)
                                    .of("cluster")
                                    .since("3.0.0"),
                            fixed(EPOCHS, "set-config-epoch", 3, "3.0.0"),
                            fixed(SLOTS, "setslot", -4, "3.0.0"),
                            elsewhere("shards", 2, LOADING, STALE)
                                    .of("cluster")
                                    .tips("nondeterministic_output")
                                    .doc("7.0.0", "O(N), N = nodes", "Returns the mapping of hash slots to nodes."),
                            elsewhere("slaves", 3, ADMIN, STALE)
                                    .of("cluster")
                                    .tips("nondeterministic_output")
                                    .replaced("5.0.0", "CLUSTER REPLICAS")
                                    .syntax("node-id")
                                    .doc("3.0.0", "O(N), N = nodes", "Lists the replicas of a node."),
                            elsewhere("slots", 2, LOADING, STALE)
                                    .of("cluster")
                                    .tips("nondeterministic_output")
                                    .replaced("7.0.0", "CLUSTER SHARDS")
                                    .doc("3.0.0", "O(N), N = nodes", "Returns the mapping of hash slots to nodes.")),
            elsewhere("readonly", 1, LOADING, STALE, FAST)
                    .of("cluster")
                    .acl("connection")
                    .doc("3.0.0", "O(1)", "Allows followers to serve the reads of this connection."),
            elsewhere("readwrite", 1, LOADING, STALE, FAST)
                    .of("cluster")
                    .acl("connection")
                    .doc("3.0.0", "O(1)", "Reverts READONLY for this connection."),
            elsewhere("asking", 1, FAST)
                    .of("cluster")
                    .acl("connection")
                    .doc("3.0.0", "O(1)", "Has no effect. Accepted for compatibility with cluster clients."));

    private ClusterCommands() {}

    private static Row fixed(String why, String name, int arity, String since) {
        return refused(name, arity, why, ADMIN, STALE, NO_ASYNC_LOADING)
                .of("cluster")
                .since(since);
    }
}
