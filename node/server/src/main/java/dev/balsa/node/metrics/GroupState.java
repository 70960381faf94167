package dev.balsa.node.metrics;

import dev.balsa.node.replica.GroupStats;
import dev.balsa.node.replica.GroupTimes;
import dev.balsa.node.replica.SavedState;
import dev.balsa.proto.cluster.ClusterMap;
import dev.balsa.raft.GroupStatus;
import org.jspecify.annotations.Nullable;

/**
 * One slot group as this node's replica of it stands. Immutable but for the times; a little behind the moment it is
 * read.
 *
 * @param leader null: nobody is known to lead it
 * @param leaderChanges how often a new leader was heard of
 * @param data what the group's loop has told
 * @param saved its snapshots
 * @param times of the steps of writes and reads
 */
public record GroupState(ClusterMap.Group spec, ClusterMap.@Nullable Node leader, long leaderChanges, GroupStatus raft,
        GroupStats data, SavedState.View saved, GroupTimes times) {
    public int id() {
        return spec.id();
    }

    String name() {
        return Integer.toString(id());
    }

    public boolean leads() {
        return raft.role().equals("leader");
    }

    /** Whether the replica can take entries. */
    boolean isWell() {
        return raft.problem() == null;
    }
}
