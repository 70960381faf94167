package dev.balsa.node.admin;

import dev.balsa.node.cluster.LeaderUpdates;
import dev.balsa.node.metrics.GroupState;
import dev.balsa.node.metrics.NodeState;
import dev.balsa.node.status.ReplicaDigest;
import dev.balsa.proto.cluster.ClusterMapCodec;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.internal.RecordCodec;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.acl.Definition;
import dev.balsa.proxy.acl.UserRecord;
import dev.balsa.proxy.acl.Users;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The BALSA subcommands that nodes, proxies and the CLI use. The frontend handles BALSA GROUP itself. Immutable. */
record BalsaCommands(NodeState node, StatusSource status, Supplier<Users> acl) {

    List<AdminRow> table() {
        return List.of(
                new AdminRow(InternalCommand.MAP, this::map),
                new AdminRow(InternalCommand.STATUS, call -> RecordCodec.write(call.reply(), status.collect())),
                new AdminRow(
                        InternalCommand.LEADERS,
                        call -> LeaderUpdates.answer(call.args(), node.leaders(), node.nodeId(), call.reply())),
                new AdminRow(
                        InternalCommand.EXTRA_WAIT,
                        call -> call.reply().integer(node.slowness().extraWaitMillis())),
                new AdminRow(InternalCommand.LEVEL, this::level),
                new AdminRow(InternalCommand.DIGEST, this::digest),
                new AdminRow(InternalCommand.USERS, this::users),
                new AdminRow(InternalCommand.HELP, BalsaCommands::help));
    }

    // BALSA MAP [NOW]: the map as published to clients or, with NOW, with the current slot owners.
    private void map(AdminCall call) {
        if (call.args().count() == 2) {
            call.reply().bulk(ClusterMapCodec.encode(node.map()));
        } else if (call.args().count() == 3 && call.args().is(2, "NOW")) {
            call.reply().bulk(ClusterMapCodec.encode(node.leaders().owners().inPlace(node.map())));
        } else {
            call.syntaxError();
        }
    }

    // BALSA USERS [version]: the local version of the users and, if it differs from the argument, their names and
    // rules. A process that sends its version enforces the reply, so it gets only confirmed users.
    // BALSA USERS CONFIGURED: the node's UserRecord.
    private void users(AdminCall call) {
        if (call.args().count() > 2 && call.args().is(2, UserRecord.QUERY)) {
            call.reply().bulk(acl.get().configured().toTell(acl.get().version()).toBytes());
            return;
        }
        if (call.args().count() > 2 && !node.areUsersConfirmed()) {
            call.reply().error("TRYAGAIN this node has not confirmed the ACL users yet");
            return;
        }
        Definition users = node.users();
        RespWriter reply = call.reply();
        boolean known = call.args().count() > 2
                && users.version() > 0
                && call.args().text(2).equals(Long.toString(users.version()));
        reply.array(known ? 1 : 1 + 2L * users.rules().size());
        reply.integer(users.version());
        if (!known) {
            users.rules().forEach((name, rules) -> {
                reply.bulk(name.getBytes(StandardCharsets.ISO_8859_1));
                reply.bulk(rules.getBytes(StandardCharsets.ISO_8859_1));
            });
        }
    }

    // BALSA LEVEL n
    private void level(AdminCall call) {
        Long level = call.number(2, "value is not an integer or out of range");
        if (level != null) {
            call.answerFrom(reply -> {
                node.level().raise(level);
                reply.ok();
            });
        }
    }

    // BALSA DIGEST [group]: the ID, applied index and state digest of each local replica.
    private void digest(AdminCall call) {
        Long only =
                call.args().count() > 2 ? call.number(2, "value is not an integer or out of range") : Long.valueOf(-1);
        if (only == null) {
            return;
        }
        List<Integer> ids = new ArrayList<>();
        List<CompletableFuture<NodeState.Digest>> digests = new ArrayList<>();
        for (GroupState group : node.groups()) {
            if (only < 0 || only == group.id()) {
                ids.add(group.id());
                digests.add(node.digest(group.id()));
            }
        }
        if (ids.isEmpty()) {
            call.reply().error("ERR this node has no replica of group " + only);
            return;
        }
        call.answerWith(CompletableFuture.allOf(digests.toArray(CompletableFuture[]::new)), (reply, _) -> {
            reply.array(ids.size());
            for (int i = 0; i < ids.size(); i++) {
                NodeState.Digest digest = digests.get(i).join();
                RecordCodec.write(reply, new ReplicaDigest(ids.get(i), digest.index(), digest.hex()));
            }
        });
    }

    private static void help(AdminCall call) {
        call.help(
                InternalCommand.CONTAINER,
                "AT <node | *> <command> [<arg> ...]",
                "    Run a node-local command on one node (by ID or address), or on all nodes.",
                "BACKUP",
                "    Start a backup immediately. Send it to the node that writes the backups.",
                "BACKUPS [<count>]",
                "    Return the backups that this node manages, newest first (default: 20).",
                "CONFIG LIST",
                "    Return the settings that CONFIG SET has changed for the whole cluster.",
                "CONFIG LOCAL <directive> <value> [<directive> <value> ...]",
                "    Change settings of this node alone.",
                "CONFIG RESET <directive> [<directive> ...]",
                "    Return all nodes to the values in their own configuration.",
                "DIGEST [<group>]",
                "    Return a digest of the state of this node's replicas. It is the same on every",
                "    replica that has applied the same index.",
                "EVENTS [<count>]",
                "    Return this node's event log, newest first (default: 32).",
                "FEEDS [GROUPS]",
                "    Return the key of each group's change feed, for XREAD, and the ID from which",
                "    to read new changes. The keys of GROUPS stay valid when slots migrate.",
                "GENERATION",
                "    Return the number of recoveries from a lost quorum. Log indexes and feed IDs",
                "    are comparable only within one generation.",
                "GROUP <id> <command> [<arg> ...]",
                "    Run a command without keys in one group that this node leads.",
                "HEALTH",
                "    Return the health verdict of the cluster, with each problem and its remedy.",
                "HISTORY [<seconds>]",
                "    Return metrics for the last hour (every 5 seconds) or for up to a day (every 2",
                "    minutes).",
                "KEYS [<count>]",
                "    Return the memory usage by key prefix (default: 20).",
                "LEVEL <level>",
                "    Raise this node's cluster version, which prevents a downgrade. To do this on",
                "    all nodes, run 'balsa cluster finalize-upgrade'.",
                "MAP",
                "    Return nodes, groups and slots as a protobuf message (control.proto).",
                "SLOW [<count>]",
                "    Return slow requests with their latency breakdown, newest first (default: 10).",
                "STATUS",
                "    Return the status of this node and its replicas.");
    }
}
