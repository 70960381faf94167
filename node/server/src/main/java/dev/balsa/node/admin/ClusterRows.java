package dev.balsa.node.admin;

import dev.balsa.node.cluster.ClusterCommands;
import dev.balsa.node.cluster.ClusterIds;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proto.slot.Slots;
import java.util.List;
import java.util.function.BiConsumer;

/** Maps the CLUSTER subcommands to {@link ClusterCommands}. Stateless. */
final class ClusterRows {
    private static final int KEYS_MAX = 1_000_000;

    private ClusterRows() {}

    static List<AdminRow> of(ClusterCommands cluster) {
        return List.of(
                row(cluster, "slots", (call, reply) -> cluster.slots(reply)),
                row(cluster, "shards", (call, reply) -> cluster.shards(reply)),
                row(cluster, "nodes", (call, reply) -> cluster.nodes(reply)),
                row(cluster, "info", (call, reply) -> cluster.info(reply)),
                row(cluster, "myid", (call, reply) -> reply.bulk(cluster.view().nodeId())),
                row(
                        cluster,
                        "myshardid",
                        (call, reply) -> reply.bulk(
                                ClusterIds.replicationId(cluster.view().map()))),
                row(
                        cluster,
                        "replicas",
                        (call, reply) -> cluster.replicas(reply, call.args().text(2))),
                row(
                        cluster,
                        "slaves",
                        (call, reply) -> cluster.replicas(reply, call.args().text(2))),
                row(cluster, "links", (call, reply) -> reply.array(0)),
                row(
                        cluster,
                        "count-failure-reports",
                        (call, reply) ->
                                cluster.countFailureReports(reply, call.args().text(2))),
                row(cluster, "countkeysinslot", (call, reply) -> countKeysInSlot(cluster, call)),
                row(cluster, "getkeysinslot", (call, reply) -> getKeysInSlot(cluster, call)),
                new AdminRow("cluster|keyslot", call -> call.reply().integer(Slots.slot(call.args(), 2))),
                new AdminRow("cluster|help", ClusterRows::help));
    }

    private static AdminRow row(ClusterCommands cluster, String name, BiConsumer<AdminCall, RespWriter> body) {
        return new AdminRow("cluster|" + name, call -> {
            if (!call.lacksCluster(cluster.view())) {
                body.accept(call, call.reply());
            }
        });
    }

    // CLUSTER COUNTKEYSINSLOT slot
    private static void countKeysInSlot(ClusterCommands cluster, AdminCall call) {
        Long slot = call.number(2, "value is not an integer or out of range");
        if (slot == null) {
            return;
        }
        if (slot < 0 || slot >= Slots.COUNT) {
            call.reply().error("ERR Invalid slot");
            return;
        }
        call.answerWith(cluster.view().countKeysInSlot(slot.intValue()), RespWriter::integer);
    }

    // CLUSTER GETKEYSINSLOT slot count
    private static void getKeysInSlot(ClusterCommands cluster, AdminCall call) {
        Long slot = call.number(2, "value is not an integer or out of range");
        Long count = slot == null ? null : call.number(3, "value is not an integer or out of range");
        if (slot == null || count == null) {
            return;
        }
        if (slot < 0 || slot >= Slots.COUNT || count < 0) {
            call.reply().error("ERR Invalid slot or number of keys");
            return;
        }
        int most = (int) Math.min(count, KEYS_MAX);
        call.answerWith(cluster.view().keysInSlot(slot.intValue(), most), (reply, keys) -> {
            reply.array(keys.size());
            keys.forEach(reply::bulk);
        });
    }

    private static void help(AdminCall call) {
        call.help(
                "CLUSTER",
                "COUNTKEYSINSLOT <slot>",
                "    Return the number of keys in <slot>.",
                "FAILOVER [FORCE|TAKEOVER]",
                "    Transfer its master's leaderships to this replica. The options have no effect.",
                "FORGET <node-id>",
                "    Remove a drained or unreachable node from the cluster.",
                "GETKEYSINSLOT <slot> <count>",
                "    Return key names stored by current node in a slot.",
                "INFO",
                "    Return information about the cluster.",
                "KEYSLOT <key>",
                "    Return the hash slot for <key>.",
                "MEET <ip> <port> [<bus-port>]",
                "    Make this empty standalone server join the cluster at that address.",
                "MIGRATION IMPORT <start-slot> <end-slot> [...] | STATUS [ID <id> | ALL] | CANCEL (ID <id> | ALL)",
                "    Move slots to the smallest group that this node leads.",
                "MIGRATESLOTS SLOTSRANGE <start-slot> <end-slot> [...] NODE <node-id> [SLOTSRANGE ...]",
                "    Move slots to any node. GETSLOTMIGRATIONS lists the moves, CANCELSLOTMIGRATIONS cancels them.",
                "MYID",
                "    Return the node id.",
                "MYSHARDID",
                "    Return the node's shard id.",
                "NODES",
                "    Return cluster configuration seen by node. Output format:",
                "    <id> <ip:port@bus-port[,hostname]> <flags> <master> <pings> <pongs> <epoch> <link> <slot> ...",
                "REPLICAS <node-id>",
                "    Return <node-id> replicas.",
                "SLOTS",
                "    Return information about slots range mappings. Each range is made of:",
                "    start, end, master and replicas IP addresses, ports and ids",
                "SLOT-STATS SLOTSRANGE <start-slot> <end-slot> | ORDERBY <metric> [LIMIT <count>] [ASC|DESC]",
                "    Return statistics of the slots that this node leads.",
                "SHARDS",
                "    Return information about slot range mappings and the nodes associated with them.",
                "COUNT-FAILURE-REPORTS <node-id>",
                "    Return number of failure reports for <node-id>.",
                "LINKS",
                "    Return information about all network links between this node and its peers.");
    }
}
