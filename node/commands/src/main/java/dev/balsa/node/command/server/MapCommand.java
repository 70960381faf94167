package dev.balsa.node.command.server;

import static dev.balsa.node.command.call.Row.write;
import static dev.balsa.proto.command.CommandFlag.NOSCRIPT;
import static dev.balsa.proto.command.CommandFlag.NO_MULTI;

import dev.balsa.node.command.call.Call;
import dev.balsa.node.command.call.Row;
import dev.balsa.node.state.metadata.ClusterSpec;
import dev.balsa.node.state.metadata.SharedMap;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.cluster.ClusterMapCodec;
import dev.balsa.proto.log.Feature;

/**
 * BALSA SETMAP and SETGROUPS: the cluster's nodes, members and groups change. A member of an older version answers
 * the entry with an error that nobody reads, and keeps to its configuration; so whoever changes them first asks
 * whether all can follow.
 */
final class MapCommand {
    /** That of the map which follows from the configurations. */
    private static final long FIRST_EPOCH = 1;

    static final Row SETMAP = write("setmap", 3, MapCommand::setMap, NOSCRIPT, NO_MULTI).of("server")
            .internal().requires(Feature.CLUSTER_CHANGES)
            .doc("7.2.0", "O(N), N = nodes and groups", "Replaces the cluster map, if nobody else has meanwhile.");

    static final Row SETGROUPS = write("setgroups", 3, MapCommand::setGroups, NOSCRIPT, NO_MULTI).of("server")
            .internal().requires(Feature.CLUSTER_CHANGES)
            .doc("7.2.0", "O(N), N = groups", "Replaces the number of groups to be, if nobody else has meanwhile.");

    private MapCommand() {}

    // BALSA SETMAP map: takes effect if it is the next one. Replies whether it does, and the map in force.
    private static void setMap(Call call) {
        ClusterMap next;
        try {
            next = ClusterMapCodec.decode(call.args().copy(2));
        } catch (IllegalArgumentException e) {
            call.reply().error("ERR " + e.getMessage());
            return;
        }
        SharedMap map = call.state().cluster().map();
        boolean done = next.epoch() == Math.max(FIRST_EPOCH, map.epoch()) + 1;
        if (done) {
            map = new SharedMap(next.epoch(), ClusterMapCodec.encode(next));
            call.state().cluster(call.state().cluster().with(map));
        }
        call.reply().array(2);
        call.reply().integer(done ? 1 : 0);
        call.reply().bulk(map.bytes());
    }

    // BALSA SETGROUPS plan: the same of the number of groups.
    private static void setGroups(Call call) {
        ClusterSpec next;
        try {
            next = ClusterSpec.of(call.args().copy(2));
        } catch (IllegalArgumentException e) {
            call.reply().error("ERR " + e.getMessage());
            return;
        }
        ClusterSpec plan = call.state().cluster().groups();
        boolean done = next.version() == plan.version() + 1;
        if (done) {
            plan = next;
            call.state().cluster(call.state().cluster().with(plan));
        }
        call.reply().array(2);
        call.reply().integer(done ? 1 : 0);
        call.reply().bulk(plan.toBytes());
    }
}
