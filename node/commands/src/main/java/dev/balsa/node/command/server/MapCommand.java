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
 * BALSA SETMAP and SETGROUPS, which change the cluster's nodes, members and groups. A member of an older release
 * applies such an entry as an error that is discarded, and keeps its static configuration. The caller must therefore
 * check first that all members support these commands.
 */
final class MapCommand {
    /** The epoch of the map that is derived from the nodes' configuration. */
    private static final long FIRST_EPOCH = 1;

    static final Row SETMAP = write("setmap", 3, MapCommand::setMap, NOSCRIPT, NO_MULTI)
            .of("server")
            .internal()
            .requires(Feature.CLUSTER_CHANGES)
            .doc("7.2.0", "O(N), N = nodes and groups", "Replaces the cluster map unless it was changed concurrently.");

    static final Row SETGROUPS = write("setgroups", 3, MapCommand::setGroups, NOSCRIPT, NO_MULTI)
            .of("server")
            .internal()
            .requires(Feature.CLUSTER_CHANGES)
            .doc("7.2.0", "O(N), N = groups", "Sets the desired number of groups unless it was changed concurrently.");

    private MapCommand() {}

    // BALSA SETMAP map: takes effect if the map has the next epoch. Replies with whether it did, and the current map.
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

    // BALSA SETGROUPS plan: the same for the desired number of groups.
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
