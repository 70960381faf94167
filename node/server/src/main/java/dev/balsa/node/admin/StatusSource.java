package dev.balsa.node.admin;

import dev.balsa.node.config.Scope;
import dev.balsa.node.metrics.GroupState;
import dev.balsa.node.metrics.NodeState;
import dev.balsa.node.metrics.ProcessStats;
import dev.balsa.node.metrics.Versions;
import dev.balsa.node.replica.GroupLoad;
import dev.balsa.node.status.NodeStatus;
import dev.balsa.node.status.ReplicaStatus;
import dev.balsa.node.tier.TierStatus;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.internal.RecordCodec;
import dev.balsa.proto.log.ClusterVersion;
import dev.balsa.proto.resp.RespWriter;
import dev.balsa.proxy.config.Directive;
import dev.balsa.proxy.config.Settings;
import dev.balsa.proxy.task.BackgroundFailures;
import dev.balsa.raft.GroupStatus;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;

/** Collects the status of this node without waiting for an event loop. Thread-safe. */
record StatusSource(NodeState node, Settings settings) {
    NodeStatus collect() {
        ProcessStats process = ProcessStats.now();
        ClusterMap map = node.map();
        int version = node.level().number();
        int desiredGroups = node.desiredGroups();
        String policy = node.policy().text();
        String backupError = node.backups().error();
        return new NodeStatus(
                node.nodeId(),
                map.name(node.nodeId()),
                Versions.BALSA,
                version,
                ClusterVersion.NEWEST.number(),
                node.level().origin().number(),
                node.isBehind(),
                node.firstSlots().groups(),
                String.join("\n", node.moves()),
                new NodeMigrationPolicy(settings, node.level()).refusal(),
                node.balance(),
                map.epoch(),
                desiredGroups,
                policy,
                node.config().zone(),
                ProcessHandle.current().pid(),
                System.currentTimeMillis() - node.startMillis(),
                node.usedBytes(),
                freeBytes(process),
                process.residentBytes(),
                node.frontend().clients().count(),
                backupError,
                BackgroundFailures.count(),
                BackgroundFailures.last(),
                "",
                Optional.of(changedSettings()),
                version,
                desiredGroups,
                policy,
                backupError,
                node.recovery().text(),
                Optional.of(node.facts()),
                members(map.nodes(), map),
                members(node.leaders().gone(), map),
                node.groups().stream().map(this::replica).toList());
    }

    byte[] reply() {
        RespWriter reply = new RespWriter(4096);
        RecordCodec.write(reply, collect());
        return reply.copy();
    }

    private long freeBytes(ProcessStats process) {
        TierStatus tier = node.tier();
        if (tier.movesValues()) {
            return tier.freeBytes();
        }
        long limit = node.maxMemoryBytes();
        return Math.max(0, (limit == 0 ? process.machineBytes() : limit) - node.usedBytes());
    }

    private String changedSettings() {
        return settings.table().all().stream()
                .filter(row -> Scope.isClusterWide(row)
                        && row.effect() == Directive.Effect.AT_ONCE
                        && !settings.value(row.name()).equals(row.initial()))
                .map(row -> row.name() + " " + settings.value(row.name()))
                .collect(Collectors.joining("\n"));
    }

    private static List<NodeStatus.Member> members(List<ClusterMap.Node> nodes, ClusterMap map) {
        return nodes.stream().map(member -> NodeStatus.Member.of(member, map)).toList();
    }

    private ReplicaStatus replica(GroupState group) {
        GroupStatus raft = group.raft();
        GroupLoad.Counters load = node.load(group.id());
        return new ReplicaStatus(
                group.id(),
                group.slots(),
                raft.role(),
                raft.term(),
                group.leaderId(),
                raft.firstIndex(),
                raft.lastIndex(),
                raft.committedIndex(),
                raft.appliedIndex(),
                raft.snapshotIndex(),
                group.data().keyCount(),
                group.data().usedBytes() + group.data().tier().bytes(),
                raft.logBytes(),
                group.data().logMillis(),
                node.lastTerm(group.id()),
                raft.leader() != null,
                load.workNanos(),
                load.loop(),
                load.loopNanos(),
                Optional.of(String.join(",", group.data().skippedCommands())),
                Objects.requireNonNullElse(raft.problem(), ""),
                node.members(group.id()),
                raft.followers().stream().map(this::follower).toList(),
                Optional.ofNullable(raft.download()));
    }

    private ReplicaStatus.Follower follower(GroupStatus.Follower follower) {
        ClusterMap.Node member = node.leaders().nodeAt(follower.peer());
        return new ReplicaStatus.Follower(
                member == null ? follower.peer() : member.id(),
                follower.matchIndex(),
                follower.lag(),
                follower.alive());
    }
}
