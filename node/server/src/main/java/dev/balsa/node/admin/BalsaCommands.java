package dev.balsa.node.admin;

import dev.balsa.node.cluster.LeaderUpdates;
import dev.balsa.node.config.Durability;
import dev.balsa.node.config.Scope;
import dev.balsa.node.health.NodeFacts;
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
import dev.balsa.proto.log.ClusterVersion;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.acl.Definition;
import dev.balsa.proxy.config.Directive;
import dev.balsa.proxy.config.Settings;
import dev.balsa.proxy.metrics.Metric;
import dev.balsa.proxy.task.BackgroundFailures;
import dev.balsa.raft.GroupStatus;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** The BALSA subcommands that nodes, proxies and the CLI use. The frontend handles BALSA GROUP itself. Immutable. */
record BalsaCommands(NodeState node, Settings settings) {
    /** The metrics reported for each group, in the order of its line in INFO. */
    private static final List<Metric<GroupState>> GROUP = InfoLayout.group(GroupTable.ALL).stream()
            .filter(figure -> !figure.name().status().isEmpty())
            .toList();

    List<AdminRow> table() {
        return List.of(
                new AdminRow(InternalCommand.MAP, this::map),
                new AdminRow(InternalCommand.STATUS, call -> status(call.reply())),
                new AdminRow(
                        InternalCommand.LEADERS,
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
    // rules. A process that sends its version enforces the reply, so it gets only confirmed users.
    private void users(AdminCall call) {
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

    // BALSA STATUS: a RESP map that describes this node and its groups.
    private void status(RespWriter reply) {
        List<GroupState> groups = node.groups();
        ProcessStats process = ProcessStats.now();
        reply.map(34);
        reply.entry("id", node.nodeId());
        reply.entry("name", node.map().name(node.nodeId()));
        reply.entry("version", Versions.BALSA);
        reply.entry("level", node.level().number());
        reply.entry("level-max", ClusterVersion.NEWEST.number());
        reply.entry("behind", node.isBehind() ? 1 : 0);
        reply.entry("first-groups", node.firstSlots().groups());
        reply.entry("moving", String.join("\n", node.moves()));
        reply.entry("migration-obstacle", new NodeMigrationPolicy(settings, node.level()).refusal());
        reply.entry("balance", node.balance());
        reply.entry("map-epoch", node.map().epoch());
        reply.entry("groups-wished", node.desiredGroups());
        reply.entry("wishes", node.policy().text());
        reply.entry("zone", node.config().zone());
        reply.entry("pid", ProcessHandle.current().pid());
        reply.entry("uptime-millis", System.currentTimeMillis() - node.startMillis());
        reply.entry("used-bytes", node.usedBytes());
        reply.entry("room-bytes", freeBytes(process));
        reply.entry("resident-bytes", process.residentBytes());
        reply.entry("clients", node.frontend().clients().count());
        reply.entry("backup-trouble", node.backups().trouble());
        reply.entry("background-failures", BackgroundFailures.count());
        reply.entry("background-failure", BackgroundFailures.last());
        reply.entry("durability-warning", Durability.warning(node.config(), settings.value("appendfsync")));
        reply.entry(
                "settings",
                settings.table().all().stream()
                        .filter(row -> Scope.isClusterWide(row)
                                && row.effect() == Directive.Effect.AT_ONCE
                                && !settings.value(row.name()).equals(row.initial()))
                        .map(row -> row.name() + " " + settings.value(row.name()))
                        .collect(Collectors.joining("\n")));
        // Standard aliases. The tools read the released names, which older nodes also report.
        reply.entry("cluster-version", node.level().number());
        reply.entry("groups-desired", node.desiredGroups());
        reply.entry("placement-policy", node.policy().text());
        reply.entry("backup-error", node.backups().trouble());
        reply.entry("recovery", node.recovery().text());
        reply.bulk(NodeFacts.FIELD);
        node.facts().write(reply);
        reply.bulk("nodes");
        nodes(reply, node.map().nodes());
        reply.bulk("removed-nodes");
        nodes(reply, node.leaders().gone());
        reply.bulk("groups");
        reply.array(groups.size());
        for (GroupState group : groups) {
            group(reply, group);
        }
    }

    /** Returns the reply to BALSA STATUS. */
    byte[] status() {
        RespWriter reply = new RespWriter(4096);
        status(reply);
        return reply.copy();
    }

    private long freeBytes(ProcessStats process) {
        long limit = Long.parseLong(settings.value("maxmemory"));
        return Math.max(0, (limit == 0 ? process.machineBytes() : limit) - node.usedBytes());
    }

    private void nodes(RespWriter reply, List<ClusterMap.Node> nodes) {
        reply.array(nodes.size());
        for (ClusterMap.Node member : nodes) {
            reply.map(6);
            reply.entry("id", member.id());
            reply.entry("name", node.map().name(member));
            reply.entry("host", member.host());
            reply.entry("port", member.port());
            reply.entry("cluster-port", member.clusterPort());
            reply.entry("raft-port", member.raftPort());
        }
    }

    private void group(RespWriter reply, GroupState group) {
        GroupStatus raft = group.raft();
        reply.map(9 + GROUP.size());
        reply.entry("id", group.id());
        for (Metric<GroupState> figure : GROUP) {
            reply.bulk(figure.name().status());
            if (figure.value(group) instanceof Number value) {
                reply.integer(value.longValue());
            } else {
                reply.bulk(String.valueOf(figure.value(group)));
            }
        }
        reply.entry("last-term", node.lastTerm(group.id()));
        reply.entry("leader-alive", raft.leader() == null ? 0 : 1);
        GroupLoad.Counters load = node.load(group.id());
        reply.entry("work-nanos", load.workNanos());
        reply.entry("loop", load.loop());
        reply.entry("loop-nanos", load.loopNanos());
        String problem = raft.problem();
        reply.entry("problem", problem == null ? "" : problem);
        reply.entry("members", String.join(",", node.members(group.id())));
        reply.bulk("followers");
        reply.array(raft.followers().size());
        for (GroupStatus.Follower follower : raft.followers()) {
            ClusterMap.Node member = node.leaders().nodeAt(follower.peer());
            reply.map(4);
            reply.entry("id", member == null ? follower.peer() : member.id());
            reply.entry("match-index", follower.matchIndex());
            reply.entry("lag", follower.lag());
            reply.entry("alive", follower.alive() ? 1 : 0);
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
                reply.map(3);
                reply.entry("group", ids.get(i));
                reply.entry("index", digests.get(i).join().index());
                reply.entry("digest", digests.get(i).join().hex());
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
