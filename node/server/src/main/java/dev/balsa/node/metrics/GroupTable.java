package dev.balsa.node.metrics;

import static dev.balsa.proxy.metrics.Metric.counter;
import static dev.balsa.proxy.metrics.Metric.gauge;
import static dev.balsa.proxy.metrics.Metric.histogram;

import dev.balsa.proto.slot.SlotRange;
import dev.balsa.proxy.metrics.InfoName;
import dev.balsa.proxy.metrics.Metric;
import dev.balsa.raft.GroupStatus;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The figures that each group has: a part of its line in INFO, a field of BALSA STATUS, a family for Prometheus.
 * Stateless.
 */
public final class GroupTable {
    public static final List<Metric<GroupState>> ALL = List.of(
            gauge("balsa_group_has_leader", "Whether a leader is known here.", group -> group.leader() != null),
            gauge("balsa_group_is_leader", "1 if this node is the leader of the group.", GroupState::leads),
            gauge("balsa_group_leads", "Alias of balsa_group_is_leader.", GroupState::leads),
            gauge("balsa_group_healthy", "1 if the local replica can append log entries.", GroupState::isWell),
            gauge("balsa_group_well", "Alias of balsa_group_healthy.", GroupState::isWell),
            info("slots", "slots").text(GroupTable::slots),
            info("role", "role").text(group -> group.raft().role()),
            info("term", "term").number(group -> group.raft().term()).gauge("balsa_group_term", "The Raft term."),
            info("leader", "leader").text(group -> group.leader() == null ? "" : group.leader().id()),
            counter("balsa_group_leader_changes_total", "How often this node has heard of a new leader.",
                    GroupState::leaderChanges),
            info("first", "first-index").number(group -> group.raft().firstIndex()),
            info("last", "last-index").number(group -> group.raft().lastIndex())
                    .gauge("balsa_group_last_index", "The last entry in the log here."),
            info("committed", "committed-index").number(group -> group.raft().committedIndex())
                    .gauge("balsa_group_committed_index", "The last entry that a majority has."),
            info("applied", "applied-index").number(group -> group.raft().appliedIndex())
                    .gauge("balsa_group_applied_index", "The last entry that was executed here."),
            info("snapshot", "snapshot-index").number(group -> group.raft().snapshotIndex())
                    .gauge("balsa_group_snapshot_index", "The last entry in the newest snapshot."),
            info("lag", "").number(GroupTable::lag),
            info("log_bytes", "log-bytes").number(group -> group.raft().logBytes())
                    .gauge("balsa_group_log_bytes", "The log on disk."),
            info("keys", "keys").number(group -> group.data().keyCount())
                    .gauge("balsa_group_keys", "Keys of all databases."),
            info("bytes", "used-bytes").number(group -> group.data().usedBytes())
                    .gauge("balsa_group_used_bytes", "Keys, values and their tables."),
            info("log_time", "log-millis").number(group -> group.data().logMillis()),
            info("problem", "").text(GroupTable::problem),
            gauge("balsa_snapshot_age_seconds", "Time since the newest snapshot was written, or since the start.",
                    group -> Math.max(0, System.currentTimeMillis() - group.saved().lastMillis()) / 1e3));

    static final List<Metric<GroupState>> TIMES = List.of(
            histogram("balsa_fsync_seconds", "How long the disk took for the end of the log.",
                    group -> group.times().syncs()),
            histogram("balsa_commit_seconds", "How long entries took from here to a majority and back.",
                    group -> group.times().commits()),
            histogram("balsa_read_round_seconds",
                    "How long a majority took to confirm that reads may be answered here.",
                    group -> group.times().readRounds()));

    private GroupTable() {}

    private static InfoName<GroupState> info(String part, String status) {
        return new InfoName<>("", part, status);
    }

    private static long lag(GroupState group) {
        GroupStatus raft = group.raft();
        return raft.followers().stream().mapToLong(GroupStatus.Follower::lag).max()
                .orElse(raft.committedIndex() - raft.appliedIndex());
    }

    /** Only of a replica that is not well: why. */
    private static @Nullable String problem(GroupState group) {
        String problem = group.raft().problem();
        return problem == null ? null : problem.replace(',', ';').replace('\r', ' ').replace('\n', ' ');
    }

    /** {@code 0-5460}, several joined by {@code +} because commas separate fields. */
    private static String slots(GroupState group) {
        StringBuilder text = new StringBuilder();
        for (SlotRange range : group.spec().slots()) {
            text.append(text.isEmpty() ? "" : "+").append(range.first()).append('-').append(range.last());
        }
        return text.toString();
    }
}
