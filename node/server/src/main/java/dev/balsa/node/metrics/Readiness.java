package dev.balsa.node.metrics;

import dev.balsa.node.controller.NodeLinks;
import dev.balsa.node.status.NodeStatus;
import dev.balsa.node.status.ReplicaStatus;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.internal.InternalCommand;
import dev.balsa.proto.internal.PlainValues;
import dev.balsa.proto.internal.RecordCodec;
import dev.balsa.proto.resp.Args;
import dev.balsa.proto.resp.RespReply;
import dev.balsa.raft.GroupStatus;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The readiness probe. A node is ready when it can serve every key and has caught up, so that the next node may be
 * restarted. Only the leaders know the commit indexes, so the probe queries them. Thread-safe.
 */
public final class Readiness {
    /** The maximum lag in entries. Normal load keeps fewer than this in flight. */
    private static final long BEHIND_MAX = 1_000;

    private static final int ANSWER_MILLIS = 1_000;
    private static final Args STATUS = InternalCommand.STATUS.args();

    private final NodeState node;
    private final NodeLinks members;
    /** Whether the startup replay has finished. A later backlog, as from a long script, affects all members equally. */
    private volatile boolean replayed;

    public Readiness(NodeState node, NodeLinks members) {
        this.node = node;
        this.members = members;
    }

    /** Returns the reason why the node is not ready, or null if it is ready. Reads need no disk space. */
    @Nullable
    String unready(boolean needsDiskSpace) {
        // Ignore replicas that are being moved to other nodes.
        List<GroupState> groups = node.groups().stream()
                .filter(group -> group.spec().members().contains(node.nodeId()))
                .toList();
        for (GroupState group : groups) {
            String problem = group.raft().problem();
            if (problem != null && (needsDiskSpace || !problem.startsWith(GroupStatus.DISK_FULL))) {
                return "group " + group.id() + ": " + problem;
            }
            if (group.leader() == null) {
                return "group " + group.id() + " has no leader" + unknownMembers() + "; see 'balsa status'";
            }
        }
        if (!replayed && node.isBehind()) {
            return "the log is still being applied, or the indexes are being rebuilt";
        }
        String behind = behind(groups);
        if (behind == null) {
            replayed = true;
        }
        return behind;
    }

    private @Nullable String behind(List<GroupState> groups) {
        Map<ClusterMap.Node, CompletableFuture<Map<Integer, Long>>> answers = new HashMap<>();
        for (GroupState group : groups) {
            ClusterMap.Node leader = leaderElsewhere(group);
            if (leader != null) {
                answers.computeIfAbsent(leader, this::committed);
            }
        }
        for (GroupState group : groups) {
            ClusterMap.Node leader = leaderElsewhere(group);
            CompletableFuture<Map<Integer, Long>> answer = leader == null ? null : answers.get(leader);
            if (answer == null) {
                continue;
            }
            Map<Integer, Long> committed = answer.exceptionally(_ -> Map.of()).join();
            if (committed.isEmpty()) {
                return "group " + group.id() + " is led by "
                        + Objects.requireNonNull(leader).clusterAddress() + ", which is not responding";
            }
            long behind = committed.getOrDefault(group.id(), 0L) - group.raft().appliedIndex();
            if (behind > BEHIND_MAX) {
                return String.format(Locale.ROOT, "group %d is %,d entries behind", group.id(), behind);
            }
        }
        return null;
    }

    /** Returns the group's leader, or null if that is this node or cannot be queried. */
    private ClusterMap.@Nullable Node leaderElsewhere(GroupState group) {
        ClusterMap.Node leader = group.leader();
        return leader == null || leader.id().equals(node.nodeId()) || leader.clusterPort() == 0 ? null : leader;
    }

    /** Fetches the commit index of each group on a node. Fails or is empty without a valid reply in time. */
    private CompletableFuture<Map<Integer, Long>> committed(ClusterMap.Node leader) {
        return members.ask(leader, STATUS)
                .thenApply(reply ->
                        RecordCodec.decode(NodeStatus.class, PlainValues.of(RespReply.parse(reply))).groups().stream()
                                .collect(Collectors.toMap(ReplicaStatus::id, ReplicaStatus::committedIndex)))
                .orTimeout(ANSWER_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Lists the members whose host names do not resolve, as a possible reason for a missing quorum. */
    private String unknownMembers() {
        List<CompletableFuture<String>> searched = new ArrayList<>();
        node.map().nodes().stream().map(ClusterMap.Node::host).distinct().forEach(host -> {
            CompletableFuture<String> found = new CompletableFuture<>();
            Thread.ofVirtual().name("resolve").start(() -> found.complete(resolves(host) ? "" : host));
            searched.add(found.completeOnTimeout("", ANSWER_MILLIS, TimeUnit.MILLISECONDS));
        });
        List<String> unknown = searched.stream()
                .map(CompletableFuture::join)
                .filter(Predicate.not(String::isEmpty))
                .toList();
        return unknown.isEmpty()
                ? ""
                : ": " + String.join(", ", unknown) + (unknown.size() == 1 ? " does" : " do") + " not resolve";
    }

    private static boolean resolves(String host) {
        try {
            InetAddress.getByName(host);
            return true;
        } catch (UnknownHostException _) {
            return false;
        }
    }
}
