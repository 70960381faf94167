package dev.balsa.node.metrics;

import dev.balsa.node.replica.GroupStats;
import dev.balsa.node.replica.GroupTimes;
import dev.balsa.node.replica.SavedState;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.proto.slot.SlotRange;
import dev.balsa.raft.GroupStatus;
import org.jspecify.annotations.Nullable;

/**
 * The state of this node's replica of a group. Immutable except for {@code times}; may be slightly stale.
 *
 * @param leader null if no leader is known
 * @param leaderChanges the number of leader changes observed
 * @param data the statistics published by the group's event loop
 * @param saved the state of its snapshots
 * @param times the durations of the steps of writes and reads
 */
public record GroupState(
        ClusterMap.Group spec,
        ClusterMap.@Nullable Node leader,
        long leaderChanges,
        GroupStatus raft,
        GroupStats data,
        SavedState.View saved,
        GroupTimes times) {
    public int id() {
        return spec.id();
    }

    String name() {
        return Integer.toString(id());
    }

    public boolean leads() {
        return raft.role().equals("leader");
    }

    /** Returns whether the replica can append entries. */
    boolean isHealthy() {
        return raft.problem() == null;
    }

    /** {@code 0-5460}, several joined by {@code +} because commas separate fields. */
    public String slots() {
        StringBuilder text = new StringBuilder();
        for (SlotRange range : spec.slots()) {
            text.append(text.isEmpty() ? "" : "+")
                    .append(range.first())
                    .append('-')
                    .append(range.last());
        }
        return text.toString();
    }

    /** Returns an empty string if no leader is known. */
    public String leaderId() {
        return leader == null ? "" : leader.id();
    }
}
