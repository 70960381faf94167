package dev.balsa.node.admin;

import dev.balsa.node.bootstrap.ClusterVersion;
import dev.balsa.node.cluster.LeaderUpdates;
import dev.balsa.node.config.Durability;
import dev.balsa.node.metrics.GroupState;
import dev.balsa.node.metrics.GroupTable;
import dev.balsa.node.metrics.InfoLayout;
import dev.balsa.node.metrics.NodeState;
import dev.balsa.node.metrics.ProcessStats;
import dev.balsa.node.metrics.Versions;
import dev.balsa.node.replica.GroupLoad;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.cluster.ClusterMapCodec;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.acl.Definition;
import dev.balsa.proxy.config.Settings;
import dev.balsa.proxy.metrics.Metric;
import dev.balsa.proxy.task.BackgroundFailures;
import dev.balsa.raft.GroupStatus;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The BALSA subcommands that nodes, proxies and the CLI use. The frontend handles BALSA GROUP itself. Immutable. */
record BalsaCommands(NodeState node, Settings settings) {
    /** The metrics reported for each group, in the order of its line in INFO. */
    private static final List<Metric<GroupState>> GROUP = InfoLayout.group(GroupTable.ALL).stream()
            .filter(figure -> !figure.name().status().isEmpty()).toList();

    List<AdminRow> table() {
        return List.of(
                new AdminRow(InternalCommand.MAP, this::map),
                new AdminRow(InternalCommand.STATUS, this::status),
                new AdminRow(InternalCommand.LEADERS,
                        call -> LeaderUpdates.answer(call.args(), node.leaders(), node.nodeId(), call.reply())),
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
    // rules.
    private void users(AdminCall call) {
        Definition users = node.users();
        RespWriter reply = call.reply();
        boolean known = call.args().count() > 2 && users.version() > 0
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

    // BALSA STATUS: a RESP map that describes this node and its groups.
    private void status(AdminCall call) {
        RespWriter reply = call.reply();
        List<GroupState> groups = node.groups();
        reply.map(28);
        text(reply, "id", node.nodeId());
        text(reply, "version", Versions.BALSA);
        number(reply, "level", node.level().number());
        number(reply, "level-max", ClusterVersion.NEWEST);
        number(reply, "behind", node.isBehind() ? 1 : 0);
        number(reply, "first-groups", node.firstSlots().groups());
        text(reply, "moving", String.join("\n", node.moves()));
        text(reply, "balance", node.balance());
        number(reply, "map-epoch", node.map().epoch());
        number(reply, "groups-wished", node.desiredGroups());
        text(reply, "wishes", node.policy().text());
        text(reply, "zone", node.config().zone());
        number(reply, "pid", ProcessHandle.current().pid());
        number(reply, "uptime-millis", System.currentTimeMillis() - node.startMillis());
        number(reply, "used-bytes", node.usedBytes());
        number(reply, "room-bytes", freeBytes());
        number(reply, "resident-bytes", ProcessStats.now().residentBytes());
        number(reply, "clients", node.frontend().clients().count());
        text(reply, "backup-trouble", node.backups().trouble());
        number(reply, "background-failures", BackgroundFailures.count());
        text(reply, "background-failure", BackgroundFailures.last());
        text(reply, "durability-warning", Durability.warning(node.config(), settings.value("appendfsync")));
        // Standard aliases. The tools read the released names, which older nodes also report.
        number(reply, "cluster-version", node.level().number());
        number(reply, "groups-desired", node.desiredGroups());
        text(reply, "placement-policy", node.policy().text());
        text(reply, "backup-error", node.backups().trouble());
        reply.bulk("nodes");
        nodes(reply);
        reply.bulk("groups");
        reply.array(groups.size());
        for (GroupState group : groups) {
            group(reply, group);
        }
    }

    /** Returns the free memory for data. */
    private long freeBytes() {
        long limit = Long.parseLong(settings.value("maxmemory"));
        return Math.max(0, (limit == 0 ? ProcessStats.now().machineBytes() : limit) - node.usedBytes());
    }

    private void nodes(RespWriter reply) {
        reply.array(node.map().nodes().size());
        for (ClusterMap.Node member : node.map().nodes()) {
            reply.map(5);
            text(reply, "id", member.id());
            text(reply, "host", member.host());
            number(reply, "port", member.port());
            number(reply, "cluster-port", member.clusterPort());
            number(reply, "raft-port", member.raftPort());
        }
    }

    private void group(RespWriter reply, GroupState group) {
        GroupStatus raft = group.raft();
        reply.map(7 + GROUP.size());
        number(reply, "id", group.id());
        for (Metric<GroupState> figure : GROUP) {
            reply.bulk(figure.name().status());
            if (figure.value(group) instanceof Number value) {
                reply.integer(value.longValue());
            } else {
                reply.bulk(String.valueOf(figure.value(group)));
            }
        }
        GroupLoad.Counters load = node.load(group.id());
        number(reply, "work-nanos", load.workNanos());
        number(reply, "loop", load.loop());
        number(reply, "loop-nanos", load.loopNanos());
        String problem = raft.problem();
        text(reply, "problem", problem == null ? "" : problem);
        text(reply, "members", String.join(",", node.members(group.id())));
        reply.bulk("followers");
        reply.array(raft.followers().size());
        for (GroupStatus.Follower follower : raft.followers()) {
            ClusterMap.Node member = node.leaders().nodeAt(follower.peer());
            reply.map(4);
            text(reply, "id", member == null ? follower.peer() : member.id());
            number(reply, "match-index", follower.matchIndex());
            number(reply, "lag", follower.lag());
            number(reply, "alive", follower.alive() ? 1 : 0);
        }
    }

    // BALSA DIGEST [group]: the ID, applied index and state digest of each local replica.
    private void digest(AdminCall call) {
        Long only = call.args().count() > 2 ? call.number(2, "value is not an integer or out of range")
                : Long.valueOf(-1);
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
                reply.map(3);
                number(reply, "group", ids.get(i));
                number(reply, "index", digests.get(i).join().index());
                text(reply, "digest", digests.get(i).join().hex());
            }
        });
    }

    private static void text(RespWriter reply, String name, String value) {
        reply.bulk(name);
        reply.bulk(value);
    }

    private static void number(RespWriter reply, String name, long value) {
        reply.bulk(name);
        reply.integer(value);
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
                "DIGEST [<group>]",
                "    Return a digest of the state of this node's replicas. It is the same on every",
                "    replica that has applied the same index.",
                "EVENTS [<count>]",
                "    Return this node's event log, newest first (default: 32).",
                "FEEDS",
                "    Return the key of each group's change feed, for XREAD, and the ID from which",
                "    to read new changes.",
                "GROUP <id> <command> [<arg> ...]",
                "    Run a command without keys in one group that this node leads.",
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
