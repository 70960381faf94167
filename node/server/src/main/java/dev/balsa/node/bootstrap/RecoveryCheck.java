package dev.balsa.node.bootstrap;

import dev.balsa.node.status.NodeStatus;
import dev.balsa.node.status.ReplicaStatus;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.error.UserError;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Decides whether a planned recovery may take effect. Any time can pass between the plan and the change, so the first
 * survivor decides by the current status of the nodes. Stateless.
 */
public final class RecoveryCheck {
    /** Orders the replicas in status reports by their logs, as a Raft election does. */
    public static final Comparator<ReplicaStatus> LOG_ORDER = Comparator.comparingLong(
                    (ReplicaStatus replica) -> replica.lastTerm())
            .thenComparingLong(replica -> replica.lastIndex());

    private RecoveryCheck() {}

    /**
     * Checks that the facts on which the plan rests still hold.
     *
     * @param statuses of all nodes that respond, by ID
     * @throws UserError if they do not
     */
    public static void requireCurrent(Recovery recovery, ClusterMap map, Map<String, NodeStatus> statuses) {
        for (ClusterMap.Group group : map.groups()) {
            Map<String, ReplicaStatus> replicas = replicas(statuses, group.id());
            String seed = recovery.seeds().get(group.id());
            if (seed == null) {
                require(hasLeader(replicas), "group " + group.id() + " has lost its leader");
            } else {
                require(!hasLeader(replicas), "a group has a leader again");
                ReplicaStatus chosen = replicas.get(seed);
                require(
                        chosen != null && replicas.values().stream().allMatch(it -> LOG_ORDER.compare(it, chosen) <= 0),
                        map.name(seed) + " no longer reports the newest log of group " + group.id());
            }
        }
        recovery.survivors().forEach(id -> require(statuses.containsKey(id), map.name(id) + " does not respond"));
        statuses.forEach((id, status) -> {
            MemberState state = MemberState.of(status);
            require(recovery.survivors().contains(id) || !state.hasData(), map.name(id) + " responds again");
            require(state.epoch() <= recovery.epoch(), "the cluster map has changed");
            require(state.recovery().generation() < recovery.generation(), "another recovery has started meanwhile");
        });
    }

    private static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new UserError(otherwise + ": repeat the command; nothing was changed");
        }
    }

    /**
     * Returns the state in which the first survivor starts, if its request has not taken effect yet. The request is
     * withdrawn if lost nodes have returned and give a group its quorum back.
     *
     * @param peers the status of the other nodes that respond, by ID
     */
    public static RecoveryFile atStart(RecoveryFile requested, Map<String, NodeStatus> peers) {
        Recovery recovery = requested.recovery();
        String self = recovery.survivors().getFirst();
        Recovery latest = peers.values().stream()
                .map(Recovery::of)
                .max(Comparator.comparingLong(Recovery::generation))
                .orElse(recovery);
        if (latest.generation() >= recovery.generation()) {
            boolean survives = latest.generation() == recovery.generation()
                    && latest.survivors().contains(self);
            return new RecoveryFile(latest, survives ? RecoveryFile.Stage.REQUESTED : RecoveryFile.Stage.FENCED);
        }
        Map<String, NodeStatus> members = new HashMap<>(peers);
        members.values().removeIf(status -> Recovery.of(status).generation() != recovery.generation() - 1);
        boolean needless = recovery.seeds().keySet().stream()
                .map(group -> replicas(members, group))
                .anyMatch(replicas -> !recovery.survivors().containsAll(replicas.keySet())
                        && (hasLeader(replicas) || formQuorumWith(self, replicas)));
        return needless ? new RecoveryFile(latest, RecoveryFile.Stage.DONE) : requested;
    }

    /** Returns the replicas of a group that have a log, by the ID of their node. */
    private static Map<String, ReplicaStatus> replicas(Map<String, NodeStatus> statuses, int group) {
        Map<String, ReplicaStatus> replicas = new HashMap<>();
        statuses.forEach((id, status) -> status.groups().stream()
                .filter(replica -> replica.id() == group && replica.lastIndex() > 0)
                .forEach(replica -> replicas.put(id, replica)));
        return replicas;
    }

    /** A follower may have contact with a leader that does not respond here. */
    private static boolean hasLeader(Map<String, ReplicaStatus> replicas) {
        return replicas.values().stream().anyMatch(replica -> replica.isLeader() || replica.leaderAlive());
    }

    private static boolean formQuorumWith(String self, Map<String, ReplicaStatus> replicas) {
        List<String> voters = Collections.max(replicas.values(), LOG_ORDER).members();
        return voters.stream()
                        .filter(id -> id.equals(self)
                                || replicas.containsKey(id) && !replicas.get(id).isOutdated())
                        .count()
                > voters.size() / 2;
    }
}
