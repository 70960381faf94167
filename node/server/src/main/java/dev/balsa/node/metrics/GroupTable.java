package dev.balsa.node.metrics;

import static dev.balsa.proxy.metrics.Metric.counter;
import static dev.balsa.proxy.metrics.Metric.gauge;
import static dev.balsa.proxy.metrics.Metric.histogram;

import dev.balsa.proxy.metrics.InfoName;
import dev.balsa.proxy.metrics.Metric;
import dev.balsa.raft.GroupStatus;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The per-group metrics. Each can be a field of the group's INFO line and a Prometheus family.
 * Stateless.
 */
public final class GroupTable {
    public static final List<Metric<GroupState>> ALL = List.of(
            gauge(
                    "balsa_group_has_leader",
                    "1 if this node knows a leader of the group.",
                    group -> group.leader() != null),
            gauge("balsa_group_is_leader", "1 if this node is the leader of the group.", GroupState::leads),
            gauge("balsa_group_leads", "Alias of balsa_group_is_leader.", GroupState::leads),
            gauge("balsa_group_healthy", "1 if the local replica can append log entries.", GroupState::isHealthy),
            gauge("balsa_group_well", "Alias of balsa_group_healthy.", GroupState::isHealthy),
            info("slots").text(GroupState::slots),
            info("role").text(group -> group.raft().role()),
            info("term")
                    .number(group -> group.raft().term())
                    .gauge("balsa_group_term", "Current Raft term of the group."),
            info("leader").text(GroupState::leaderId),
            counter(
                    "balsa_group_leader_changes_total",
                    "Number of leader changes of the group that this node has observed.",
                    GroupState::leaderChanges),
            info("first").number(group -> group.raft().firstIndex()),
            info("last")
                    .number(group -> group.raft().lastIndex())
                    .gauge("balsa_group_last_index", "Index of the last entry in this node's Raft log."),
            info("committed")
                    .number(group -> group.raft().committedIndex())
                    .gauge("balsa_group_committed_index", "Index of the last committed Raft log entry."),
            info("applied")
                    .number(group -> group.raft().appliedIndex())
                    .gauge("balsa_group_applied_index", "Index of the last Raft log entry applied on this node."),
            info("snapshot")
                    .number(group -> group.raft().snapshotIndex())
                    .gauge("balsa_group_snapshot_index", "Index of the last Raft log entry in the newest snapshot."),
            info("lag").number(GroupTable::lag),
            info("log_bytes")
                    .number(group -> group.raft().logBytes())
                    .gauge("balsa_group_log_bytes", "Size of the group's Raft log on disk, in bytes."),
            info("keys")
                    .number(group -> group.data().keyCount())
                    .gauge("balsa_group_keys", "Number of keys in the group, over all databases."),
            info("bytes")
                    .number(group -> group.data().usedBytes())
                    .gauge("balsa_group_used_bytes", "Memory used by the group's keys, values and tables, in bytes."),
            info("log_time").number(group -> group.data().logMillis()),
            info("leased_reads")
                    .number(group -> group.times().reads().leased())
                    .counter(
                            "balsa_group_leased_reads_total",
                            "Number of reads that this node has served under a lease."),
            info("witnessed_reads")
                    .number(group -> group.times().reads().witnessed())
                    .counter(
                            "balsa_group_witnessed_reads_total",
                            "Number of reads that needed no ReadIndex round because a follower had forwarded them."),
            info("problem").text(GroupTable::problem),
            gauge(
                    "balsa_snapshot_age_seconds",
                    "Time since the group's newest snapshot, or since startup if there is none, in seconds.",
                    group -> Math.max(
                                    0,
                                    System.currentTimeMillis() - group.saved().lastMillis())
                            / 1e3));

    static final List<Metric<GroupState>> TIMES = List.of(
            histogram(
                    "balsa_fsync_seconds",
                    "Time to write and sync new Raft log entries, in seconds.",
                    group -> group.times().syncs()),
            histogram(
                    "balsa_commit_seconds",
                    "Time from proposing a Raft log entry to its commit by a quorum, in seconds.",
                    group -> group.times().commits()),
            histogram(
                    "balsa_read_round_seconds",
                    "Time for a quorum to confirm a linearizable read (ReadIndex round), in seconds.",
                    group -> group.times().readRounds()));

    private GroupTable() {}

    private static InfoName<GroupState> info(String part) {
        return new InfoName<>("", part);
    }

    private static long lag(GroupState group) {
        GroupStatus raft = group.raft();
        return raft.followers().stream()
                .mapToLong(GroupStatus.Follower::lag)
                .max()
                .orElse(raft.committedIndex() - raft.appliedIndex());
    }

    /** Returns why the replica is unhealthy, or null if it is healthy. */
    private static @Nullable String problem(GroupState group) {
        String problem = group.raft().problem();
        return problem == null
                ? null
                : problem.replace(',', ';').replace('\r', ' ').replace('\n', ' ');
    }
}
